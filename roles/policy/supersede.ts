import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import { isNewHead } from './forges/forges.ts';
import { getHeadToReview, type ReviewedHead } from './review.ts';
import { getTrustLevel } from './trust.ts';

/** The head of an open pull request as an event reports it. Only the newest such state matters. */
export interface HeadState {
  readonly repository: string;
  readonly pullRequest: number;
  readonly base: string;
  readonly head: string;
  readonly trust: Trust;
  readonly hops: number;
}

/**
 * Returns undefined for every event that matters on its own: everything but new commits of an open pull request, and
 * also those if the event was explicitly requested (a replay, or a caller that chose the generals).
 */
export function getPushHeadState(event: MeshEvent): HeadState | undefined {
  const hasNewCommits = isNewHead(event) && getHeadToReview(event) !== undefined;
  return hasNewCommits ? toHeadState(event) : undefined;
}

/** Like `toHeadState`, for every event that requests a review: nothing else matters to a reviewer. */
export function getReviewHeadState(event: MeshEvent): HeadState | undefined {
  return getHeadToReview(event) && toHeadState(event);
}

function toHeadState({ repository, hops, data: { pullRequest }, ...event }: MeshEvent): HeadState | undefined {
  if (pullRequest === undefined) return undefined;
  const { number, base, head } = pullRequest;
  return { repository, pullRequest: number, base: base.ref, head: head.sha, trust: getTrustLevel(event), hops };
}

/** Position among the tasks of one subject. */
export interface NumberedState {
  readonly state: HeadState | undefined;
  readonly number: number;
}

/**
 * Whether another review makes one that has not started unnecessary.
 * @param newest the current head of the pull request; if undefined, the order of the events decides
 */
export function outdates(newer: NumberedState, older: NumberedState, newest: ReviewedHead | undefined): boolean {
  if (newer.state === undefined || older.state === undefined || !supersedes(newer.state, older.state)) return false;
  if (newest === undefined) return newer.number > older.number;
  return newer.state.head === newest.head && newer.state.base === newest.base;
}

/**
 * Whether a newer event replaces an older one: work on it sees everything that the older one would have shown (W2) and
 * has the same rights. Both are about the same pull request and base branch, pushed by somebody of the same trust
 * level, and the newer has no more hops. For one slot; the order is that of their numbers.
 */
export function supersedes(newer: HeadState, older: HeadState): boolean {
  return (
    newer.repository === older.repository &&
    newer.pullRequest === older.pullRequest &&
    newer.base === older.base &&
    newer.head !== older.head &&
    newer.trust === older.trust &&
    newer.hops <= older.hops
  );
}
