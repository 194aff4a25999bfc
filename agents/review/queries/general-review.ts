import type { DefinedReviewer } from '#protocols/definitions/defined-review.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { isUnjudgedCause, MAX_REVIEW_RETRIES } from '#protocols/work/incomplete.ts';
import { type GeneralReview, PARTNER_CAUSES, REVIEW_CAUSES } from '#protocols/work/review-state.ts';
import { hasSkippedFiles } from '#protocols/work/review-team.ts';
import { serviceName } from '#roles/policy/failure.ts';
import { NOBODY_OFFERS, OUTDATED_REQUEST, type ReviewedHead } from '#roles/policy/review.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { awaitsPartnerApproval, findLender } from '#roles/replica/queries/borrowed-tasks.ts';
import { getSessionOrders } from '#roles/replica/queries/session-orders.ts';
import {
  type EventHistory,
  findLastFailure,
  findLastNode,
  isEnded,
  type Task,
} from '#roles/replica/tables/event-history.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { yieldsToRequest } from '../../repository/diff/review-scope.ts';
import type { Acceptances } from '../overrides/acceptances.ts';
import { deriveReader, type ReviewEnd } from '../tables/review-ends.ts';
import { deriveRetryId, type RetriedTask } from './review-retry.ts';
import { isTaskOf, isUnpublished, type ReviewEvent, type TaskEnd, type TimedRequest } from './review-tasks.ts';

/** A pull request as the forge shows it, or as its newest event did. */
export interface CurrentPull extends ReviewedHead {
  readonly isDraft: boolean;
  /** Wall-clock time at which it was last known to be open. */
  readonly at: number;
}

export interface GeneralProgress extends GeneralReview {
  /** Digests of the `reviews.paths` with which a task found no file to review. */
  readonly emptyPaths?: readonly string[];
  /** The decisive task result. */
  readonly end?: TaskEnd;
  /** Who read the change, if it is reviewed. */
  readonly read?: ReviewEnd['read'];
  /** Set if no record says who read the change. compat: 0.2.0 did not store that, and its results have expired. */
  readonly isAssumed?: true;
  /** Why the change has no files that are relevant to the general. */
  readonly passed?: string;
  /** The task that a retry repeats. */
  readonly retry?: RetriedTask;
  /** Set if no node offers it, or an operator has deactivated it. Many meshes run only some reviewers. */
  readonly isAbsent?: true;
  /** Set if a Markdown file defines it. */
  readonly defined?: DefinedReviewer;
  /** The latest applied set with whose instructions it reviewed the pull request. Evidence carries over to later heads. */
  readonly definitions?: SetStamp;
}

export interface ProgressContext {
  readonly pull: CurrentPull;
  readonly tables: Pick<Tables, 'get'>;
  /** Whether the wall clock is past a time. */
  readonly hasPassed: (time: number) => boolean;
  /** Whether a person has requested the review of this head. */
  readonly isRequested: boolean;
  readonly requests: readonly TimedRequest[];
  readonly acceptances: Acceptances;
  /** Whether fixed rules do not suffice. */
  readonly needsModel: boolean;
  /** If so, the nodes that have a model and a credential for the forge. */
  readonly equipped: readonly Row<'cards'>[];
  readonly isLongOffline?: (peer: PeerId) => boolean;
  readonly isServiceDown?: (peer: PeerId, general: string) => boolean;
  readonly isLenderDisconnected?: (peer: PeerId, general: string) => boolean;
}

/** Reconciliation requests a lost review within minutes, if it can. */
const LOST_GIVE_UP_MS = HOUR_MS;
/** How long after an event ends its results may still be replicating to this node. */
const REPLICATION_MS = 10 * MINUTE_MS;
/** A task finds a pull request closed a moment before it records that. */
const CLOSED_SLACK_MS = MINUTE_MS;

