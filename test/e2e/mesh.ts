import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Launcher } from '../../daemon/commands/dev/child.ts';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { GENERALS } from '../../protocols/generals.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { ROLES } from '../../protocols/names.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { listRefusedRecords, requireCredentials } from '../support/required-credentials.ts';
import { waitFor } from '../support/wait-for.ts';

const ALL_GENERALS = GENERALS.map(({ name }) => name);

/** Name of the aggregator and orchestrator of `testInstall`, and of the only node of `testNode`. */
export const NODE = 'node';
/** Name of the node with the generals. */
export const AGENTS = 'general';

/** One process per role; the general offers all thirteen generals. */
export const ONE_OF_EACH: readonly DevNode[] = [
  role('aggregator', 'aggregator', []),
  role('orchestrator', 'orchestrator', []),
  role('general', 'general', ALL_GENERALS),
];

function role(name: string, of: DevNode['role'], generals: readonly string[]): DevNode {
  return { name, role: of, cluster: 'test', region: 'test', generals, preferredPort: 0 };
}

export interface TestMeshOptions {
  readonly nodes?: readonly DevNode[];
  readonly env?: Readonly<Record<string, string>>;
  readonly overrides?: Readonly<Record<string, unknown>>;
  /** For tests of a mesh whose org has no keys. */
  readonly withoutCredentials?: boolean;
  /** Default: this build. */
  readonly launcher?: Launcher;
}

/**
 * Prepares a mesh of real processes that requires credentials, in a temporary directory. `end` stops them, removes the
 * directory, and fails if a node was not allowed to write a record.
 */
export async function testMesh(
  options: TestMeshOptions = {},
): Promise<{ mesh: DevMesh; dir: string; launcher: Launcher; end(): Promise<void> }> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-e2e-'));
  const launcher = options.launcher ?? (await releasedDaemon());
  const mesh = await DevMesh.prepare({
    dir,
    nodes: options.nodes ?? ONE_OF_EACH,
    preferPorts: false,
    launcher,
    overrides: options.overrides ?? {},
    env: { OPENAI_API_KEY: '', OPENAI_BASE_URL: '', LOG_LEVEL: 'info', ...options.env },
  });
  const files = mesh.nodes.map((node) => nodeFilePaths(node.dir));
  if (!options.withoutCredentials) await requireCredentials(files.map(({ config }) => config));
  const end = async () => {
    await mesh.stop();
    const refused = await listRefusedRecords(files.map(({ log }) => log));
    await rm(dir, { recursive: true, force: true });
    assert.deepEqual(refused, [], 'a record of an honest node does not count');
  };
  return { mesh, dir, launcher, end };
}

interface TestNodeOptions extends Omit<TestMeshOptions, 'nodes'> {
  /** Default: all thirteen. */
  readonly generals?: readonly string[];
}

/** Prepares the two nodes that the Helm chart installs. `url(NODE)` is that of the webhooks. */
export function testInstall({ generals = ALL_GENERALS, ...options }: TestNodeOptions = {}) {
  const overrides = {
    node: { roles: ['aggregator', 'orchestrator'] },
    http: { orchestrator: { port: 0 }, dashboard: { port: 0 } },
  };
  return testMesh({
    ...options,
    nodes: [{ ...role(NODE, 'aggregator', []), overrides }, role(AGENTS, 'general', generals)],
  });
}

/** Prepares one process with all roles, as `init` does, for tests about a single process. `url` is that of its webhooks. */
export function testNode({ generals = ALL_GENERALS, overrides = {}, ...options }: TestNodeOptions = {}) {
  return testMesh({
    ...options,
    nodes: [role(NODE, 'aggregator', [])],
    overrides: {
      generals,
      ...overrides,
      node: { roles: ROLES, ...Object(overrides.node) },
      http: { orchestrator: { port: 0 }, general: { port: 0 }, dashboard: { port: 0 }, ...Object(overrides.http) },
      // As on the generals of `testMesh`.
      effects: { offline: 'all', ...Object(overrides.effects) },
    },
  });
}

/** Returns the story of a delivery once it is settled; the record of it may still be on its way to the orchestrator. */
export function settledStory(mesh: DevMesh, delivery: string, deadlineMs?: number): Promise<ExplainView> {
  const client = mesh.client(mesh.nodes.some(({ name }) => name === NODE) ? NODE : 'orchestrator');
  const ask = async () => {
    const story = await client.explain(buildEventId('github', delivery));
    return story.settled && story;
  };
  return waitFor(`${delivery} to settle`, ask, deadlineMs);
}
