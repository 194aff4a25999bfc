import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ORG_FILES, writeOrgFile } from '../../daemon/adapters/credentials/org-files.ts';
import { createOrg, issueMemberFile, loadValidIssuer } from '../../daemon/adapters/credentials/org-folder.ts';
import { loadIdentity } from '../../daemon/adapters/mesh/identity.ts';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { type Child, type Launcher, startChild } from '../../daemon/commands/dev/child.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { RoleName } from '../../protocols/names.ts';
import type { Machine } from '../../scripts/rigs/tailnet/tailnet.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';

const SAMPLE = join(import.meta.dirname, '../../templates/samples/pull-request-opened.json');
let pullRequests = 0;

function newPullRequest(): string {
  const payload = JSON.parse(readFileSync(SAMPLE, 'utf8'));
  payload.number = payload.pull_request.number = ++pullRequests;
  return JSON.stringify(payload);
}

/** An organisation whose nodes know its secret and nothing of one another. */
export interface TestOrg {
  readonly name: string;
  readonly key: string;
  readonly secretFile: string;
  readonly policyFile: string;
  /** Writes the credential of an orchestrator. */
  readonly admit: (dataDir: string, peer: PeerId) => Promise<void>;
}

export async function testOrg(name: string, dir: string): Promise<TestOrg> {
  await mkdir(dir, { recursive: true, mode: 0o700 });
  const secretFile = join(dir, 'mesh-secret');
  await writeFile(secretFile, `the secret of ${name}, which has more than 32 characters`, { mode: 0o600 });
  const now = Date.now() / 1_000;
  const keys = join(dir, 'keys');
  const { key, issuerFile } = await createOrg(keys, { org: name, network: 'mindmesh' }, now);
  const issuer = await loadValidIssuer(keys, issuerFile, now);
  const admit = async (dataDir: string, peer: PeerId) => {
    const rights = { sub: peer, roles: ['orchestrator' as const], cluster: name, generals: ['*'] };
    await writeOrgFile(join(dataDir, 'org', ORG_FILES.credential), await issueMemberFile(issuer, rights, { now }));
  };
  return { name, key, secretFile, policyFile: join(dir, 'orgs.yaml'), admit };
}

export interface TestNode {
  readonly name: string;
  readonly peer: PeerId;
  readonly machine: Machine;
  readonly dir: string;
  readonly client: OperatorClient;
  start(): Child;
  /** Posts a new pull request to the node on its own machine and returns the id of the event. */
  post(): string;
}

export interface NodeOptions {
  readonly name: string;
  readonly role: RoleName;
  readonly org: TestOrg;
  readonly machine: Machine;
  /** Folder of the node. Default: a new one. */
  readonly dir?: string;
  readonly launcher: Launcher;
  /** Merged into `mindmesh.yaml`. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

/** Prepares a node that listens on its machine's addresses and looks for others on the tailnet. */
export async function nodeOn(options: NodeOptions): Promise<TestNode> {
  const { name, role, org, machine, launcher, settings, dir = join(machine.dir, name) } = options;
  const dataDir = join(dir, 'data');
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  const { identity } = await loadIdentity(join(dataDir, 'node.key'));
  if (role === 'orchestrator') await org.admit(dataDir, identity.peer);
  const configFile = join(dir, 'mindmesh.yaml');
  const socket = join(dir, 's');
  const config = {
    node: { name, org: org.name, cluster: org.name, roles: [role], dataDir, socket, ballast: 0 },
    mesh: { secret: { file: org.secretFile } },
    overlay: { tailscaled: machine.socket },
    org: { policyFile: org.policyFile },
    http: { host: '127.0.0.1' },
    ingest: { minFreeShare: 0, github: { secrets: [{ file: org.secretFile }] } },
    ...settings,
  };
  await writeFile(configFile, JSON.stringify(config));
  const inside = { command: 'nsenter', args: [`--net=${machine.network}`, launcher.command, ...launcher.args] };
  const webhook = ['emit', '--config', configFile, '--event', 'pull_request', '--output', 'name', '-'];
  return {
    name,
    peer: identity.peer,
    machine,
    dir,
    client: new OperatorClient(socket),
    start: () => startChild(inside, { name, configFile, logFile: join(dir, 'log.jsonl') }),
    post: () => runProgram(inside.command, [...inside.args, ...webhook], { input: newPullRequest() }).trim(),
  };
}
