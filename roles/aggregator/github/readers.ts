import { flagAt, isObject, type JsonObject, objectAt, textAt } from '../json.ts';
import { isBot } from './envelope.ts';
import type { Thread } from './subject.ts';

/** Actions after which an issue or discussion cannot be read. For comments these actions mean something else. */
const GONE: ReadonlySet<string> = new Set(['deleted', 'transferred']);

/** Returns who reads replies to what an event is about, unless it is people (protocols/event.ts). */
export function readersOf(
  event: string,
  payload: JsonObject,
  thread: Thread | undefined,
): 'bot' | 'nobody' | undefined {
  if (flagAt(objectAt(payload, 'repository'), 'archived')) return 'nobody';
  if (event === 'push' && flagAt(payload, 'deleted')) return 'nobody';
  if (thread === undefined) return undefined;
  const isGone = (event === 'issues' || event === 'discussion') && GONE.has(textAt(payload, 'action'));
  // Apps cannot write there:
  // https://docs.github.com/en/communities/moderating-comments-and-conversations/locking-conversations
  if (isGone || flagAt(thread.part, 'locked')) return 'nobody';
  const isPullRequest = thread.isPullRequest || isObject(thread.part.pull_request);
  return !isPullRequest && isBot(objectAt(thread.part, 'user')) ? 'bot' : undefined;
}
