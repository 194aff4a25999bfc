import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { findGeneralKind, hasTrait } from '#protocols/generals.ts';
import { type EventId, generalOfSlot, type SlotId } from '#protocols/ids.ts';
import { isBorrowedName } from '#protocols/orgs/lent-work.ts';
import type { OpenRequest } from '#protocols/work/review-team.ts';
import { hasSkippedFiles } from '#protocols/work/review-team.ts';
import { listNamedSpecialists, parseReviewCommand, parseReviewRetry, type ReviewedHead } from '#roles/policy/review.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow, loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { countEventRecords } from '#roles/replica/tables/record-positions.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { pullCommitKey } from '../tables/pulls.ts';
import type { ReviewEnd } from '../tables/review-ends.ts';
import { deriveRetryId } from './review-retry.ts';

/** An event whose tasks have reviewed a head, or should. */
export interface ReviewEvent {
  readonly eventId: EventId;
  /** Wall clock. */
  readonly at: number;
  /** Generals that it asked to review this head. Empty if one of its tasks merely found this head when it began. */
  readonly generals: readonly string[];
  /** The subset of `generals` that no known node offers. */
  readonly absent: readonly string[];
  readonly ends: readonly TaskEnd[];
  /** Undefined if `ends` is sufficient, or the records have expired. */
  readonly history?: EventHistory;
}

export type TaskEnd = ReviewEnd & { readonly eventId: EventId; readonly slot: SlotId; readonly general: string };

export type TimedRequest = OpenRequest & { readonly at: number };

export interface HeadEvents {
  readonly events: readonly ReviewEvent[];
  readonly commit: Row<'pull_commits'> | undefined;
  /** The code reviewer's requests that their specialists have not met. */
  readonly requests: readonly TimedRequest[];
  /** By general, the latest applied set that gave it instructions for any head of the pull request. */
  readonly instructedBy?: ReadonlyMap<string, SetStamp>;
}

/** Returns what the tables and logs say about the reviews of one head. */
export async function loadHeadEvents(
  subject: string,
  wanted: ReviewedHead,
  parts: EventHistoryParts,
): Promise<HeadEvents> {
  const { tables } = parts;
  const commit = getRow(tables, 'pull_commits', pullCommitKey(subject, wanted));
  const requests: Readonly<Record<string, Row<'reviews'>[EventId]>> = getRow(tables, 'reviews', subject) ?? {};
  /** With the generals that each is known to ask about this head. */
  const candidates = new Map<string, readonly string[] | undefined>();
  for (const id of await loadDecidedEventIds(subject, tables)) candidates.set(id, undefined);
  for (const id of Object.keys(commit?.requests ?? {})) candidates.set(id, undefined);
  for (const [id, { base, head, generals }] of Object.entries(requests)) {
    candidates.set(id, base === wanted.base && head === wanted.head ? generals : []);
  }
  const events: ReviewEvent[] = [];
  const seen = new Set<string>();
  const visit = async (eventId: EventId, asked: readonly string[] | undefined): Promise<void> => {
    seen.add(eventId);
    const at = commit?.requests[eventId] ?? requests[eventId]?.at;
    const event = await loadReviewEvent(
      { eventId, asked, at, isRequest: eventId in (commit?.requests ?? {}) },
      wanted,
      parts,
    );
    if (event !== undefined) events.push(event);
    // After their records have expired, retries can only be found by their derived ids.
    for (const end of listEnds(eventId, tables)) {
      const retryId = deriveRetryId(end);
      if (seen.has(retryId) || !isKnown(retryId, tables)) continue;
      // After an unpublished answer, the retry asks the general of this org.
      const retried =
        (isUnpublished(end) && event?.generals.find((name) => isTaskOf(end.general, name))) || end.general;
      await visit(retryId, event?.ends.some(({ slot }) => slot === end.slot) ? [retried] : undefined);
    }
  };
  // Oldest first, so that a retry is reached from its task.
  for (const [id, asked] of [...candidates].reverse()) if (!seen.has(id)) await visit(id as EventId, asked);
  const ends = [...seen].flatMap((id) => listEnds(id as EventId, tables));
  const instructed = ends
    .flatMap(({ general, definitions }) => (definitions ? [[general, definitions] as const] : []))
    .sort(([, a], [, b]) => a.version - b.version);
  return { events, commit, requests: listOpenRequests(ends, wanted), instructedBy: new Map(instructed) };
}

function listOpenRequests(ends: readonly TaskEnd[], { base, head }: ReviewedHead): TimedRequest[] {
  const reads = ends.filter((end) => end.outcome === 'complete' && !hasSkippedFiles(end));
  const isMet = ({ general, heads }: OpenRequest) =>
    reads.some((end) => isTaskOf(end.general, general) && heads.includes(end.head ?? ''));
  return ends
    .filter((end) => end.head === head && (end.base ?? base) === base)
    .flatMap(({ at, requests = [] }) => requests.filter((each) => !isMet(each)).map((each) => ({ ...each, at })));
}

