import { PROJECTIONS } from '../../daemon/node/agents.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { WriterCredentials } from '../../roles/ports/orgs/writer-credentials.ts';
import type { Identity } from '../../roles/ports/runtime.ts';
import { Replica } from '../../roles/replica/replica.ts';
import type { Projection } from '../../roles/replica/tables/projection.ts';
import { cardOf } from './cards.ts';
import { fakeIdentity } from './fake-identity.ts';
import { type CountingMeter, countingMeter, type ManualRuntime, manualRuntime } from './manual-runtime.ts';
import { MemoryDisk } from './memory-disk.ts';

export interface ReplicaNode {
  readonly peer: PeerId;
  readonly card: NodeCard;
  readonly replica: Replica;
  readonly disk: MemoryDisk;
  readonly runtime: ManualRuntime;
  readonly identity: Identity;
  readonly meter: CountingMeter;
}

export interface ReplicaNodeOptions {
  readonly disk?: MemoryDisk;
  readonly runtime?: ManualRuntime;
  readonly projections?: readonly Projection[];
  readonly keepMs?: number | undefined;
  /** Default 0, so that tests find every row on the disk. */
  readonly waitingRows?: number;
  readonly credentials?: WriterCredentials | undefined;
}

/** Builds a replica on an in-memory disk without starting it. */
export function replicaNode(name: string, options: ReplicaNodeOptions = {}): ReplicaNode {
  const {
    disk = new MemoryDisk(),
    runtime = manualRuntime({ seed: seedOf(name) }),
    projections = PROJECTIONS,
    keepMs,
    credentials,
    waitingRows = 0,
  } = options;
  const card = cardOf(name);
  const identity = fakeIdentity(card.peer);
  const meter = countingMeter();
  const replica = new Replica(
    { card, waitingRows, ...(keepMs !== undefined && { keepMs }) },
    {
      redact: (text: string) => text,
      disk,
      tables: disk,
      identity,
      runtime,
      projections,
      meter,
      ...(credentials && { credentials }),
    },
  );
  return { peer: card.peer, card, replica, disk, runtime, identity, meter };
}

export async function startedNode(name: string, options: ReplicaNodeOptions = {}): Promise<ReplicaNode> {
  const node = replicaNode(name, options);
  await node.replica.start();
  return node;
}

/** Gives each name a different seed. */
export function seedOf(name: string): number {
  return [...name].reduce((seed, letter) => seed * 31 + letter.charCodeAt(0), 7);
}
