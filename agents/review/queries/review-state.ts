import { omitUndefined } from '#lib/omit-undefined.ts';
import { compareText, type PeerId } from '#protocols/ids.ts';
import {
  awaitsInspection,
  GeneralReviewSchema,
  REVIEW_CAUSES,
  type ReviewProgress,
  type ReviewState,
} from '#protocols/work/review-state.ts';
import { hasSkippedFiles } from '#protocols/work/review-team.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { hasRecordedModel, listEquippedNodes } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { type Observe, Remembered } from '#roles/replica/queries/remembered.ts';
import { getKeptCopies } from '#roles/replica/tables/kept.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { getAcceptances } from '../overrides/acceptances.ts';
import { getReviewablePull } from '../overrides/merged.ts';
import { findDefinedReviewer, isWithdrawn, omitAbsent } from './defined-reviewers.ts';
import {
  type CurrentPull,
  deriveGeneralProgress,
  type GeneralProgress,
  type ProgressContext,
} from './general-review.ts';
import { type HeadEvents, listQueuedRequests, loadHeadEvents, mayReview } from './review-tasks.ts';

export interface ReviewStateParts extends EventHistoryParts {
  readonly runtime: Pick<Runtime, 'wall'>;
  /** Wall-clock time from which the mesh still had all records when this node first started. */
  readonly knownSince?: number;
  /** See `withOfflineNodes`. Absent: the state does not say that a node is offline. */
  readonly isLongOffline?: (peer: PeerId) => boolean;
  readonly isServiceDown?: (peer: PeerId, general: string) => boolean;
  readonly isLenderDisconnected?: (peer: PeerId, general: string) => boolean;
}

/** The state of a head, with what it is derived from. */
export interface HeadReview extends HeadEvents {
  readonly state: ReviewState;
  readonly generals: readonly GeneralProgress[];
  /** Requested specialists that no node offers. The review does not wait for them. */
  readonly unavailable: readonly string[];
  /** Reviewers that a person has requested, and that have no task until a node offers them. */
  readonly queued?: readonly string[];
  /** Markdown reviewers that did not finish, and that the routes no longer choose. */
  readonly withdrawn?: readonly string[];
}

/** Open pull requests that one list reads. */
const MAX_LISTED_PULLS = 5_000;

/** Least advanced state first. */
const STATE_ORDER: readonly ReviewProgress['state'][] = ['pending', 'given-up', 'skipped', 'reviewed'];
const REASON_ORDER: readonly ReviewProgress['reason'][] = [
  'no-node',
  'retry',
  'unavailable',
  'failed',
  'lost',
  'running',
];

const STATES = new Remembered<ReviewState | undefined, ReviewStateParts>(4 * MAX_LISTED_PULLS);

/** Returns the state of a pull request (W12); undefined if it gets no reviews, or this node does not know it. */
export function loadReviewState(subject: string, parts: ReviewStateParts): Promise<ReviewState | undefined> {
  const { knownSince = 0 } = parts;
  return STATES.get(`${knownSince} ${subject}`, parts, async (tables, observe) => {
    const row = getReviewablePull(subject, tables);
    const review = row && (await loadHeadReview(subject, row, { ...parts, tables }, observe));
    return review && !isPartlyKnown(review, { knownSince, tables }) ? review.state : undefined;
  });
}

/** Returns the states of all open pull requests, by subject. `cut`: there are more. */
export async function listReviewStates(
  parts: ReviewStateParts,
): Promise<{ readonly items: readonly ReviewState[]; readonly cut: boolean }> {
  const rows = await parts.tables.range('open_pulls', { limit: MAX_LISTED_PULLS + 1 });
  const items: ReviewState[] = [];
  for (const [subject] of rows.slice(0, MAX_LISTED_PULLS)) {
    const state = await loadReviewState(subject, parts);
    if (state !== undefined) items.push(state);
  }
  return { items, cut: rows.length > MAX_LISTED_PULLS };
}

