import type { PeerId } from '#protocols/ids.ts';
import { presenceIntervalMs } from '#protocols/presence.ts';
import { decodeEpochTime } from '#protocols/records/next-epoch.ts';
import { LEASE_MS } from '#protocols/work/dispatch.ts';
import { findLeaseEnd, type OfflineNodeParts } from '#roles/replica/queries/nodes/offline-nodes.ts';
import { findActiveNode, type Task } from '#roles/replica/tables/event-history.ts';

/** Returns the node that has accepted or runs a task if it is offline, and when its lease ends at the latest (W3). */
export function findOfflineHolder(
  task: Task,
  parts: OfflineNodeParts,
): { readonly peer: PeerId; readonly leaseEndsAt: number } | undefined {
  const peer = findActiveNode(task);
  const leaseEndsAt = peer && findLeaseEnd(peer, parts);
  if (peer === undefined || leaseEndsAt === undefined) return undefined;
  return { peer, leaseEndsAt: Math.max(leaseEndsAt, ...listFirstLeaseEnds(parts)) };
}

/** An orchestrator that has just started grants a whole lease for each task that it takes over (W5). */
function listFirstLeaseEnds({ roster }: OfflineNodeParts): number[] {
  const members = roster?.members() ?? [];
  return members
    .filter(({ live, presence }) => live && presence.card.roles.includes('orchestrator'))
    .map(({ presence }) => decodeEpochTime(presence.epoch) + presenceIntervalMs(members.length) + LEASE_MS);
}
