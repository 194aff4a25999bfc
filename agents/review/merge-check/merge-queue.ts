import type { MeshEvent } from '#protocols/events/event.ts';
import { isFromForge, isNewBase, isNewHead, shortTypeOf } from '#roles/policy/forges/forges.ts';

/** A commit that GitHub created to test a pull request in a merge queue. Required checks must pass on it too. */
export interface QueuedCommit {
  /** The subject of the pull request. */
  readonly subject: string;
  readonly sha: string;
  readonly event: MeshEvent;
}

const QUEUE_SUBJECT = /^(?<repository>[^@]+)@(?:refs\/heads\/)?gh-readonly-queue\/.+\/pr-(?<number>\d+)-[0-9a-f]+$/;
const QUEUE_ACCOUNT = 'github-merge-queue[bot]';

export function isQueueSubject(subject: string): boolean {
  return QUEUE_SUBJECT.test(subject);
}

/** Whether a pull request's result no longer applies to the commit that the queue created for it before. */
export function outdatesQueuedCommit(event: MeshEvent): boolean {
  return isNewHead(event) || isNewBase(event);
}

/**
 * Accepts the merge group event, delivered or polled, or the push to its branch, because an App may receive only the
 * push. The name of a branch proves nothing: everybody with write permission can choose it.
 */
export function findQueuedCommit(event: MeshEvent): QueuedCommit | undefined {
  const { repository, number } = QUEUE_SUBJECT.exec(event.subject)?.groups ?? {};
  const { push, facts } = event.data;
  const pushed = event.actor === QUEUE_ACCOUNT && push?.deleted === false ? push.after : undefined;
  const sha = shortTypeOf(event) === 'merge_group.checks_requested' ? facts?.headSha : pushed;
  return number !== undefined && isFromForge(event) && typeof sha === 'string'
    ? { subject: `${repository}#${number}`, sha, event }
    : undefined;
}
