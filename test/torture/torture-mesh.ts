import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Launcher } from '../../daemon/commands/dev/child.ts';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths, type PlannedNode } from '../../daemon/commands/dev/plan.ts';
import { GENERALS } from '../../protocols/generals.ts';
import { requireCredentials } from '../support/required-credentials.ts';
import type { Chance } from './chance.ts';
import { ChaosProxy } from './chaos-proxy.ts';
import type { Outside } from './outside.ts';

const EVERY_GENERAL = GENERALS.map(({ name }) => name);

/** One aggregator, two orchestrators and two nodes with all generals; the latter are in different clusters. */
export const TORTURE_NODES: readonly DevNode[] = [
  { name: 'ingest', role: 'aggregator', cluster: 'east', region: 'test', generals: [], preferredPort: 0 },
  { name: 'boss-east', role: 'orchestrator', cluster: 'east', region: 'test', generals: [], preferredPort: 0 },
  { name: 'boss-west', role: 'orchestrator', cluster: 'west', region: 'test', generals: [], preferredPort: 0 },
  { name: 'hands-east', role: 'general', cluster: 'east', region: 'test', generals: EVERY_GENERAL, preferredPort: 0 },
  { name: 'hands-west', role: 'general', cluster: 'west', region: 'test', generals: EVERY_GENERAL, preferredPort: 0 },
];

/** One route picks a single general that exists in two clusters, the other one broadcasts to both. */
const ROUTES = [
  { name: 'issues', match: { kind: ['issue_opened'] }, generals: ['general-purpose'], strategy: 'load_balanced' },
  { name: 'labels', match: { kind: ['issue_labeled'] }, generals: ['code-review'], strategy: 'broadcast' },
];

const OVERRIDES = {
  routing: { defaults: false },
  routes: ROUTES,
  // All requests come from one sender.
  ingest: { rate: { perSource: 1_000_000, burst: 1_000_000 } },
  log: { level: 'info' },
};

export interface TortureMesh {
  readonly mesh: DevMesh;
  readonly proxies: readonly ChaosProxy[];
}

export interface TortureMeshOptions {
  readonly dir: string;
  readonly launcher: Launcher;
  /** Whether tasks write to the outside world. */
  readonly effects: boolean;
}

/** Prepares real processes that reach each other only through chaos proxies. Starts nothing. */
export async function prepareMesh(
  { dir, launcher, effects }: TortureMeshOptions,
  { outside, chance }: { readonly outside: Outside; readonly chance: Chance },
): Promise<TortureMesh> {
  const mesh = await DevMesh.prepare({
    dir,
    nodes: TORTURE_NODES,
    preferPorts: false,
    launcher,
    overrides: OVERRIDES,
    env: { OPENAI_API_KEY: '', OPENAI_BASE_URL: '', OUTSIDE_TOKEN: outside.token },
  });
  await requireCredentials(mesh.nodes.map((node) => nodeFilePaths(node.dir).config));
  const proxies: ChaosProxy[] = [];
  const portTo = async (from: PlannedNode, to: PlannedNode) => {
    const proxy = new ChaosProxy(to.meshPort, { chance: chance.branch(`${from.name} to ${to.name}`) });
    proxies.push(proxy);
    return proxy.listen();
  };
  for (const node of mesh.nodes) {
    const others = mesh.nodes.filter((other) => other !== node);
    const ports = new Map<string, number>();
    for (const other of others) ports.set(other.peer, await portTo(node, other));
    await rewrite(nodeFilePaths(node.dir).config, (config) => ({
      ...config,
      mesh: { ...Object(config.mesh), peers: peersOf(others, ports) },
      ...(node.role === 'general' && { generals: node.generals.map((name) => ({ name, ...GENERAL })) }),
      ...(effects && node.role === 'general' && outsideOf(node, outside)),
    }));
  }
  return { mesh, proxies };
}

function peersOf(others: readonly PlannedNode[], ports: ReadonlyMap<string, number>) {
  return others.map(({ name, peer }) => ({ name, peer, addresses: [`/ip4/127.0.0.1/tcp/${ports.get(peer)}`] }));
}

function outsideOf({ name }: PlannedNode, outside: Outside) {
  return {
    effects: { comments: 'on', offline: 'all' },
    github: { baseUrl: outside.urlFor(name), token: { env: 'OUTSIDE_TOKEN' }, throttle: false },
  };
}

/** Each general works on many tasks at once, so that the cost of kills is measured, not that of queueing. */
const GENERAL = { concurrency: 8, capacity: 100 };

type Document = Readonly<Record<string, unknown>>;

async function rewrite(file: string, change: (config: Document) => Document): Promise<void> {
  const config: Document = JSON.parse(await readFile(file, 'utf8'));
  await writeFile(file, JSON.stringify(change(config), null, 2), { mode: 0o600 });
}

/** Returns the log file of one node, for investigations. */
export function logOf(dir: string, name: string): string {
  return nodeFilePaths(join(dir, name)).log;
}
