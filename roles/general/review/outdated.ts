import { DAY_MS } from '../../../protocols/time.ts';
import { isIssueOnly, isThreadChange } from '../../policy/forges/forges.ts';
import { pause } from '../../ports/pause.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/tables.ts';
import type { StoryParts } from '../../replica/queries/event-histories.ts';
import { newestEvents } from '../../replica/queries/subject-events.ts';
import { placesOf } from '../../replica/tables/places.ts';
import type { Row } from '../../replica/tables/rows.ts';
import { pullOfChecks } from './checks-beside.ts';
import { isUpToDate } from './covered.ts';
import { recordedOf } from './recorded.ts';

interface OutdatedParts extends StoryParts {
  readonly runtime: Pick<Runtime, 'after' | 'wall'>;
}

/** What could not be written for so long waits until somebody pushes again. */
const NEWS_MS = DAY_MS;
/**
 * Rows are read synchronously. Without pauses, the events of a busy day would hold up the start and the first tasks of
 * a node for seconds.
 */
const SLICE = { events: 64, pauseMs: 10 } as const;

/** Yields the pull requests of the last day whose summary may lack a review, the most recent first. */
export async function* outdatedSubjects(parts: OutdatedParts, signal: AbortSignal): AsyncGenerator<string> {
  const since = parts.runtime.wall() - NEWS_MS;
  const seen = new Set<string>();
  let count = 0;
  for await (const line of newestEvents(parts.tables)) {
    if (++count % SLICE.events === 0) await pause(parts.runtime, SLICE.pauseMs, signal);
    if (line.at < since || signal.aborted) return;
    if (seen.has(line.subject) || isIssueOnly(line)) continue;
    const subject = concernedBy(line, parts.tables) ?? (await pullOfChecks(line, parts));
    if (subject === undefined || seen.has(subject)) continue;
    seen.add(subject);
    if (!isUpToDate(subject, await recordedOf(subject, parts))) yield subject;
  }
}

/** Returns the pull request that an event may have news for. Most events have none: no general worked on them. */
export function concernedBy(line: Row<'events'> | undefined, tables: Tables): string | undefined {
  if (line === undefined || !/#\d+$/.test(line.subject)) return undefined;
  const isProcessed = placesOf(line.eventId, tables, { types: ['done', 'dead'] }).length > 0;
  return isProcessed || isThreadChange(line) ? line.subject : undefined;
}
