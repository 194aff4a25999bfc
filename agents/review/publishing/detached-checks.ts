import { mayFinishChecks } from '../../../roles/policy/forges/forges.ts';
import { type EventHistoryParts, loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import { loadDecidedEvents } from '../../../roles/replica/queries/subject-events.ts';
import type { EventHistory } from '../../../roles/replica/tables/event-history.ts';
import { listRecordPositions } from '../../../roles/replica/tables/record-positions.ts';
import { getRow, type Row } from '../../../roles/replica/tables/rows.ts';
import { getSubjectRepository } from '../tables/pulls.ts';
import { pickNewestHead } from '../tables/reviews.ts';

/** Each event has the state of all checks, so the last few are enough. */
const MAX_EVENTS = 10;

/**
 * Returns results of a pull request's checks, oldest first, whose events name only its branch or its commit. GitHub
 * sends such events for statuses, and for check suites of forks.
 */
export async function loadDetachedChecks(subject: string, parts: EventHistoryParts): Promise<readonly EventHistory[]> {
  const newest = pickNewestHead(getRow(parts.tables, 'pull_heads', subject));
  const head = newest && (await loadEventHistory(newest.eventId, parts)).event?.data.pullRequest?.head;
  if (head === undefined) return [];
  const repository = getSubjectRepository(subject);
  const lines: Row<'events'>[] = [];
  for (const ref of [`refs/heads/${head.ref}`, head.sha]) {
    lines.push(
      ...(await loadDecidedEvents(`${repository}@${ref}`, parts.tables)).filter((line) =>
        isProcessedCheckEvent(line, parts),
      ),
    );
  }
  const last = lines.toSorted((a, b) => b.at - a.at).slice(0, MAX_EVENTS);
  return Promise.all(last.toReversed().map(({ eventId }) => loadEventHistory(eventId, parts)));
}

/** Returns the pull request that a detached check event belongs to. */
export async function findPullOfChecks(line: Row<'events'>, parts: EventHistoryParts): Promise<string | undefined> {
  if (!isProcessedCheckEvent(line, parts)) return undefined;
  const { tasks } = await loadEventHistory(line.eventId, parts);
  return tasks.flatMap(({ done }) => done?.result.review?.subject ?? [])[0];
}

function isProcessedCheckEvent(line: Row<'events'>, { tables }: EventHistoryParts): boolean {
  return mayFinishChecks(line) && listRecordPositions(line.eventId, tables, { types: ['done'] }).length > 0;
}
