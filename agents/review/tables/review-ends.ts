import { omitUndefined } from '#lib/omit-undefined.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { compareText, type EventId, type SlotId } from '#protocols/ids.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { isTestSuggestion, type Result } from '#protocols/work/result.ts';
import { NOBODY_OFFERS } from '#roles/policy/review.ts';
import type { TableOp } from '#roles/ports/store/tables.ts';
import { byType, type EntryOf, type Projection, put, type RowReader } from '#roles/replica/tables/projection.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

export type ReviewEnd = Row<'review_ends'>['ends'][SlotId];

/**
 * How the tasks of reviews ended, so that the state of a pull request needs no log and outlasts it (W12). A task's
 * record does not say whether it was a review, so any task that ended without a clean result has an entry too.
 */
export const REVIEW_ENDS: Projection = {
  name: 'review-ends',
  version: 8,
  tables: ['review_ends'],
  keeps: () => true,
  ignoresCopies: 'outdated',
  project: byType({
    distribution: projectDecision,
    done: ({ record }, rows) => {
      const end = describeResult(record.result);
      return end === undefined ? [] : addEnd(record, { at: record.at, ...end }, rows);
    },
    dead: ({ record }, rows) => {
      const { org: partner, cause } = record.partner ?? {};
      return addEnd(record, { at: record.at, outcome: 'dead', ...omitUndefined({ cause, partner }) }, rows);
    },
    'session-order': ({ record }, rows) =>
      record.order === 'cancel' ? addEnd(record, { at: record.at, outcome: 'dead', by: record.by }, rows) : [],
    superseded: ({ record }, rows) => addEnd(record, { at: record.at, outcome: 'superseded' }, rows),
  }),
};

/** A result takes precedence over anything else recorded about its task. */
const RANKS: Readonly<Record<ReviewEnd['outcome'], number>> = {
  dead: 0,
  superseded: 1,
  skipped: 2,
  incomplete: 3,
  complete: 4,
};

/** Whether a row is known to be about a review. The others expire with their event. */
export function isAboutReview({ decision, ends }: Row<'review_ends'>): boolean {
  const isOfReview = ({ head, outcome }: ReviewEnd) => head !== undefined || outcome === 'skipped';
  return decision !== undefined || Object.values<ReviewEnd>(ends).some(isOfReview);
}

/** Returns who read the change for a complete result. compat: 0.2.0 does not record it. */
export function deriveReader({ read, degraded, passed, review, ...by }: Result): NonNullable<ReviewEnd['read']> {
  if (read !== undefined) return read;
  if (getAnswerer(by).decidesCheck) return 'model';
  if (degraded !== undefined) return 'rules';
  // What is left are changes with nothing new that a model may read.
  return passed === undefined && review !== undefined ? 'model' : 'nothing';
}

function describeResult(result: Result): Omit<ReviewEnd, 'at'> | undefined {
  const { review, leftOut, leftOutPaths, incomplete, answer, cluster, passed } = result;
  if (review?.ofChecks === true) return undefined;
  if (leftOut !== undefined)
    return { outcome: 'skipped', cause: leftOut, cluster, ...omitUndefined({ paths: leftOutPaths }) };
  const isSerious = answer.findings.some(
    (finding) => !isTestSuggestion(finding) && isAtLeast(finding.severity, 'high'),
  );
  // compat: 0.1.0 records no details of an incomplete review.
  const cause = incomplete?.cause ?? (review?.unread === undefined ? undefined : 'size');
  if (review === undefined && cause === undefined && !isSerious && result.read === undefined) return undefined;
  return {
    outcome: cause === undefined ? 'complete' : 'incomplete',
    ...omitUndefined({ cause }),
    cluster,
    ...(review && { head: review.head }),
    ...(review?.base && { base: review.base.ref }),
    ...(incomplete?.retryAt !== undefined && { retryAt: incomplete.retryAt }),
    ...(isSerious && { isSerious }),
    ...(getAnswerer(result).kind === 'service' && { isByService: true as const }),
    ...(result.definitions && { definitions: result.definitions }),
    ...(review?.carried && { carried: review.carried }),
    ...(review?.narrowed && { narrowed: review.narrowed }),
    ...(review?.awaits && { requests: review.awaits }),
    ...(incomplete?.waiting && { waiting: incomplete.waiting }),
    ...((cause === undefined || incomplete?.waiting) &&
      omitUndefined({ read: deriveReader(result), passed, paths: review?.paths, otherFiles: review?.otherFiles })),
  };
}

function addEnd({ eventId, slot }: { eventId: EventId; slot: SlotId }, end: ReviewEnd, rows: RowReader): TableOp[] {
  const row = rows.get('review_ends', eventId) ?? { at: 0, ends: {} };
  const known = row.ends[slot];
  const kept = known !== undefined && compareEnds(known, end) >= 0 ? known : end;
  const ends = Object.entries<ReviewEnd>({ ...row.ends, [slot]: kept }).sort(([a], [b]) => compareText(a, b));
  const at = Math.max(row.at, end.at);
  const { decision } = row;
  return [put('review_ends', eventId, { at, ends: Object.fromEntries(ends), ...(decision && { decision }) })];
}

function compareEnds(a: ReviewEnd, b: ReviewEnd): number {
  const isCancelled = ({ by }: ReviewEnd) => Number(by !== undefined);
  const order = RANKS[a.outcome] - RANKS[b.outcome] || isCancelled(a) - isCancelled(b) || a.at - b.at;
  // A rebuild projects a record onto the row that an older version kept, which has fewer fields.
  return order || Object.keys(a).length - Object.keys(b).length || compareText(JSON.stringify(a), JSON.stringify(b));
}

function projectDecision({ record }: EntryOf<'distribution'>, rows: RowReader): readonly TableOp[] {
  const { review, eventId, revision, slots, waiting, at } = record;
  const isForSpecialist = [...slots, ...waiting].some(({ team }) => team?.requested !== undefined);
  if (!review?.generals.length && !isForSpecialist) return [];
  const row = rows.get('review_ends', eventId) ?? { at: 0, ends: {} };
  const absent = [
    ...waiting.filter(({ reason }) => reason === NOBODY_OFFERS),
    // The owner has stopped waiting for these. A partner's review is required, because a route names the partner.
    ...slots.filter(({ candidates, absentOrgs }) => candidates.length === 0 && absentOrgs === undefined),
  ].map(({ general }) => general);
  const isPlaced = (name: string) => slots.some(({ general, candidates }) => general === name && candidates.length > 0);
  const next = { revision, absent: [...new Set(absent)].filter((name) => !isPlaced(name)).sort(compareText) };
  const known = row.decision ?? next;
  const order = known.revision - next.revision || compareText(next.absent.join(), known.absent.join());
  return [
    put('review_ends', eventId, { at: Math.max(row.at, at), ends: row.ends, decision: order > 0 ? known : next }),
  ];
}
