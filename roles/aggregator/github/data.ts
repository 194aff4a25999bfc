import { isObject, type JsonObject } from '#lib/json.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import type { EventData, Issue } from '#protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getCount, getFlag, getObject, getString } from '../json.ts';
import { readAlert } from './alert.ts';
import { readCheck } from './check.ts';
import { readDeployment } from './deployment.ts';
import { isBot } from './envelope.ts';
import { readFacts } from './facts.ts';
import { readLabels, readPullRequest } from './pull-request.ts';
import { readPush } from './push.ts';
import { readRelease } from './release.ts';
import type { Thread } from './subject.ts';

/** Actions after which an issue or discussion cannot be read. For comments these actions mean something else. */
const REMOVAL_ACTIONS: ReadonlySet<string> = new Set(['deleted', 'transferred']);

/**
 * Reads the payload fields that generals use. The order sets their priority for space in the record: first facts, then
 * reviews and comments, then the thread.
 */
export function readData(
  event: string,
  payload: JsonObject,
  thread: Thread | undefined,
  clip: EventTruncator,
): EventData {
  const facts = readFacts(event, payload, clip);
  const check = readCheck(event, payload, clip);
  const deployment = readDeployment(event, payload, clip);
  const alert = readAlert(event, payload, clip);
  const release = readRelease(payload, clip);
  const readers = classifyReaders(event, payload, thread);
  const data: EventData = {
    ...readCommon(payload, clip),
    ...(facts && { facts }),
    ...(check && { check }),
    ...(deployment && { deployment }),
    ...(alert && { alert }),
    ...(release && { release }),
    ...(readers && { readers }),
    ...(isObject(payload.review) && { review: readReview(payload.review, clip) }),
    ...(isObject(payload.comment) && { comment: readComment(payload.comment, clip) }),
    ...(thread && readThread(thread, clip)),
    ...(event === 'push' && { push: readPush(payload, clip) }),
  };
  const { truncated } = clip;
  return truncated.length > 0 ? { ...data, truncated } : data;
}

type CommonData = Pick<EventData, 'action' | 'label' | 'repositoryId' | 'defaultBranch' | 'private'>;

function readCommon(payload: JsonObject, clip: EventTruncator): CommonData {
  const action = getString(payload, 'action');
  const label = getString(getObject(payload, 'label'), 'name');
  const repository = getObject(payload, 'repository');
  const repositoryId = getCount(repository, 'id');
  const branch = getString(repository, 'default_branch');
  return {
    ...(action !== '' && { action: clip.text(action, 'name', 'action') }),
    ...(label !== '' && { label: clip.text(label, 'name', 'label') }),
    ...omitUndefined({ repositoryId }),
    ...(branch !== '' && { defaultBranch: clip.text(branch, 'name', 'defaultBranch') }),
    ...(typeof repository.private === 'boolean' && { private: repository.private }),
  };
}

function readThread(thread: Thread, clip: EventTruncator): Pick<EventData, 'pullRequest' | 'issue'> {
  const number = thread.number ?? 0;
  return thread.isPullRequest
    ? { pullRequest: readPullRequest(thread.part, number, clip) }
    : { issue: readIssue(thread.part, number, clip) };
}

/** Reads a comment on an issue, a pull request, a line of its diff, a commit or a discussion. */
function readComment(comment: JsonObject, clip: EventTruncator): NonNullable<EventData['comment']> {
  const path = getString(comment, 'path');
  const line = getCount(comment, 'line');
  const inReplyTo = getCount(comment, 'in_reply_to_id');
  return {
    id: getCount(comment, 'id') ?? 0,
    author: clip.text(getString(getObject(comment, 'user'), 'login'), 'name', 'comment.author'),
    url: clip.text(getString(comment, 'html_url'), 'url', 'comment.url'),
    ...(path !== '' && { path: clip.text(path, 'url', 'comment.path') }),
    ...omitUndefined({ line, inReplyTo }),
    body: clip.text(getString(comment, 'body'), 'body', 'comment.body'),
  };
}

function readReview(review: JsonObject, clip: EventTruncator): NonNullable<EventData['review']> {
  return {
    id: getCount(review, 'id') ?? 0,
    state: clip.text(getString(review, 'state'), 'name', 'review.state'),
    author: clip.text(getString(getObject(review, 'user'), 'login'), 'name', 'review.author'),
    url: clip.text(getString(review, 'html_url'), 'url', 'review.url'),
    body: clip.text(getString(review, 'body'), 'body', 'review.body'),
  };
}

/** Reads an issue, or a discussion, which has the same fields and shares the numbers of the repository. */
function readIssue(issue: JsonObject, number: number, clip: EventTruncator): Issue {
  return {
    number,
    state: clip.text(getString(issue, 'state'), 'name', 'issue.state'),
    author: clip.text(getString(getObject(issue, 'user'), 'login'), 'name', 'issue.author'),
    comments: getCount(issue, 'comments') ?? 0,
    isPullRequest: isObject(issue.pull_request),
    url: clip.text(getString(issue, 'html_url'), 'url', 'issue.url'),
    title: clip.text(getString(issue, 'title'), 'title', 'issue.title'),
    labels: readLabels(issue, 'issue.labels', clip),
    body: clip.text(getString(issue, 'body'), 'body', 'issue.body'),
  };
}

/** Returns who reads replies to the event's subject; undefined if people do (protocols/events/event.ts). */
function classifyReaders(event: string, payload: JsonObject, thread: Thread | undefined): 'bot' | 'nobody' | undefined {
  if (getFlag(getObject(payload, 'repository'), 'archived')) return 'nobody';
  if (event === 'push' && getFlag(payload, 'deleted')) return 'nobody';
  if (thread === undefined) return undefined;
  const isGone = (event === 'issues' || event === 'discussion') && REMOVAL_ACTIONS.has(getString(payload, 'action'));
  // Apps cannot write there:
  // https://docs.github.com/en/communities/moderating-comments-and-conversations/locking-conversations
  if (isGone || getFlag(thread.part, 'locked')) return 'nobody';
  const isPullRequest = thread.isPullRequest || isObject(thread.part.pull_request);
  return !isPullRequest && isBot(getObject(thread.part, 'user')) ? 'bot' : undefined;
}