/** Returns the progress of one general's review of a head. */
export function deriveGeneralProgress(
  general: string,
  events: readonly ReviewEvent[],
  context: ProgressContext,
): GeneralProgress {
  const own = events.map((event) => narrowTo(general, event, context));
  const ends = own.flatMap((each) => each.ends).sort((a, b) => a.at - b.at);
  const reviews = ends.filter((end) => isReviewOf(end, context.pull));
  const facts = { general, attempts: reviews.length, canRetry: false };
  const asked = own.filter(({ isAsked }) => isAsked).sort((a, b) => b.at - a.at);
  const [working] = asked.flatMap((event) => describeWork(event, facts, context) ?? []);
  if (working !== undefined) return working;
  const end = pickDecisiveEnd(reviews);
  const request = context.requests.find((each) => each.general === general);
  if (end?.outcome === 'complete' && hasSkippedFiles(end) && request !== undefined)
    return describeRequest(request, end, own, facts, context);
  if (end !== undefined) return { ...describeEnd(end, ends, facts, context), emptyPaths: listEmptyPaths(ends) };
  const older = asked.find(({ unrecorded }) => unrecorded !== undefined);
  if (older !== undefined) {
    const reviewed = { ...facts, since: older.at, eventId: older.eventId };
    if (older.unrecorded?.read === 'rules' && context.needsModel) return { ...reviewed, ...ONLY_RULES };
    return { ...reviewed, state: 'reviewed', ...older.unrecorded };
  }
  const skip = ends.findLast((each) => each.outcome === 'skipped' && isStillValid(each, context.pull));
  if (skip !== undefined) return describeSkip(skip, facts, context);
  const since = Math.max(0, ...asked.map(({ at }) => at), ...ends.map(({ at }) => at));
  const latest = { ...facts, since, eventId: asked[0]?.eventId };
  if (asked.some(({ isAbsent }) => isAbsent)) {
    const isWaiting = asked.some(({ isWaiting }) => isWaiting);
    return { ...latest, state: isWaiting ? 'pending' : 'given-up', reason: 'no-node', isAbsent: true };
  }
  // The partner was to stand in: `publish` was removed since, or an older node routed the event.
  const opinion = asked.findLast((each) => each.opinion !== undefined)?.opinion;
  if (opinion !== undefined)
    return describeRequest({ general, reason: '', at: opinion.at }, opinion, own, facts, context);
  const isOverdue = context.hasPassed(Math.max(since, context.pull.at) + LOST_GIVE_UP_MS);
  return { ...latest, state: isOverdue ? 'given-up' : 'pending', reason: 'lost' };
}

function listEmptyPaths(ends: readonly TaskEnd[]): string[] {
  return ends.flatMap(({ outcome, cause, paths }) =>
    outcome === 'skipped' && cause === 'reviews.paths' && paths !== undefined ? [paths] : [],
  );
}

/** Returns the latest review, or a better one of the same event: several clusters may have reviewed the head. */
function pickDecisiveEnd(reviews: readonly TaskEnd[]): TaskEnd | undefined {
  const last = reviews.at(-1);
  const complete = reviews.filter(({ outcome }) => outcome === 'complete');
  const end = complete.find(({ eventId }) => eventId === last?.eventId) ?? last;
  const isWeak = end?.read === 'rules' || end?.read === 'nothing';
  return (isWeak ? complete.findLast(({ read }) => read === 'model') : undefined) ?? end;
}

const ONLY_RULES = { state: 'given-up', reason: 'incomplete', cause: REVIEW_CAUSES.rules } as const;

type CommonFacts = Pick<GeneralReview, 'general' | 'attempts' | 'canRetry'>;
type OwnEvent = ReturnType<typeof narrowTo>;

