import type { Feed, FeedThread, ThreadState, ThreadUpdate, Timeline } from '../../ports/forge/feed.ts';
import type { Webhook } from '../../ports/ingest.ts';
import type { Logger } from '../../ports/runtime.ts';
import type { ReportedActs, ThreadCursor } from './cursor.ts';
import { type Reporter, selectNewActs } from './reporter.ts';

/** A forge may list an update late. Polls look back this far. */
export const OVERLAP_MS = 10 * 60_000;
/** Times are whole seconds, and an act is written in several steps: a thread is read again until this has passed. */
export const SETTLE_MS = 10_000;
/** A read this long after an update has nearly always seen all of it. */
const FIRST_READ_MS = 2_000;
/** A pull request may lag behind the list of updates. After this time, the two routes just report different times. */
const MAX_LAG_MS = 60_000;

export interface ThreadPollContext {
  readonly feed: Feed;
  readonly report: Reporter;
  readonly log: Logger;
  readonly since: number;
  readonly now: number;
  readonly signal: AbortSignal;
}

interface ThreadRead extends ThreadPollContext {
  readonly state: ThreadState;
  readonly timeline: Timeline;
  readonly acts: ReportedActs;
}

/** Whether everything up to this update has been reported. */
export function isUpToDate(known: ThreadCursor | undefined, { updatedAt }: ThreadUpdate): boolean {
  return wasReadSince(known, updatedAt + SETTLE_MS);
}

/** Whether the update was read, and it is too early for the read that confirms it. */
export function isSettling(known: ThreadCursor | undefined, { updatedAt }: ThreadUpdate, now: number): boolean {
  return wasReadSince(known, updatedAt + FIRST_READ_MS) && now < updatedAt + SETTLE_MS;
}

function wasReadSince(known: ThreadCursor | undefined, time: number): boolean {
  return known !== undefined && known.pushSeenAt === undefined && known.readAt >= time;
}

/** Reports what has happened in a thread, and returns its new cursor; undefined if it must be read again first. */
export async function pollThread(
  update: ThreadUpdate,
  known: ThreadCursor | undefined,
  context: ThreadPollContext,
): Promise<ThreadCursor | undefined> {
  const { feed, report, now, signal } = context;
  const thread = await feed.readThread(update, signal);
  const { state } = thread;
  const timeline = await thread.readTimeline(context.since);
  const mayLag = state.updatedAt < update.updatedAt - SETTLE_MS && now < update.updatedAt + MAX_LAG_MS;
  const isStale = mayLag || state.updatedAt < (known?.state.updatedAt ?? 0);
  // An event must not carry a thread that is older than its act.
  if (isStale || !isUnchanged(thread, await feed.readThread(update, signal), known, now)) return undefined;
  if (timeline.cut)
    context.log.warn(
      { number: state.number },
      'timeline is too long to be polled in full; some comments or reviews may create no events',
    );

  const since = Math.max(context.since, (known?.readAt ?? 0) - OVERLAP_MS);
  const keptFrom = Math.min(since, known?.state.updatedAt ?? 0) - OVERLAP_MS;
  const acts = Object.fromEntries(Object.entries(known?.acts ?? {}).filter(([, { at }]) => at >= keptFrom));
  const read = { ...context, state, timeline, acts };
  const isNew = !known?.readAt && thread.createdAt >= since;
  const before = isNew ? await reportOpening(thread.createdAt, read) : known?.state;
  const pushSeenAt = known?.pushSeenAt ?? now;
  const isPushReported = await reportPush(before, pushSeenAt, read);
  const cursor = { acts, checks: known?.checks ?? {}, activeAt: now };
  if (before && !isPushReported) return { ...cursor, state: before, readAt: known?.readAt ?? 0, pushSeenAt };
  for (const act of selectNewActs(timeline.items, since, acts)) await report(act, acts);
  // Last, because its time is unknown: an approval must not count for a text that was written after it.
  await reportEdit(before, read);
  return { ...cursor, state, readAt: now };
}

function isUnchanged(first: FeedThread, second: FeedThread, known: ThreadCursor | undefined, now: number): boolean {
  // A pull request gets its reviewers right after it is opened, and any time since then is close enough for a push.
  // That does not hold for a fork, whose latest push decides how far the event is trusted (T6).
  const isJustOpened =
    known === undefined && first.state.pull?.branch !== undefined && now < first.createdAt + MAX_LAG_MS;
  // A new head may show before the time of its push does. Other updates must not hold up a busy thread.
  const isPushed = !isJustOpened && first.state.pull?.head !== known?.state.pull?.head;
  const toContent = ({ state, labels }: FeedThread) => ({ ...state, labels, ...(!isPushed && { updatedAt: 0 }) });
  return JSON.stringify(toContent(first)) === JSON.stringify(toContent(second));
}

/** Returns the thread's state in its opening event, which may have come from a webhook or an earlier poll. */
async function reportOpening(at: number, { state, timeline, acts, report }: ThreadRead): Promise<ThreadState> {
  const duplicate = await report({ id: `opened ${state.number}`, at, describe: timeline.describeOpening }, acts);
  if (duplicate === undefined) return state;
  const [stored, polled] = [duplicate.stored, duplicate.polled].map(({ data }) => data.pullRequest ?? data.issue);
  const { pullRequest } = duplicate.stored.data;
  // A forge may mark a draft in its title.
  const isSameTitle =
    stored?.title === polled?.title || pullRequest?.draft !== duplicate.polled.data.pullRequest?.draft;
  const isSameText = isSameTitle && stored?.body === polled?.body;
  const pull = pullRequest && { ...state.pull, head: pullRequest.head.sha, base: pullRequest.base.ref };
  return { number: state.number, updatedAt: at, isOpen: true, text: isSameText ? state.text : '', pull };
}

/** Reports a new head, if there is one. Returns false while waiting for the forge to report the pusher. */
async function reportPush(before: ThreadState | undefined, seenAt: number, read: ThreadRead): Promise<boolean> {
  const { pull } = read.state;
  // The reopening event already carries the new head.
  if (!before?.isOpen || before.pull?.head === pull?.head) return true;
  const push = await read.timeline.describePush(before.pull?.head);
  // The branch of a closed pull request may move on.
  if (!push.isPusherKnown && !read.state.isOpen) return true;
  if (!push.isPusherKnown && read.now < seenAt + SETTLE_MS) return false;
  await reportChange(`pushed ${pull?.head}`, push, before, read);
  return true;
}

async function reportEdit(before: ThreadState | undefined, read: ThreadRead): Promise<void> {
  const { state, timeline } = read;
  const { text, pull, updatedAt: at } = state;
  const oldBase = before?.pull?.base === pull?.base ? undefined : before?.pull?.base;
  // Without an earlier text to compare, an update that no entry explains is an edit.
  const isEdited = before ? before.text !== text : state.isOpen && at > timeline.lastEntryAt + SETTLE_MS;
  if (!isEdited && oldBase === undefined) return;
  await reportChange(`edited ${text} ${pull?.base}`, timeline.describeEdit(oldBase), before, read);
}

/** Reports an act that has no id on the forge. Its id is derived from its result, which may recur within a second. */
async function reportChange(
  result: string,
  webhook: Webhook,
  before: ThreadState | undefined,
  read: ThreadRead,
): Promise<void> {
  const { number, updatedAt: at } = read.state;
  const name = `${result} ${number} ${at} `;
  const repeats = Object.keys(read.acts).filter((id) => id.startsWith(name)).length;
  await read.report({ id: name + repeats, at, describe: () => webhook }, read.acts, before?.updatedAt ?? read.since);
}
