import type { Kind, MeshEvent } from '#protocols/events/event.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import type { Result } from '#protocols/work/result.ts';
import type { ApproverOptions } from './approvers.ts';
import { type CommandOf, canUseCommand, listEventCommands } from './commands.ts';
import { isNewBase, isNewHead, isPullRequestResumed } from './forges/forges.ts';

/** What a review covers: a general reviews it once, whatever requested the review. */
export interface ReviewedHead {
  /** The base branch. */
  readonly base: string;
  /** Sha of the newest commit. */
  readonly head: string;
}

/** The recorded reason for which a general waits if no known node offers it, not even one that is down. */
export const NOBODY_OFFERS = 'nobody offers it';
/** `leftOut` of a task that found the pull request at another head, and so did not review the one it was for. */
export const OUTDATED_REQUEST = 'outdated';

/** Kinds of events whose own routes name reviewers. */
const REVIEW_REQUEST_KINDS: ReadonlySet<Kind> = new Set(['pr_created', 'review_started', 'review_submitted']);

/**
 * Returns the head that an event requests a review of. Undefined for every other event, and for an explicitly requested
 * one: a replay, or a caller that chose the generals.
 */
export function getHeadToReview(
  event: Pick<MeshEvent, 'kind' | 'type' | 'causationid' | 'data'>,
): ReviewedHead | undefined {
  const { pullRequest, asked } = event.data;
  if (event.causationid !== undefined || asked !== undefined) return undefined;
  if (pullRequest?.state !== 'open' || pullRequest.head.sha === '') return undefined;
  if (!REVIEW_REQUEST_KINDS.has(event.kind) && !hasReviewableChange(event)) return undefined;
  return { base: pullRequest.base.ref, head: pullRequest.head.sha };
}

/**
 * Whether the event asks for a review of a merged or closed pull request, or is a review of one. A replay reviews it
 * anyway. A poll may find a new pull request only after it was closed.
 */
export function isReviewOfClosedPull({
  kind,
  causationid,
  data,
}: Pick<MeshEvent, 'kind' | 'causationid' | 'data'>): boolean {
  const isAbandoned = kind === 'pr_created' && data.pullRequest?.merged === false;
  const isWanted = kind === 'review_started' || kind === 'review_submitted' || isAbandoned;
  return isWanted && causationid === undefined && data.asked === undefined && data.pullRequest?.state === 'closed';
}

/** GitHub wraps each reply in a thread, and each single comment on a line, in a review without verdict or text. */
export function isReply({ kind, causationid, data }: Pick<MeshEvent, 'kind' | 'causationid' | 'data'>): boolean {
  const { review, asked } = data;
  if (kind !== 'review_submitted' || causationid !== undefined || asked !== undefined) return false;
  return review?.state === 'commented' && review.body.trim() === '';
}

/**
 * Whether a result is a review of that head: a review that started late saw a newer one, or another base.
 * compat: 0.1.0 does not report the head.
 */
export function coversHead(
  { head, base }: Partial<ReviewedHead>,
  { leftOut, review }: Pick<Result, 'leftOut' | 'review'>,
): boolean {
  const hasBase = base === undefined || (review?.base?.ref ?? base) === base;
  return leftOut === undefined && (review === undefined || (review.head === head && hasBase));
}

/** Whether the event goes to the reviewers of newly opened pull requests. */
export function hasReviewableChange(event: Pick<MeshEvent, 'type' | 'data'>): boolean {
  if (event.data.pullRequest?.state !== 'open') return false;
  return isNewHead(event) || isPullRequestResumed(event) || isNewBase(event);
}

export type ReviewCommand = CommandOf<'review' | 'why'>;

/**
 * Returns the review command of a comment on a pull request: a review of what is new or of the whole change (`isFull`),
 * or why there is none. `canRequestReview()` decides whether its author is authorised; a general that gets such an
 * event need not check again.
 */
export function parseReviewCommand(event: Pick<MeshEvent, 'kind' | 'data'>): ReviewCommand | undefined {
  const commands = listEventCommands(event);
  const reviews = commands.filter((command) => command.name === 'review');
  if (reviews.length === 0) return commands.find((command) => command.name === 'why');
  const specialists = [...new Set(reviews.flatMap((each) => each.specialists ?? []))];
  const isFull = reviews.some((each) => each.isFull);
  return { name: 'review', isFull, ...(specialists.length > 0 && { specialists }) };
}

/** Returns the generals that a comment such as `/mindmesh review security` names. */
export function listNamedSpecialists(event: Pick<MeshEvent, 'kind' | 'data'>): readonly string[] {
  const command = parseReviewCommand(event);
  return (command?.name === 'review' && command.specialists) || [];
}

/** Whether somebody may ask for a review. @param permission see `canUseCommand` */
export function canRequestReview(event: MeshEvent, options: ApproverOptions = {}, permission?: Permission): boolean {
  return canUseCommand('review', event, options, permission);
}

/** The mesh's own retry of a review that is still pending (W10). */
export interface ReviewRetry {
  readonly head: string;
  /** From 1. 0: a specialist had skipped the change, and the code reviewer requested it. */
  readonly number: number;
}

export function parseReviewRetry({
  causationid,
  data: { facts },
}: Pick<MeshEvent, 'causationid' | 'data'>): ReviewRetry | undefined {
  const { retryOfHead: head, retry: number = 0 } = facts ?? {};
  const isRetry = causationid !== undefined && typeof head === 'string' && typeof number === 'number';
  return isRetry ? { head, number } : undefined;
}

/** Whether reconciliation requests a review again that an outage has made fail. Reviewers then read what is unread. */
export function isResumedReview({ data }: Pick<MeshEvent, 'data'>): boolean {
  return data.facts?.resumed === true;
}
