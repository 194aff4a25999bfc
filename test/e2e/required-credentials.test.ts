import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ORG_FILES, readIssuer, writeOrgFile } from '../../daemon/adapters/credentials/org-files.ts';
import { createOrg, issueMemberFile, revoke } from '../../daemon/adapters/credentials/org-folder.ts';
import { RECORD_FILE } from '../../daemon/adapters/credentials/record.ts';
import { loadIdentity } from '../../daemon/adapters/mesh/identity.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';
import { composeNode, type Daemon } from '../../daemon/node/node.ts';
import type { CredentialRole } from '../../protocols/orgs/credential.ts';
import { getRow } from '../../roles/replica/tables/rows.ts';
import { approvalRecord } from '../fakes/agent-records.ts';
import { waitFor } from '../support/wait-for.ts';

const now = () => Date.now() / 1_000;

/** Starts a real node. `prepare` writes what its org folder holds before. */
async function nodeOf(
  t: TestContext,
  config: object,
  prepare: (org: string, data: string) => Promise<unknown> = async () => {},
): Promise<Daemon> {
  const cwd = await mkdtemp(join(tmpdir(), 'mindmesh-required-'));
  const org = join(cwd, 'data', 'org');
  await mkdir(org, { recursive: true, mode: 0o700 });
  await prepare(org, join(cwd, 'data'));
  await writeFile(join(cwd, 'secret'), 'a secret of thirty-two characters', { mode: 0o600 });
  await writeFile(join(cwd, 'mindmesh.yaml'), JSON.stringify(config));
  const env = { MINDMESH_DATA_DIR: join(cwd, 'data'), MINDMESH_LOG_LEVEL: 'error', XDG_RUNTIME_DIR: cwd };
  const node = await composeNode(await loadConfig({ cwd, env }), '1.0.0');
  t.after(async () => {
    await node.stop();
    await rm(cwd, { recursive: true, force: true });
  });
  await node.start();
  return node;
}

const verdictAt = ({ core }: Daemon, { subject, textHash }: { subject: string; textHash: string }) =>
  getRow(core.replica.tables, 'approvals', `${subject}\u0000${textHash}`)?.verdict;

test('e2e / credentials / once required, a general approves nothing, and nobody without one gets in', {
  timeout: 60_000,
}, async (t) => {
  const port = await pickPort();
  const http = { host: '127.0.0.1', orchestrator: { port: 0 }, general: { port: 0 }, aggregator: { port: 0 } };
  const configOf = (name: string, role: string, org: object = {}) => ({
    node: { org: 'acme', name, roles: [role] },
    mesh: {
      host: '127.0.0.1',
      port: name === 'issuer' ? port : 0,
      secret: { file: 'secret' },
      ...(name !== 'issuer' && { join: [`127.0.0.1:${port}`] }),
    },
    http,
    org,
    definitions: { from: ['orchestrators'] },
    generals: ['triage'],
  });
  let folder = '';
  const issuer = await nodeOf(t, configOf('issuer', 'orchestrator', { requireCredentials: true }), async (org) => {
    folder = org;
    await createOrg(org, { org: 'acme', network: 'mindmesh' }, now());
  });
  const grant = (roles: CredentialRole[]) => async (org: string, data: string) => {
    const key = await readIssuer(join(folder, ORG_FILES.issuer));
    const { identity } = await loadIdentity(join(data, 'node.key'));
    assert.ok(key);
    const rights = { sub: identity.peer, roles, cluster: 'local', generals: ['triage-general', 'billing'] };
    await writeOrgFile(join(org, ORG_FILES.credential), await issueMemberFile(key, rights, { now: now() }));
  };
  const general = await nodeOf(t, configOf('general', 'general'), grant(['general']));
  const isRequired = ({ core }: Daemon) => core.replica.writers.requirement !== undefined;
  await waitFor('credentials are required', () => [issuer, general].every(isRequired), 30_000);

  // An applied set does not widen the credential. The card changes in the presence and in the log.
  const files = ['billing.md', 'weekly.md'].map((name) => ({ name, text: '---\nwhen: issue\n---\nLook.' }));
  await issuer.core.definitions.write({ files, by: 'alice', replaces: undefined });
  const listCards = () => [
    issuer.core.roster.members().find(({ peer }) => peer === general.core.card.peer)?.presence.card,
    getRow(issuer.core.replica.tables, 'cards', general.core.card.peer)?.card,
  ];
  await waitFor('the cards arrive', () => listCards().every((card) => card?.deniedGenerals), 10_000);
  for (const card of listCards()) {
    const offered = card?.generals.map(({ name }) => name);
    assert.deepEqual([offered, card?.deniedGenerals], [['triage-general', 'billing'], ['weekly']]);
  }

  const record = approvalRecord(1);
  await assert.rejects(general.core.replica.append(record), { code: 'record-refused' });
  // A changed program does not ask itself.
  Object.assign(general.core.replica.writers, { ownProblem: () => undefined });
  await general.core.replica.append(record);
  await waitFor('the record arrives', () => issuer.core.replica.stats().refused === 1, 10_000);
  assert.equal(verdictAt(issuer, record), undefined);

  const stranger = await nodeOf(t, configOf('stranger', 'general'));
  const { peer } = stranger.core.card;
  const isRefused = () =>
    issuer.core.mesh
      .links()
      .find((link) => link.peer === peer)
      ?.problem?.includes('credential');
  await waitFor('the stranger is refused', isRefused, 10_000);
  assert.equal(issuer.core.mesh.connected().includes(peer), false);
  assert.equal(stranger.core.replica.have().length, 1);

  const place = {
    dir: folder,
    issuerFile: join(folder, ORG_FILES.issuer),
    recordFile: join(folder, '..', RECORD_FILE),
  };
  await revoke(place, [general.core.card.peer], now());
  await waitFor('the revoked node is cut off', () => issuer.core.mesh.connected().length === 0, 30_000);
});
