import type { NodeCard } from '../../../protocols/presence.ts';
import { Announcer } from '../../../roles/membership/announcer.ts';
import { MeshRoster } from '../../../roles/membership/roster.ts';
import type { Mesh } from '../../../roles/ports/mesh/links.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import { Replica } from '../../../roles/replica/replica.ts';
import { LogSync } from '../../../roles/replica/sync/log-sync.ts';
import { fakeIdentity } from '../../fakes/fake-identity.ts';
import { ulidOf } from '../../fakes/manual-runtime.ts';
import type { SimClock } from '../whole/clock.ts';
import { SILENT_METER, troubleLog } from '../whole/sim-runtime.ts';
import { type ArchiveDisk, NO_TABLES } from './archive.ts';

export interface ScaleNode {
  readonly card: NodeCard;
  readonly replica: Replica;
  readonly announcer: Announcer;
  readonly logSync: LogSync;
  /** Number of tasks that its general reports in its presence messages. */
  running: number;
}

export interface ScaleNodeParts {
  readonly clock: SimClock;
  readonly random: () => number;
  readonly mesh: Mesh;
  readonly disk: ArchiveDisk;
}

/** 2026-01-01. */
const BEGAN = 1_767_225_600_000;

/** Builds the common parts of every node, as daemon/node/core.ts does. The script simulates the roles. */
export function scaleNode(card: NodeCard, { clock, random, mesh, disk }: ScaleNodeParts): ScaleNode {
  const runtime: Runtime = {
    monotonic: () => clock.now,
    wall: () => BEGAN + clock.now,
    random,
    ulid: () => ulidOf(BEGAN + clock.now, random),
    after: (ms, run) => clock.after(ms, run),
    log: troubleLog((phrase, facts) => {
      throw new Error(`${card.name}: ${phrase} ${JSON.stringify(facts)}`);
    }),
  };
  const meter = SILENT_METER;
  const storage = { disk, tables: NO_TABLES, projections: [] };
  const replica = new Replica(
    { card },
    { redact: (text: string) => text, ...storage, identity: fakeIdentity(card.peer), runtime, meter },
  );
  const roster = new MeshRoster({ self: card.peer }, { mesh, runtime });
  const liveMembers = () => roster.members().flatMap(({ peer, live }) => (live && peer !== card.peer ? [peer] : []));
  const logSync = new LogSync({ self: card.peer }, { replica, mesh, runtime, meter, liveMembers });
  const load = () =>
    card.generals.map(({ name, capacity }, i) => ({
      name,
      running: i === 0 ? node.running : 0,
      queued: 0,
      capacity,
      latencyMs: 4_210,
      failureRate: 0.02,
    }));
  const status = () => ({ ready: true, load: load() });
  const announcer = new Announcer({ self: card }, { mesh, roster, runtime, epoch: () => replica.epoch, status });
  const node: ScaleNode = { card, replica, announcer, logSync, running: 0 };
  return node;
}
