import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { openStore } from '../../daemon/adapters/store/level.ts';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { DEV_NODES, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { PROJECTIONS } from '../../daemon/node/agents.ts';
import { STORE_DIR } from '../../daemon/node/core.ts';
import type { AckMode } from '../../protocols/settings/ack.ts';
import { catchUpProjections } from '../../roles/replica/log/rebuild.ts';
import { Projector } from '../../roles/replica/tables/projector.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { untilQuiet } from '../quiet.ts';
import { buildSlowSync } from '../shim/build-shim.ts';
import type { Target } from './target.ts';

const AGGREGATOR = 'aggregator';
const ORCHESTRATOR = 'orchestrator';

/** Added to each sync in the variant `slow-sync`: typical of a network volume. */
const SLOW_SYNC_MS = 2;
/** Time limit for the orchestrator to receive everything that the aggregator acknowledged. */
const CATCH_UP_MS = 120_000;

/**
 * - `plain`: one aggregator, unchanged, and the `PAIRS`
 * - `slow-sync`: the same on a slow disk
 * - `mesh`: with an orchestrator and three nodes of generals, which process the events during the measurement
 */
export const VARIANTS = ['plain', 'slow-sync', 'mesh'] as const;
export type Variant = (typeof VARIANTS)[number];

/** What sets a daemon apart from `ours`, which is this checkout with its defaults. */
interface Rival {
  readonly name: string;
  readonly release?: Release;
  /** An orchestrator copies the events, and routes them. */
  readonly hasPeer?: boolean;
  readonly ack?: AckMode;
}

/** By default, a node with a peer waits for the copy before it responds. */
export const DEFAULT_PAIR = 'mindmesh, two nodes';
export const PAIRS: readonly Rival[] = [
  { name: DEFAULT_PAIR, hasPeer: true },
  { name: `${DEFAULT_PAIR}, \`ack: disk\``, hasPeer: true, ack: 'disk' },
];

/** Starts the real daemon as `mindmesh run`, with its data on the disk of the temporary directory. */
export async function startOurs(variant: Variant, rival: Rival = { name: 'ours' }): Promise<Target> {
  const { name, release, hasPeer, ack } = rival;
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-bench-'));
  const names = hasPeer ? [AGGREGATOR, ORCHESTRATOR] : [AGGREGATOR];
  const nodes = DEV_NODES.filter((node) => variant === 'mesh' || names.includes(node.name));
  const mesh = await DevMesh.prepare({
    dir,
    nodes,
    preferPorts: false,
    launcher: await (release === undefined ? releasedDaemon() : daemonOfRelease(release)),
    env: {
      OPENAI_API_KEY: '',
      OPENAI_BASE_URL: '',
      ...(variant === 'slow-sync' && (await buildSlowSync(dir, SLOW_SYNC_MS))),
    },
    // All requests come from one sender, so its limit is raised; it is still counted.
    overrides: {
      ingest: { ...(ack && { ack }), rate: { perSource: 1_000_000, burst: 1_000_000 } },
      log: { level: 'warn' },
    },
  });
  mesh.startAll();
  await mesh.waitUntilReady();
  const allPids = Object.values(mesh.pids);
  return {
    name,
    url: `${mesh.url(AGGREGATOR)}/webhook/github`,
    secret: mesh.secret,
    // Paused nodes would lose their connection, and then respond without a copy.
    ...(hasPeer
      ? { pids: allPids, pausedPids: [], finish: () => untilQuiet(allPids) }
      : { pids: [mesh.pids[AGGREGATOR] ?? 0], pausedPids: allPids }),
    verify: (acknowledged) => verifyKept(mesh, acknowledged),
    stop: async () => {
      await killAll(mesh);
      await rm(dir, { recursive: true, force: true });
    },
  };
}

/**
 * Waits until the orchestrator has everything, kills all nodes, and reads every acknowledged id back from their disks.
 * @returns how many ids are missing on each node, and how far the orchestrator was behind when the load ended
 */
async function verifyKept(mesh: DevMesh, acknowledged: readonly string[]): Promise<Record<string, number>> {
  const hasOrchestrator = mesh.nodes.some(({ name }) => name === ORCHESTRATOR);
  const behind = hasOrchestrator
    ? { ...(await catchUp(mesh, acknowledged.length)), lateCopies: await countLateCopies(mesh) }
    : {};
  await killAll(mesh);
  const missing = await countMissing(mesh, AGGREGATOR, acknowledged);
  return {
    acknowledged: acknowledged.length,
    missing,
    ...behind,
    ...(hasOrchestrator && { missingAtOrchestrator: await countMissing(mesh, ORCHESTRATOR, acknowledged) }),
  };
}

async function catchUp(mesh: DevMesh, count: number): Promise<Record<string, number>> {
  const start = Date.now();
  const atFirst = await mesh.status(ORCHESTRATOR);
  let { total } = atFirst.events;
  while (total < count && Date.now() - start < CATCH_UP_MS) {
    await delay(100);
    total = (await mesh.status(ORCHESTRATOR)).events.total;
  }
  const catchUpSeconds = (Date.now() - start) / 1000;
  return { behindAtEnd: count - atFirst.events.total, catchUpSeconds };
}

/** Returns the number of responses that did not wait for their copy, and so flatter the rate. */
async function countLateCopies(mesh: DevMesh): Promise<number> {
  const response = await fetch(`${mesh.url(AGGREGATOR)}/metrics`, {
    headers: { authorization: `Bearer ${mesh.token}` },
  });
  if (!response.ok) throw new Error(`Cannot read the metrics of the aggregator: HTTP ${response.status}.`);
  return Number(/^mindmesh_ingest_late_copies_total\S* (\d+)/m.exec(await response.text())?.[1] ?? 0);
}

/** Opens the store of a killed node, as its next start would. */
async function countMissing(mesh: DevMesh, name: string, acknowledged: readonly string[]): Promise<number> {
  const log = { debug() {}, info() {}, warn() {}, error() {}, child: () => log };
  const store = await openStore(
    { dir: join(nodeFilePaths(mesh.node(name).dir).data, STORE_DIR) },
    { runtime: { log } },
  );
  try {
    const projector = new Projector({ self: mesh.node(name).peer, projections: PROJECTIONS, onFault: () => {} });
    await catchUpProjections({ ...store, projector });
    return acknowledged.filter((id) => store.tables.get('ids', `github:${id}`) === undefined).length;
  } finally {
    await store.close();
  }
}

async function killAll(mesh: DevMesh): Promise<void> {
  const children = mesh.nodes.flatMap(({ name }) => mesh.child(name) ?? []);
  for (const child of children) child.signal('SIGKILL');
  await Promise.all(children.map((child) => child.exited));
}