function narrowTo(
  general: string,
  { eventId, at, history, ...event }: ReviewEvent,
  { tables, acceptances }: ProgressContext,
) {
  const isOwn = (name: string) => name === general || (isTaskOf(name, general) && !event.generals.includes(name));
  const isAsked = event.generals.includes(general);
  const tasks = history?.tasks.filter((task) => isOwn(task.general)) ?? [];
  const waits = history?.settled ? [] : (history?.distribution?.waiting.filter((each) => isOwn(each.general)) ?? []);
  const isOff = ({ reason, cluster = '' }: (typeof waits)[number]) =>
    reason === NOBODY_OFFERS || getRow(tables, 'generals', tableKey(cluster, general))?.status === 'inactive';
  const isAbsent = event.absent.includes(general) || (tasks.length === 0 && waits.length > 0 && waits.every(isOff));
  const all = event.ends.filter((end) => isOwn(end.general) && !(isAbsent && end.outcome === 'dead'));
  const opinion = all.find((end) => end.general !== general && isUnpublished(end));
  const ends = all
    .filter((end) => end.general === general || !isUnpublished(end))
    .map((end) => withoutAcceptedFiles(end, acceptances));
  const unrecorded = isAsked && !isAbsent && all.length === 0 ? findUnrecordedResult(history, tasks) : undefined;
  const absentOrgs = [...new Set(waits.flatMap((each) => each.absentOrgs ?? []))];
  const isWaiting = waits.length > 0;
  return { eventId, at, history, isAsked, tasks, ends, opinion, isAbsent, isWaiting, absentOrgs, unrecorded };
}

function withoutAcceptedFiles(end: TaskEnd, acceptances: Acceptances): TaskEnd {
  if (end.waiting === undefined) return end;
  const waiting = end.waiting.filter(({ code }) => !acceptances.has(code));
  return { ...end, waiting, cause: waiting[0]?.cause, outcome: waiting.length === 0 ? 'complete' : 'incomplete' };
}

/**
 * compat: 0.1.0 records no review with its result, and nothing is known about events that expired before an upgrade.
 */
function findUnrecordedResult(
  history: EventHistory | undefined,
  tasks: readonly Task[],
): Pick<GeneralProgress, 'read' | 'isAssumed' | 'passed'> | undefined {
  if (history?.event === undefined && history?.distribution === undefined) return { read: 'model', isAssumed: true };
  const results = tasks.flatMap(({ done }) => done?.result ?? []);
  const result = results.find((each) => getAnswerer(each).decidesCheck) ?? results[0];
  return result && { read: deriveReader(result), passed: result.passed };
}

/** Returns the pending work of this event, or undefined if there is none. */
function describeWork(event: OwnEvent, facts: CommonFacts, context: ProgressContext): GeneralProgress | undefined {
  const { hasPassed, tables, isLongOffline, isServiceDown } = context;
  const { eventId, at, history, tasks, ends, isAbsent, isWaiting, absentOrgs } = event;
  if (history === undefined || isAbsent || isOver(history, hasPassed)) return undefined;
  const pending = { ...facts, state: 'pending', since: at, eventId } as const;
  if (history.event !== undefined && history.distribution === undefined) return { ...pending, reason: 'queued' };
  // When one cluster has reviewed the head, an unavailable one does not block the review.
  const isComplete = ends.some(({ outcome }) => outcome === 'complete');
  const task = tasks.find((each) => !isEnded(each) && (!isComplete || ['accepted', 'running'].includes(each.state)));
  if (task === undefined) {
    const unoffered = absentOrgs.length > 0 && { cause: PARTNER_CAUSES.unoffered, partner: absentOrgs.join(', ') };
    return isWaiting && tasks.length === 0 ? { ...pending, reason: 'no-node', ...unoffered } : undefined;
  }
  const working = { ...pending, slot: task.slot, attempts: facts.attempts + task.attempts.length };
  const { state, by } = getSessionOrders({ eventId, slot: task.slot }, tables);
  if (state === 'paused') return { ...working, reason: 'queued', cause: REVIEW_CAUSES.paused, by };
  const progress = describeTask(task, hasPassed);
  const awaited = progress.reason === 'queued' || progress.reason === 'running' ? listAwaitedNodes(task) : [];
  const isOffline = awaited.length > 0 && awaited.every((peer) => isLongOffline?.(peer));
  const isDown = awaited.length > 0 && awaited.every((peer) => isServiceDown?.(peer, task.general));
  if (isDown && !isOffline) return { ...working, ...describeOutage('endpoint') };
  if (isOffline) return { ...working, ...progress, cause: REVIEW_CAUSES.offline };
  return { ...working, ...progress, ...describePartnerWait(eventId, task, context) };
}

