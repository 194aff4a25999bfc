import { isObject, type JsonObject } from '../../../lib/json.ts';
import type { EventData } from '../../../protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getCount, getObject, getString } from '../json.ts';
import { readAlert } from './alert.ts';
import { readCheck } from './check.ts';
import { readComment, readReview } from './comment.ts';
import { readDeployment } from './deployment.ts';
import { readFacts } from './facts.ts';
import { readIssue } from './issue.ts';
import { readPullRequest } from './pull-request.ts';
import { readPush } from './push.ts';
import { classifyReaders } from './readers.ts';
import { readRelease } from './release.ts';
import type { Thread } from './subject.ts';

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
    ...(repositoryId !== undefined && { repositoryId }),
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
