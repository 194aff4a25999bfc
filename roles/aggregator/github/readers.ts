import { isObject, type JsonObject } from '../../../lib/json.ts';
import { getFlag, getObject, getString } from '../json.ts';
import { isBot } from './envelope.ts';
import type { Thread } from './subject.ts';

/** Actions after which an issue or discussion cannot be read. For comments these actions mean something else. */
const REMOVAL_ACTIONS: ReadonlySet<string> = new Set(['deleted', 'transferred']);

/** Returns who reads replies to the event's subject; undefined if people do (protocols/events/event.ts). */
export function classifyReaders(
  event: string,
  payload: JsonObject,
  thread: Thread | undefined,
): 'bot' | 'nobody' | undefined {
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
