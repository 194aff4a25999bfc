import type { PeerId } from '../../../protocols/ids.ts';
import { findLeaseEnd, type OfflineNodeParts } from '../../replica/queries/offline-nodes.ts';
import { findLastNode, type Task } from '../../replica/tables/event-history.ts';

/** Returns the node that has accepted or runs a task if it is offline, and when its lease ends at the latest (W3). */
export function findOfflineHolder(
  task: Task,
  parts: OfflineNodeParts,
): { readonly peer: PeerId; readonly leaseEndsAt: number } | undefined {
  const peer = task.state === 'accepted' || task.state === 'running' ? findLastNode(task) : undefined;
  const leaseEndsAt = peer && findLeaseEnd(peer, parts);
  return peer === undefined || leaseEndsAt === undefined ? undefined : { peer, leaseEndsAt };
}
