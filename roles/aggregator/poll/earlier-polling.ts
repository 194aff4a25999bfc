import { compareText, type Epoch } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { decodeEpochTime } from '#protocols/records/next-epoch.ts';
import { isPolled } from '../../policy/forges/forges.ts';
import { digestRepositoryName } from '../../policy/repository-digest.ts';
import { newestFirst, type Tables } from '../../ports/store/tables.ts';
import { toSuccessionKey } from '../../replica/queries/nodes/replaced-nodes.ts';
import { eachRow, type Row } from '../../replica/tables/rows.ts';
import { OVERLAP_MS } from './thread-poll.ts';

/** Times are wall-clock milliseconds. */
export interface EarlierPolling {
  /** Acts from this time on may have no event. */
  readonly since: number;
  /** The last time at which the repository is known to have been polled. */
  readonly aliveAt: number;
}

/**
 * Reads from the logs how far this node, or a node that it replaces, had polled a repository before the given boot (I5).
 * Returns undefined if none did, or if the repository has been removed from the list since.
 */
export async function findEarlierPolling(
  repository: string,
  boot: Epoch,
  { self, tables }: { readonly self: NodeCard; readonly tables: Tables },
): Promise<EarlierPolling | undefined> {
  const digest = digestRepositoryName(repository);
  const lists: Row<'poll_lists'>[] = [];
  for await (const [, list] of eachRow(tables, 'poll_lists')) {
    if (list.origin !== self.peer && toSuccessionKey(list) !== toSuccessionKey(self)) continue;
    if (!list.polls.includes(digest)) break;
    if (compareText(list.epoch, boot) < 0) lists.push(list);
  }
  const [newest, oldest] = [lists[0], lists.at(-1)];
  if (newest === undefined || oldest === undefined) return undefined;
  const peers = new Set(lists.map(({ origin }) => origin));
  for await (const [, event] of eachRow(tables, 'events', { after: newestFirst(decodeEpochTime(boot)) })) {
    if (event.at < oldest.at) break;
    if (peers.has(event.by) && isPolled({ id: event.eventId }) && digestRepositoryName(event.repository) === digest)
      return { since: Math.max(oldest.at, event.at - OVERLAP_MS), aliveAt: Math.max(newest.at, event.at) };
  }
  return { since: oldest.at, aliveAt: newest.at };
}
