import { compareText, type Epoch, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Member } from '../../../ports/mesh/roster.ts';
import { KEY_SEPARATOR, type Tables } from '../../../ports/store/tables.ts';
import { getRow, type Row, rangeRows } from '../../tables/rows.ts';
import { isForgotten } from './capable-nodes.ts';

export type Sighting = Row<'sightings'>;

/** A node that this one has met, or whose card it has read in a log. */
export interface KnownNode {
  readonly card: NodeCard;
  /** Its last boot. */
  readonly epoch: Epoch;
  /** Its earliest boot of which this node still has the log. */
  readonly firstEpoch: Epoch;
  /**
   * How that boot stands:
   * - live: it is running
   * - left: it announced its shutdown
   * - silent: this node saw its heartbeats stop without that
   * - missing: its log has no goodbye, and this node did not see it stop
   */
  readonly state: Sighting['state'] | 'missing';
  /** The last time at which it is known to have run, in milliseconds of its own wall clock. */
  readonly aliveAt: number;
  readonly isForgotten: boolean;
}

export function toSighting({ live, presence: { card, epoch, clock, draining, ready } }: Member): Sighting {
  // A draining node that is not ready has not promised to stop: its store may be damaged.
  const absence = draining && ready ? 'left' : 'silent';
  return { card, epoch, at: clock, state: live ? 'live' : absence };
}

/** Combines the logs with what this node has seen, now and before its last restart. Scans three tables. */
export async function loadKnownNodes(members: readonly Member[], tables: Tables): Promise<KnownNode[]> {
  const logged = new Map((await rangeRows(tables, 'cards')).map(([, row]) => [row.card.peer, row]));
  const stored = new Map((await rangeRows(tables, 'sightings')).map(([, row]) => [row.card.peer, row]));
  const current = new Map(members.map((member) => [member.peer, toSighting(member)]));
  const logs = (await tables.range('positions')).map(([key]) => key.split(KEY_SEPARATOR) as [PeerId, Epoch]);
  const firstEpochs = new Map(logs.reverse());
  const peers = new Set([...logged.keys(), ...stored.keys(), ...current.keys()]);
  return [...peers].flatMap((peer) => {
    const seen = current.get(peer);
    const node = describeNode(peer, logged.get(peer), seen ?? stored.get(peer), seen?.state === 'live', tables);
    return node ? { ...node, firstEpoch: firstEpochs.get(peer) ?? node.epoch } : [];
  });
}

function describeNode(
  peer: PeerId,
  logged: Row<'cards'> | undefined,
  seen: Sighting | undefined,
  isLive: boolean,
  tables: Tables,
): Omit<KnownNode, 'firstEpoch'> | undefined {
  const sighting = seen && compareText(seen.epoch, logged?.epoch ?? '') >= 0 ? seen : undefined;
  const boot = sighting ?? logged;
  if (boot === undefined) return undefined;
  const { card, epoch } = boot;
  const { goodbye } = getRow(tables, 'nodes', peer) ?? {};
  const deriveState = (): KnownNode['state'] => {
    if (isLive) return 'live';
    if (goodbye !== undefined && compareText(goodbye.epoch, epoch) >= 0) return 'left';
    if (sighting !== undefined && sighting.state !== 'live') return sighting.state;
    return 'missing';
  };
  const aliveAt = Math.max(logged?.at ?? 0, seen?.at ?? 0, goodbye?.at ?? 0);
  return { card, epoch, state: deriveState(), aliveAt, isForgotten: isForgotten(peer, tables) };
}