/** Returns why a task waits for its partner; undefined for a task of this org, and while the partner works on it. */
function describePartnerWait(
  eventId: EventId,
  task: Task,
  { tables, isLenderDisconnected }: ProgressContext,
): Pick<GeneralReview, 'reason' | 'cause' | 'service' | 'partner'> | undefined {
  const partner = findLender(task);
  if (partner === undefined) return undefined;
  const waitFor = (cause: string) => ({ reason: 'unavailable', service: 'org', cause, partner }) as const;
  const nodes = listAwaitedNodes(task);
  const failure = task.state === 'failed' ? findLastFailure(task) : undefined;
  const isDisconnected = nodes.length > 0 && nodes.every((peer) => isLenderDisconnected?.(peer, task.general));
  if (isDisconnected || failure?.code === 'org-unreachable') return waitFor(PARTNER_CAUSES.disconnected);
  if (failure?.code === 'org-busy') return waitFor(PARTNER_CAUSES.busy);
  return awaitsPartnerApproval(eventId, task, tables) ? waitFor(PARTNER_CAUSES.approval) : undefined;
}

/** Returns the node that has the task, or else those that may take it. */
function listAwaitedNodes(task: Task): PeerId[] {
  const holder = findLastNode(task);
  if (holder !== undefined) return [holder];
  const fit = task.plan.candidates.filter(({ missing, cluster }) => !missing && cluster === (task.cluster ?? cluster));
  return fit.map(({ peer }) => peer);
}

function isOver({ settled }: EventHistory, hasPassed: ProgressContext['hasPassed']): boolean {
  return settled !== undefined && hasPassed(settled.at + REPLICATION_MS);
}

function describeTask(
  task: Task,
  hasPassed: ProgressContext['hasPassed'],
): Pick<GeneralReview, 'reason' | 'cause' | 'service' | 'nextAttemptAt'> {
  const failure = task.state === 'failed' ? findLastFailure(task) : undefined;
  if (failure === undefined) return { reason: task.state === 'running' ? 'running' : 'queued' };
  const { away, notBefore = 0 } = failure;
  const next = !hasPassed(notBefore - 1) && { nextAttemptAt: notBefore };
  return { ...(away === undefined ? { reason: 'failed' } : describeOutage(away)), ...next };
}

function describeOutage(service: string): Pick<GeneralReview, 'reason' | 'cause' | 'service'> {
  return { reason: 'unavailable', cause: serviceName(service), service };
}

function describeSkip(skip: TaskEnd, facts: CommonFacts, { isRequested }: ProgressContext): GeneralProgress {
  const ended = { ...facts, ...locate(skip), end: skip };
  // The request relied on this task, which did not know of it yet.
  if (isRequested && yieldsToRequest(skip.cause))
    return { ...ended, state: 'pending', reason: 'lost', cause: REVIEW_CAUSES.requested };
  return { ...ended, state: 'skipped', reason: 'excluded', cause: skip.cause };
}

/** A specialist that skipped the change, and that the code reviewer requested, gets a retry of that task. */
function describeRequest(
  { general, reason, at }: Omit<TimedRequest, 'heads'>,
  skip: TaskEnd,
  events: readonly OwnEvent[],
  facts: CommonFacts,
  { tables, pull, hasPassed }: ProgressContext,
): GeneralProgress {
  const last = findLastRetry(
    skip,
    events.flatMap(({ ends }) => ends),
  );
  const since = Math.max(at, last.at);
  const pending = { ...facts, ...locate(last), since, state: 'pending' } as const;
  const next = deriveRetryId(last);
  if (events.some(({ eventId, isAbsent }) => eventId === next && isAbsent))
    return { ...pending, reason: 'no-node', isAbsent: true };
  const { eventId, slot } = last;
  const canRetry = tables.get('ids', eventId) !== undefined && !tables.get('ids', next);
  const retry = { eventId, slot, general, head: pull.head, request: { general, reason } };
  const unstarted = { ...pending, cause: REVIEW_CAUSES.specialist, canRetry, ...(canRetry && { retry }) };
  // After a retry that found the pull request closed or at another head, only news of it justifies the next.
  const isDue = canRetry && (last === skip || pull.at > last.at);
  const due = { ...unstarted, ...(isDue && { nextAttemptAt: since }) };
  const isOverdue = hasPassed(Math.max(since, pull.at) + LOST_GIVE_UP_MS);
  return isOverdue ? { ...due, state: 'given-up', reason: 'lost' } : { ...due, reason: 'queued' };
}

