import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { ThreadChange } from '#protocols/work/dismissal.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { type DecisionTime, listRecordedDismissals, listWithdrawals } from './dismissals/recorded-dismissals.ts';
import { applyAcceptances, getAcceptances } from './overrides/acceptances.ts';
import { listFindingOverrides, listOverrides } from './overrides/overrides.ts';
import { loadReviewHistory, type RecordedEffect, type RecordedReview } from './queries/history.ts';
import { loadJudgements, type RecordedJudgement } from './queries/judgements.ts';
import { loadProofs, type RecordedProof } from './queries/proofs.ts';
import { loadThreadChanges } from './queries/thread-changes.ts';
import type { Decision, Review } from './remarks/remarks.ts';
import { selectVerdicts } from './remarks/verdicts.ts';

/** What the records say about a pull request. */
export interface PullRecords {
  /** Oldest first. */
  readonly reviews: readonly Review[];
  /** The newest event that a general has reviewed. */
  readonly event?: MeshEvent;
  /** Wall clock of the newest review. */
  readonly at: number;
  readonly open: readonly EventHistory[];
  readonly written: readonly RecordedEffect[];
  readonly judgements: readonly RecordedJudgement[];
  /** The verdicts of `judgements` that apply, and the dismissals. */
  readonly verdicts: readonly Decision[];
  /** The newest change of each thread. */
  readonly threadChanges: readonly ThreadChange[];
  /** Overrides, withdrawals and `threadChanges`, oldest first. */
  readonly decided: readonly DecisionTime[];
  /** Oldest first. */
  readonly proofs: readonly RecordedProof[];
}

/** @param except an event that is being processed: its own results are not earlier ones */
export async function loadPullRecords(
  subject: string,
  parts: EventHistoryParts,
  except?: EventId,
): Promise<PullRecords> {
  const entries: RecordedReview[] = [];
  const open: EventHistory[] = [];
  const written: RecordedEffect[] = [];
  const reviewed: EventId[] = [];
  // All events, because an open remark may be in the oldest.
  for (const eventId of (await loadDecidedEventIds(subject, parts.tables, Number.POSITIVE_INFINITY)).toReversed()) {
    if (eventId === except) continue;
    const eventReviews = await loadReviewHistory(eventId, parts);
    if (eventReviews.open !== undefined) open.push(eventReviews.open);
    if (eventReviews.reviews.length === 0) continue;
    entries.push(...eventReviews.reviews);
    written.push(...eventReviews.written);
    reviewed.push(eventId);
  }
  let event: MeshEvent | undefined;
  for (const eventId of reviewed.toReversed()) event ??= (await loadEventHistory(eventId, parts)).event;
  const at = Math.max(0, ...entries.map((each) => each.at));
  const judged = await loadDecisions(subject, entries, parts);
  const proofs = await loadProofs(subject, parts.tables);
  const acceptances = getAcceptances(subject, parts.tables);
  const reviews = entries.map(({ review }): Review => {
    const current = applyAcceptances(review, acceptances);
    return current === review ? review : { ...current, hasLaterAcceptance: true };
  });
  return { reviews, event, at, open, written, proofs, ...judged };
}

async function loadDecisions(subject: string, reviews: readonly RecordedReview[], { tables }: EventHistoryParts) {
  const judgements = await loadJudgements(subject, tables);
  const threadChanges = await loadThreadChanges(subject, tables);
  const overrides = listFindingOverrides(subject, tables);
  const dismissed = listRecordedDismissals({ reviews, judgements, overrides, threadChanges });
  const decided = [...listOverrides(subject, tables), ...listWithdrawals(judgements), ...threadChanges]
    .map(({ at, eventId }): DecisionTime => ({ at, eventId }))
    .sort((a, b) => a.at - b.at);
  return { judgements, verdicts: [...selectVerdicts(judgements), ...dismissed], threadChanges, decided };
}

/** Returns the records with the newest checks and dismissals, but without reviews that have arrived since. */
export async function reloadDecisions<T extends PullRecords>(
  subject: string,
  recorded: T,
  parts: EventHistoryParts,
): Promise<T> {
  const { judgements, verdicts, threadChanges, decided } = await loadPullRecords(subject, parts);
  return { ...recorded, judgements, verdicts, threadChanges, decided };
}

/** Whether the event that opened a pull request is still stored, so that none of its records has expired. */
export async function hasAllRecords(subject: string, parts: EventHistoryParts): Promise<boolean> {
  const oldest = (await loadDecidedEventIds(subject, parts.tables, Number.POSITIVE_INFINITY)).at(-1);
  const event = oldest && (await loadEventHistory(oldest, parts)).event;
  return event !== undefined && isOpening(event);
}

/** Nothing can have been posted on a pull request before the event that opened it. */
export function isOpening({ kind, causationid }: MeshEvent): boolean {
  return kind === 'pr_created' && causationid === undefined;
}
