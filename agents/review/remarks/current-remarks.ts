import type { EventId } from '#protocols/ids.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { recordThreadChanges } from '../dismissals/resolved-threads.ts';
import type { PublishedState } from '../publishing/published.ts';
import { parseDismissedMarker } from '../publishing/summary-marker.ts';
import { hasAllRecords, type PullRecords } from '../pull-records.ts';
import type { Remark } from './remarks.ts';
import { collectAllRemarks } from './restore-remarks.ts';
import type { VerdictParts } from './verdicts.ts';

export interface RemarkSources {
  readonly subject: string;
  /** The event with which changes of threads are recorded. */
  readonly eventId: EventId;
  readonly head: string;
  readonly recorded: PullRecords;
  /** Read after `recorded`. */
  readonly published: PublishedState;
}

export interface CurrentRemarks {
  readonly remarks: readonly Remark[];
  /** Whether a change of a thread was recorded, so that `recorded` is outdated. */
  readonly hasRecorded: boolean;
  /** Returns the remarks for other reviews or verdicts, with the same state of the pull request. */
  collect(reviews: PullRecords['reviews'], verdicts: PullRecords['verdicts']): readonly Remark[];
}

/** Returns the remarks of a pull request. Records first who resolved their threads, so no dismissal counts unrecorded. */
export async function loadRemarks(
  { subject, eventId, head, recorded, published }: RemarkSources,
  parts: EventHistoryParts & VerdictParts,
): Promise<CurrentRemarks> {
  const shown = parseDismissedMarker(published.summary);
  const options = {
    head,
    redact: parts.redact,
    hasAllRecords: shown.length > 0 && (await hasAllRecords(subject, parts)),
  };
  const collect: CurrentRemarks['collect'] = (reviews, verdicts) =>
    collectAllRemarks(reviews, published, { ...options, verdicts });
  const remarks = collect(recorded.reviews, recorded.verdicts);
  const read = { subject, eventId, remarks, threads: published.threads, threadChanges: recorded.threadChanges, shown };
  return { remarks, collect, hasRecorded: await recordThreadChanges(read, parts) };
}