/** A retry that found the pull request closed, or at another head, is repeated in turn. */
function findLastRetry(task: TaskEnd, all: readonly TaskEnd[]): TaskEnd {
  const next = all.find(({ eventId }) => eventId === deriveRetryId(task));
  return next === undefined ? task : findLastRetry(next, all);
}

function describeEnd(
  end: TaskEnd,
  all: readonly TaskEnd[],
  facts: CommonFacts,
  { tables, pull, needsModel, equipped }: ProgressContext,
): GeneralProgress {
  const ended = { ...facts, ...locate(end), end };
  if (end.outcome === 'complete') {
    const { read = 'model', passed } = end;
    if (read !== 'rules' || !needsModel)
      return { ...ended, state: 'reviewed', read, passed, ...(end.read === undefined && { isAssumed: true }) };
    const nodes = equipped.filter(({ card }) => card.generals.some(({ name }) => name === facts.general));
    // A retry would end with fixed rules again.
    if (nodes.length === 0) return { ...ended, state: 'pending', reason: 'no-node', cause: REVIEW_CAUSES.unequipped };
    // Reviews from before such a node started use up no retry.
    const equippedAt = Math.min(...nodes.map(({ at }) => at));
    const attempts = all.filter((each) => isReviewOf(each, pull) && each.at >= equippedAt).length;
    const mayRepeat = attempts <= MAX_REVIEW_RETRIES && !tables.get('ids', deriveRetryId(end));
    return { ...ended, ...ONLY_RULES, ...(mayRepeat && { state: 'pending', reason: 'lost' }) };
  }
  const last = findLastRetry(end, all);
  const canRetry = tables.get('ids', last.eventId) !== undefined && !tables.get('ids', deriveRetryId(last));
  const retriable = { ...ended, canRetry, ...(canRetry && { retry: { ...last, head: pull.head } }) };
  if (end.by !== undefined) {
    const partner = end.general !== facts.general && {
      partner: end.general.slice(borrowedName(facts.general, '').length),
    };
    return { ...retriable, state: 'given-up', reason: 'dead', cause: REVIEW_CAUSES.cancelled, by: end.by, ...partner };
  }
  if (end.outcome === 'dead')
    return {
      ...retriable,
      state: 'given-up',
      reason: 'dead',
      ...(end.partner && { cause: end.cause, partner: end.partner }),
    };
  const { cause, retryAt: nextAttemptAt } = end;
  // Nothing has failed, and a retry would have the same result.
  if (isUnjudgedCause(cause)) return { ...ended, state: 'pending', reason: 'incomplete', cause };
  if (nextAttemptAt !== undefined && canRetry)
    return { ...retriable, state: 'pending', reason: 'retry', cause, nextAttemptAt };
  // Nothing has failed if the review only needs a maintainer's request.
  return { ...retriable, state: cause === 'allowance' ? 'pending' : 'given-up', reason: 'incomplete', cause };
}

function isReviewOf(end: TaskEnd, pull: ReviewedHead): boolean {
  const { outcome, head = pull.head, base = pull.base } = end;
  return outcome !== 'skipped' && outcome !== 'superseded' && head === pull.head && base === pull.base;
}

/** A draft that was skipped is to be reviewed once it is ready, and a closed pull request once it is reopened. */
function isStillValid({ cause, at }: TaskEnd, pull: CurrentPull): boolean {
  if (cause === 'closed') return pull.at < at - CLOSED_SLACK_MS;
  return cause === 'reviews.drafts' ? pull.isDraft : cause !== OUTDATED_REQUEST;
}

function locate({ eventId, slot, at }: TaskEnd): Pick<GeneralReview, 'eventId' | 'slot' | 'since'> {
  return { eventId, slot, since: at };
}