export async function loadHeadReview(
  subject: string,
  pull: CurrentPull,
  parts: ReviewStateParts,
  observe: Observe<ReviewStateParts> = (read) => read(parts),
): Promise<HeadReview> {
  const { tables } = parts;
  const known = await loadHeadEvents(subject, pull, parts);
  const { events, commit, requests } = known;
  const asked = events.flatMap((event) => event.generals).filter(mayReview);
  const skipped = events.flatMap(({ ends }) => ends.flatMap((end) => (hasSkippedFiles(end) ? end.general : [])));
  const requested = [...new Set(requests.map(({ general }) => general))];
  const names = new Set([...(commit?.generals ?? []), ...asked, ...requested.filter((name) => skipped.includes(name))]);
  const context = {
    pull,
    tables,
    isRequested: commit?.isRequested === true,
    requests,
    acceptances: getAcceptances(subject, tables),
    ...observeSurroundings(observe),
  };
  const derive = (model: Pick<ProgressContext, 'needsModel' | 'equipped'>) =>
    [...names].sort(compareText).map((name) => ({
      ...deriveGeneralProgress(name, events, { ...context, ...model }),
      ...omitUndefined({ defined: findDefinedReviewer(name, commit), definitions: known.instructedBy?.get(name) }),
    }));
  const lenient = derive({ needsModel: false, equipped: [] });
  const needsModel = lenient.some(({ read }) => read === 'rules') && (await hasRecordedModel(tables));
  const all = needsModel ? derive({ needsModel, equipped: await listEquippedNodes(subject, tables) }) : lenient;
  const withdrawn = all.filter((each) => isWithdrawn(each, commit)).map(({ general }) => general);
  const generals = omitAbsent(all.filter(({ general }) => !withdrawn.includes(general)));
  const state = {
    subject,
    base: pull.base,
    head: pull.head,
    ...combine(generals, known, pull),
    ...omitUndefined({ waiting: listWaitingFiles(generals) }),
    // The schema drops the evidence, which is not part of the API.
    generals: generals.map((each) => GeneralReviewSchema.parse(each)),
  };
  const unavailable = requested.filter((name) => !generals.some(({ general }) => general === name));
  return { ...known, state, generals, unavailable, queued: listQueuedRequests(events), withdrawn };
}

/** Returns undefined unless accepting these files completes every review that waits for a maintainer. */
function listWaitingFiles(generals: readonly GeneralProgress[]): ReviewState['waiting'] {
  const lists = generals.filter(awaitsInspection).map(({ end }) => end?.waiting);
  if (lists.length === 0 || lists.includes(undefined)) return undefined;
  return [...new Map(lists.flatMap((list = []) => list.map((file) => [file.code, file] as const))).values()];
}

/** A function of its own, because a remembered result holds on to the scope of these closures. */
function observeSurroundings(
  observe: Observe<ReviewStateParts>,
): Pick<ProgressContext, 'hasPassed' | 'isLongOffline' | 'isServiceDown' | 'isLenderDisconnected'> {
  return {
    hasPassed: (time) => observe(({ runtime }) => runtime.wall() > time),
    isLongOffline: (peer) => observe((parts) => parts.isLongOffline?.(peer) === true),
    isServiceDown: (peer, general) => observe((parts) => parts.isServiceDown?.(peer, general) === true),
    isLenderDisconnected: (peer, general) => observe((parts) => parts.isLenderDisconnected?.(peer, general) === true),
  };
}

function combine(generals: readonly GeneralProgress[], known: HeadEvents, pull: CurrentPull): ReviewProgress {
  const rank = ({ reason, cause }: GeneralProgress) =>
    // Just before `running`.
    cause === REVIEW_CAUSES.offline
      ? REASON_ORDER.indexOf('running') - 0.5
      : (REASON_ORDER.indexOf(reason) + 1 || REASON_ORDER.length + 1) - 1;
  // A maintainer is asked to override only when no other reviewer is at work or has failed.
  const stage = (each: GeneralProgress) =>
    awaitsInspection(each) ? STATE_ORDER.indexOf('given-up') + 0.5 : STATE_ORDER.indexOf(each.state);
  const [last] = generals.toSorted((a, b) => stage(a) - stage(b) || rank(a) - rank(b) || b.since - a.since);
  const undecided = known.events.find(({ history }) => history?.event !== undefined && !history.distribution);
  // A request for a head that all reviewers have finished is answered from their results.
  const isNew = last === undefined || last.state === 'skipped' || last.reason === 'lost';
  if (undecided !== undefined && (isNew || !known.commit?.isForAll))
    return { state: 'pending', reason: 'queued', since: undecided.at, canRetry: false };
  if (last === undefined) {
    // A submitted review or a reply has routes of its own, which say nothing about those of the pull request.
    const reason = known.commit?.generals !== undefined && known.commit.isForAll ? 'no-route' : 'not-requested';
    return { state: 'skipped', reason, since: known.commit?.at ?? pull.at, canRetry: false };
  }
  const { state, reason, cause, service, partner, by, since, nextAttemptAt } = last;
  return {
    state,
    reason,
    cause,
    ...omitUndefined({ service, partner, by }),
    since,
    nextAttemptAt,
    canRetry: generals.some(({ canRetry }) => canRetry),
  };
}

/**
 * Whether this node may have only the remains of a review. Logs expire at different times, so a node that joins just
 * then gets a request without its results. A review that is carried above the floors is complete (L10).
 */
export function isPartlyKnown(
  { commit, generals, events }: HeadReview,
  { knownSince = 0, tables }: Pick<ReviewStateParts, 'knownSince' | 'tables'>,
): boolean {
  if (commit === undefined || commit.at >= knownSince) return false;
  const hasAllEnds = commit.generals !== undefined && generals.every(({ end }) => end !== undefined);
  const isCarried = events.some(({ eventId }) =>
    listRecordPositions(eventId, tables).some((position) => getKeptCopies(position, tables).length > 0),
  );
  return !hasAllEnds || (!isCarried && generals.every(({ since }) => since < knownSince));
}
