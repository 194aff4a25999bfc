import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { ORG_FILES, writeOrgFile } from '../../daemon/adapters/credentials/org-files.ts';
import { createOrg, issueMemberFile, loadValidIssuer } from '../../daemon/adapters/credentials/org-folder.ts';
import { loadIdentity } from '../../daemon/adapters/mesh/identity.ts';
import { openStore } from '../../daemon/adapters/store/level.ts';
import { put } from '../../roles/replica/tables/projection.ts';
import { AUTHORISATION_ROW_KEY } from '../../roles/replica/tables/writers.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';

/**
 * Makes nodes that have never run an org as the Helm guides install it: the first orchestrator has the issuing key,
 * every node has a credential for its own roles, and credentials are required from the first record on.
 * @param configFiles in JSON
 */
export async function requireCredentials(configFiles: readonly string[]): Promise<void> {
  const nodes = await Promise.all(configFiles.map(readNode));
  const first = nodes.find(({ roles }) => roles.includes('orchestrator')) ?? nodes[0] ?? assert.fail('no node');
  const now = Date.now() / 1_000;
  const { key, issuerFile } = await createOrg(first.orgDir, { org: first.org, network: first.network }, now);
  const issuer = await loadValidIssuer(first.orgDir, issuerFile, now);
  for (const { data, orgDir, roles, cluster } of nodes.filter((node) => node !== first)) {
    const { identity } = await loadIdentity(join(data, 'node.key'));
    const member = await issueMemberFile(issuer, { sub: identity.peer, roles, cluster, generals: ['*'] }, { now });
    await writeOrgFile(join(orgDir, ORG_FILES.credential), member);
  }
  // `org.requireCredentials` takes effect some seconds after the start, when many a test is over.
  const store = await openStore({ dir: join(first.data, 'store') }, { runtime: manualRuntime() });
  const row = JSON.stringify({ keys: key, required: {}, revoked: {} });
  await store.disk.commit({ batches: [], ops: [put('versions', AUTHORISATION_ROW_KEY, row)] });
  await store.close();
}

async function readNode(configFile: string) {
  const { node, mesh } = JSON.parse(await readFile(configFile, 'utf8'));
  const data = resolve(dirname(configFile), node.dataDir);
  const orgDir = join(data, 'org');
  await mkdir(orgDir, { recursive: true, mode: 0o700 });
  const { org = 'local', cluster = 'local', roles } = node;
  return { org, cluster, roles, network: mesh?.network ?? 'mindmesh', data, orgDir };
}

/** Returns the lines of node logs about a record that the node's credential did not allow. */
export async function listRefusedRecords(logFiles: readonly string[]): Promise<string[]> {
  const logs = await Promise.all(logFiles.map((file) => readFile(file, 'utf8').catch(() => '')));
  return logs.flatMap((log) => log.split('\n').filter((line) => line.includes('"code":"record-refused"')));
}