/** Returns the reviewers that a person has requested, by name or with `full`, and that still wait for a node. */
export function listQueuedRequests(events: readonly ReviewEvent[]): string[] {
  const queued = events.flatMap(({ generals, history }) => {
    if (history?.event === undefined || history.settled !== undefined) return [];
    const command = parseReviewCommand(history.event);
    const named = command?.name === 'review' && command.isFull ? generals : listNamedSpecialists(history.event);
    return named.filter(
      (name) =>
        history.distribution?.waiting.some(({ general }) => general === name) &&
        !history.tasks.some(({ general }) => isTaskOf(general, name)),
    );
  });
  return [...new Set(queued)];
}

interface Candidate {
  readonly eventId: EventId;
  /** Undefined if the tables do not record it. */
  readonly asked: readonly string[] | undefined;
  readonly at: number | undefined;
  /** Whether the event itself asks for a review of this head. */
  readonly isRequest: boolean;
}

async function loadReviewEvent(
  candidate: Candidate,
  wanted: ReviewedHead,
  parts: EventHistoryParts,
): Promise<ReviewEvent | undefined> {
  const { eventId, asked, isRequest } = candidate;
  const { tables } = parts;
  const all = listEnds(eventId, tables);
  const history = needsHistory(candidate, all, tables) ? await loadEventHistory(eventId, parts) : undefined;
  const generals = asked ?? (history === undefined ? [] : listAskedReviewers(history, candidate, wanted));
  const isAsked = (name: string) => generals.some((general) => isTaskOf(name, general));
  const ends = all.filter(({ head, base = wanted.base, general }) =>
    head === undefined ? isAsked(general) : isAsked(general) || (head === wanted.head && base === wanted.base),
  );
  if (generals.length + ends.length === 0 && !isRequest) return undefined;
  const row = getRow(tables, 'review_ends', eventId);
  const at = candidate.at ?? getRow(tables, 'ids', eventId)?.at ?? row?.at ?? 0;
  return { eventId, at, generals, absent: row?.decision?.absent ?? [], ends, history };
}

function needsHistory({ eventId, asked, isRequest }: Candidate, ends: readonly TaskEnd[], tables: Tables): boolean {
  if (asked?.length === 0 || countEventRecords(eventId, tables) === 0) return false;
  if (getRow(tables, 'settled', eventId) === undefined) return true;
  // The end of an event may arrive here before a result does.
  if (asked !== undefined) return asked.some((name) => !ends.some(({ general }) => isTaskOf(general, name)));
  return isRequest || (ends.length > 0 && getEventRow(eventId, tables) !== undefined);
}

/**
 * Returns the reviewers of a request that no decision names: a retry, a replay, or a command on a pull request that no
 * event has described. compat: 0.1.0 names no review in any decision.
 */
function listAskedReviewers(history: EventHistory, { isRequest }: Candidate, wanted: ReviewedHead): string[] {
  const { event, distribution, tasks } = history;
  if (event === undefined || distribution === undefined || distribution.review !== undefined) return [];
  const retry = parseReviewRetry(event);
  const isReplay = event.causationid !== undefined && event.data.pullRequest?.head.sha === wanted.head;
  const isCommand = parseReviewCommand(event)?.name === 'review';
  if (retry === undefined ? !isRequest && !isReplay && !isCommand : retry.head !== wanted.head) return [];
  const names = [...tasks.filter(({ plan }) => !plan.isSecondOpinion), ...(retry ? distribution.waiting : [])];
  const reviewers = names.map(({ general }) => general).filter((name) => retry !== undefined || mayReview(name));
  // A command is about the head that its tasks found.
  const heads = tasks.flatMap(({ done }) => done?.result.review?.head ?? []);
  // This skip names no head, and another head may change other files.
  const foundNoFiles = tasks.some(({ done }) => done?.result.leftOut === 'reviews.paths');
  const isOfOtherHead = heads.length > 0 ? !heads.includes(wanted.head) : foundNoFiles && retry === undefined;
  return isCommand && isOfOtherHead ? [] : [...new Set(reviewers)];
}

/** Whether a review by this general counts although no route asked for it as a reviewer. */
export function mayReview(general: string): boolean {
  return findGeneralKind(general) === undefined ? !isBorrowedName(general) : hasTrait(general, 'reviews-commits');
}

/** A partner's general may stand in for one of this org. */
export function isTaskOf(taskGeneral: string, general: string): boolean {
  return taskGeneral === general || taskGeneral.startsWith(`${general}-at-`);
}

/** Whether a task ended with a partner's answer that the pull request does not show. That is never a review. */
export function isUnpublished({ general, outcome, head }: TaskEnd): boolean {
  return isBorrowedName(general) && head === undefined && (outcome === 'complete' || outcome === 'incomplete');
}

export function listEnds(eventId: EventId, tables: Tables): TaskEnd[] {
  return Object.entries<ReviewEnd>(getRow(tables, 'review_ends', eventId)?.ends ?? {}).map(([key, end]) => {
    const slot = key as SlotId;
    return { ...end, eventId, slot, general: generalOfSlot(slot) };
  });
}

function isKnown(eventId: EventId, tables: Tables): boolean {
  return tables.get('ids', eventId) !== undefined || tables.get('review_ends', eventId) !== undefined;
}
