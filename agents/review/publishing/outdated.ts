import { sleep } from '#lib/sleep.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { DAY_MS } from '#protocols/time.ts';
import { isIssueOnly, isPullRequestResumed, isReconciledState, isThreadChange } from '#roles/policy/forges/forges.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { eachRow, type Row } from '#roles/replica/tables/rows.ts';
import { listOverrides } from '../overrides/overrides.ts';
import { loadPullRecords } from '../pull-records.ts';
import { isUpToDate } from './summary-coverage.ts';

interface OutdatedParts extends EventHistoryParts {
  readonly runtime: Pick<Runtime, 'after' | 'wall'>;
}

/** Older unpublished reviews wait for the next push. */
const CATCH_UP_WINDOW_MS = DAY_MS;
/**
 * Rows are read synchronously. Without pauses, the events of a busy day would block startup and the first tasks of a
 * node for seconds.
 */
const SLICE = { events: 64, pauseMs: 10 } as const;

/** Yields the pull requests of the last day whose summary may lack a review, the most recent first. */
export async function* findOutdatedSubjects(parts: OutdatedParts, signal: AbortSignal): AsyncGenerator<string> {
  const since = parts.runtime.wall() - CATCH_UP_WINDOW_MS;
  const seen = new Set<string>();
  let count = 0;
  for await (const [, line] of eachRow(parts.tables, 'events')) {
    if (++count % SLICE.events === 0) await sleep(parts.runtime, SLICE.pauseMs, signal);
    if (line.at < since || signal.aborted) return;
    if (seen.has(line.subject) || isIssueOnly(line)) continue;
    const isDecided = listOverrides(line.subject, parts.tables).some(({ eventId }) => eventId === line.eventId);
    const subject = isDecided ? line.subject : findAffectedPull(line, parts.tables);
    if (subject === undefined || seen.has(subject)) continue;
    seen.add(subject);
    if (!isUpToDate(subject, await loadPullRecords(subject, parts))) yield subject;
  }
}

/** Returns the pull request whose summary an event may change. Most events change none: no general worked on them. */
export function findAffectedPull(line: Row<'events'> | undefined, tables: Tables): string | undefined {
  if (line === undefined || parseIssueSubject(line.subject) === undefined) return undefined;
  const isProcessed = listRecordPositions(line.eventId, tables, { types: ['done', 'dead'] }).length > 0;
  // Nothing is published while a pull request is closed and not merged.
  const mayBeReopened = isPullRequestResumed(line) || isReconciledState(line);
  return isProcessed || isThreadChange(line) || mayBeReopened ? line.subject : undefined;
}
