import { deriveRetryId } from '#agents/review/queries/review-retry.ts';
import { listEnds, type TaskEnd } from '#agents/review/queries/review-tasks.ts';
import type { Severity } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { EventSummary } from './summary.ts';

/**
 * Returns the highest severity that the findings of an open pull request's expired reviews may have; undefined if all
 * its reviews are here. The tables remember how each review ended for longer than its records last.
 */
export function findUnknownSeverity(
  subject: string,
  events: readonly EventSummary[],
  tables: Tables,
): Severity | undefined {
  if (getRow(tables, 'open_pulls', subject) === undefined) return undefined;
  const withRetries = (eventId: EventId): TaskEnd[] =>
    listEnds(eventId, tables).flatMap((end) => [end, ...withRetries(deriveRetryId(end))]);
  const requests = Object.keys(getRow(tables, 'reviews', subject) ?? {}) as EventId[];
  const ends = requests.flatMap(withRetries).filter(({ head }) => head !== undefined);
  const stored = new Set(
    events.flatMap(({ line, tasks }) => tasks.map(({ general, doneAt }) => doneAt && `${line.eventId} ${general}`)),
  );
  const expired = ends.filter(({ eventId, general }) => !stored.has(`${eventId} ${general}`));
  // A node that joined later knows of an expired review only because the next one left its serious findings open.
  const isInherited = ({ carried, at }: TaskEnd) => carried && !ends.some((end) => end.isSerious && end.at < at);
  if (expired.some(({ isSerious }) => isSerious) || ends.some(isInherited)) return 'critical';
  return expired.length > 0 ? 'medium' : undefined;
}
