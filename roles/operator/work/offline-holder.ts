import type { PeerId } from '../../../protocols/ids.ts';
import { presenceIntervalMs } from '../../../protocols/presence.ts';
import { LEASE_MS } from '../../../protocols/work/dispatch.ts';
import type { Roster } from '../../ports/mesh/roster.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { findLastNode, type Task } from '../../replica/tables/event-history.ts';
import { getRow } from '../../replica/tables/rows.ts';

export interface OfflineHolderParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic'>;
}

/** Returns the node that has accepted or runs a task if it is offline, and when its lease ends at the latest (W3). */
export function findOfflineHolder(
  task: Task,
  { roster, tables, runtime }: OfflineHolderParts,
): { readonly peer: PeerId; readonly leaseEndsAt: number } | undefined {
  const peer = task.state === 'accepted' || task.state === 'running' ? findLastNode(task) : undefined;
  if (peer === undefined) return undefined;
  const members = roster.members();
  const member = members.find((each) => each.peer === peer);
  const stored = getRow(tables, 'sightings', peer);
  // Without a sighting, the node may be running where this one does not hear it.
  if (member ? member.live : stored === undefined) return undefined;
  const heardAt = member ? runtime.wall() - (runtime.monotonic() - member.heardAt) : (stored?.at ?? 0);
  // It may have renewed the lease until its next heartbeat was due.
  return { peer, leaseEndsAt: Math.round(heardAt + presenceIntervalMs(members.length) + LEASE_MS) };
}
