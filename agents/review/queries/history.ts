import { type EffectKey, type EffectRef, effectKey } from '#protocols/effects/effects.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { buildSlotId, type EventId } from '#protocols/ids.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { parseReviewRetry } from '#roles/policy/review.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getSessionOrders } from '#roles/replica/queries/session-orders.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { type EventHistory, findLastFailure, type Task } from '#roles/replica/tables/event-history.ts';
import { countEventRecords, listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { titleOf } from '../../context/prompts/prompt.ts';
import { RESULT_EFFECT } from '../../runtime/outputs/repeated-findings.ts';
import type { Review } from '../remarks/remarks.ts';

/** Slot for what is published on a pull request for all generals. Recorded with the most recently reviewed event. */
export const SUMMARY_SLOT = buildSlotId('pull-request-summary');

/** A recorded effect on the pull request. */
export interface RecordedEffect {
  readonly kind: string;
  readonly key: EffectKey;
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly ref: EffectRef;
  readonly says: string;
}

export interface RecordedReview {
  readonly review: Review;
  /** Wall clock. */
  readonly at: number;
}

/** What one event adds to a pull request. */
export interface EventReviewHistory {
  readonly reviews: readonly RecordedReview[];
  readonly written: readonly RecordedEffect[];
  /** Its history, while it is not settled. */
  readonly open?: EventHistory;
}

const EMPTY_HISTORY: EventReviewHistory = { reviews: [], written: [] };
/** Cache limit, in units of one event without a review (about 200 bytes). */
const MAX_CACHE_WEIGHT = 100_000;
const WEIGHTS = { review: 10, openEvent: 50 } as const;

/** Cached events of one node, with their record count: a new record invalidates an entry. */
interface HistoryCache {
  readonly events: Map<EventId, { readonly records: number; readonly about: EventReviewHistory }>;
  weight: number;
}

const CACHES = new WeakMap<Tables, HistoryCache>();

/**
 * Cached, because every review reads all earlier events of its pull request. An event is read from the log again only
 * when it has changed.
 */
export async function loadReviewHistory(eventId: EventId, parts: EventHistoryParts): Promise<EventReviewHistory> {
  const { tables } = parts;
  const records = countEventRecords(eventId, tables);
  const cached = CACHES.get(tables)?.events.get(eventId);
  if (cached?.records === records) return cached.about;
  if (getEventRow(eventId, tables) === undefined) return EMPTY_HISTORY;
  const about = await readFromLog(eventId, parts);
  updateCache(tables, eventId, records, about);
  return about;
}

async function readFromLog(eventId: EventId, parts: EventHistoryParts): Promise<EventReviewHistory> {
  const isSettled = getRow(parts.tables, 'settled', eventId) !== undefined;
  // Most events of a pull request have no results, so their records need not be read.
  if (isSettled && listRecordPositions(eventId, parts.tables, { types: ['done', 'dead'] }).length === 0)
    return EMPTY_HISTORY;
  const history = await loadEventHistory(eventId, parts);
  const reviews = extractReviews(history).map((each) => ({
    ...each,
    review: markCancelled(markCheck(each.review, history), parts.tables),
  }));
  const written = reviews.length === 0 ? [] : await loadRecordedEffects(eventId, parts);
  return { reviews, written, ...(history.settled === undefined && { open: history }) };
}

function markCancelled(review: Review, tables: Tables): Review {
  const orders = review.isDead ? getSessionOrders(review, tables) : undefined;
  if (orders?.state !== 'cancelled') return review;
  return { ...review, incomplete: { state: 'not-done', cause: 'cancelled' }, cancelledBy: orders.by };
}

function markCheck(review: Review, { tasks }: EventHistory): Review {
  const resultKey = effectKey(review.eventId, review.slot, RESULT_EFFECT);
  const hasCheck = tasks.some(({ effects }) =>
    effects.some(({ kind, key }) => kind === 'check-run' && key === resultKey),
  );
  return hasCheck ? { ...review, hasCheck } : review;
}

function updateCache(tables: Tables, eventId: EventId, records: number, about: EventReviewHistory): void {
  const before = CACHES.get(tables);
  const cache: HistoryCache =
    before !== undefined && before.weight < MAX_CACHE_WEIGHT ? before : { events: new Map(), weight: 0 };
  cache.weight += computeWeight(about) - computeWeight(cache.events.get(eventId)?.about);
  cache.events.set(eventId, { records, about });
  CACHES.set(tables, cache);
}

function computeWeight(about: EventReviewHistory | undefined): number {
  return about === undefined ? 0 : 1 + WEIGHTS.review * about.reviews.length + (about.open ? WEIGHTS.openEvent : 0);
}

function extractReviews(history: EventHistory): RecordedReview[] {
  const { eventId, tasks } = history;
  const done = tasks.flatMap(({ slot, done }): RecordedReview[] => {
    if (done?.result.review === undefined || done.result.review.ofChecks) return [];
    const { general, engine, model, review: note, degraded, passed, joined, read, caveats } = done.result;
    const answer = { ...done.result.answer, ...(note.settled && { settled: note.settled }) };
    const incomplete = done.result.incomplete ?? (note.unread === undefined ? undefined : PARTLY_READ);
    const review = { eventId, slot, general, engine, model, answer, note, incomplete, degraded, read, caveats };
    const { skipped, endpoint, lentBy } = done.result;
    return [
      { at: done.at, review: { ...review, passed, joined, skipped, endpoint, ...(lentBy && { isByPartner: true }) } },
    ];
  });
  return [...done, ...filterReviewTasks(history).flatMap((task) => toDeadReview(task, history))];
}

/** compat: 0.1.0 records no details of an incomplete review. */
const PARTLY_READ: Incomplete = { state: 'partial', cause: 'size' };

/** Returns the tasks of an event that must review a pull request. Nothing waits for a partner's second opinion. */
export function filterReviewTasks({ event, distribution, tasks }: EventHistory): readonly Task[] {
  const isRetry = event !== undefined && parseReviewRetry(event) !== undefined;
  const required = tasks.filter(({ plan }) => plan.isSecondOpinion !== true);
  return required.filter(({ general }) => isRetry || distribution?.review?.generals.includes(general));
}

/** A general that no node offers is not reported as missing: many meshes run only some reviewers. */
function toDeadReview(task: Task, { eventId, event, distribution }: EventHistory): RecordedReview[] {
  const { slot, general, state, dead, effects, plan } = task;
  const head = (event && parseReviewRetry(event)?.head) ?? distribution?.review?.head;
  if (state !== 'dead' || dead === undefined || head === undefined || plan.candidates.length === 0) return [];
  const review: Review = {
    eventId,
    slot,
    general,
    engine: 'offline-rules',
    answer: { summary: dead.reason, findings: [], recommendations: [], confidence: 0 },
    note: { title: titleOf(general), head, least: 'low', onLines: false },
    incomplete: { state: 'not-done', cause: findLastFailure(task)?.away === 'model' ? 'model' : 'failures' },
    isDead: true,
    hasCheck: effects.some(({ kind }) => kind === 'check-run'),
  };
  return [{ at: dead.at, review }];
}

async function loadRecordedEffects(eventId: EventId, { tables }: EventHistoryParts): Promise<RecordedEffect[]> {
  const rows = await rangeRows(tables, 'effects', { prefix: tableKey(eventId, SUMMARY_SLOT, '') });
  return rows.flatMap(([, { kind, key, done }]) =>
    done === undefined ? [] : [{ kind, key, at: done.at, ref: done.ref, says: done.says ?? '' }],
  );
}

export async function loadFirstEvent(ids: readonly EventId[], parts: EventHistoryParts, fits = (_: MeshEvent) => true) {
  for (const id of ids) {
    const { event } = await loadEventHistory(id, parts);
    if (event !== undefined && fits(event)) return event;
  }
  return undefined;
}
