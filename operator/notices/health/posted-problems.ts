import { exponentialBackoff } from '#lib/backoff.ts';
import type { PostedProblem } from '#protocols/effects/posted-problem.ts';
import { DAY_MS } from '#protocols/time.ts';
import { shorten } from '../messages/style.ts';
import { LASTING_MS, type Problem, type ProblemWatch } from './problem-watch.ts';

/** Until the first reminder. Each further one waits twice as long. */
const REMINDER_MS = { error: DAY_MS, warning: 7 * DAY_MS, max: 28 * DAY_MS } as const;
/** A problem that returns within this time is flapping. It must then stay away four times as long, up to this time. */
const RELAPSE_MS = 7 * DAY_MS;
const MAX_ENTRIES = 100;
const MAX_SUMMARY_CHARS = 120;
const MAX_NODES = 3;

/** Returns the newest entry of each problem: open ones first, and then the most recent. */
export function mergePosted(entries: readonly PostedProblem[]): PostedProblem[] {
  const oldestFirst = entries.toSorted(
    (a, b) => a.number - b.number || Number(a.isSent) - Number(b.isSent) || a.seenAt - b.seenAt,
  );
  return [...new Map(oldestFirst.map((entry) => [entry.id, entry])).values()]
    .sort(compareImportance)
    .slice(0, MAX_ENTRIES);
}

export function compareImportance(a: PostedProblem, b: PostedProblem): number {
  return Number(a.state === 'closed') - Number(b.state === 'closed') || b.at - a.at;
}

/** Notes that an open problem may still exist. Not at each look, because every change is written to disk. */
export function markSeen(entry: PostedProblem, watch: ProblemWatch, now: number): PostedProblem {
  const isDue = entry.state !== 'closed' && Math.abs(now - entry.seenAt) >= LASTING_MS / 3;
  return isDue && watch.mayExist(entry.id, entry.nodes) ? { ...entry, seenAt: now } : entry;
}

/** Returns the entries of a channel after a look at `status`. Those that are not sent are the messages that are due. */
export function advancePosted(
  channel: string,
  entries: readonly PostedProblem[],
  watch: ProblemWatch,
  now: number,
): PostedProblem[] {
  const opened = watch.listLasting().flatMap((id) => {
    const [last, problem] = [entries.find((entry) => entry.id === id), watch.find(id)];
    if (problem === undefined || (last !== undefined && last.state !== 'closed')) return [];
    const relapses = last !== undefined && now - last.at < RELAPSE_MS ? last.relapses + 1 : 0;
    return [{ channel, id, relapses, reminders: 0, ...describe(problem, now), ...toNextMessage(last, now) }];
  });
  return mergePosted([...entries.map((entry) => advanceOpen(entry, watch, now)), ...opened]);
}

function advanceOpen(entry: PostedProblem, watch: ProblemWatch, now: number): PostedProblem {
  const { id, state, nodes, reminders, relapses } = entry;
  if (state === 'closed') return entry;
  // Absolute, so that the time of a wrong clock does not silence the problem.
  const [ageMs, unseenMs] = [Math.abs(now - entry.at), Math.abs(now - entry.seenAt)];
  if (!watch.mayExist(id, nodes)) {
    const isOver = watch.isQuiet(id) && unseenMs >= exponentialBackoff(2 * relapses, LASTING_MS, RELAPSE_MS);
    return isOver ? { ...entry, state: 'closed', nodes: [], ...toNextMessage(entry, now) } : entry;
  }
  const problem = watch.find(id);
  const next = problem && { ...entry, ...describe(problem, now), ...toNextMessage(entry, now) };
  if (state === 'warning' && next?.state === 'error') return { ...next, reminders: 0 };
  const isReminderDue = entry.isSent && ageMs >= exponentialBackoff(reminders, REMINDER_MS[state], REMINDER_MS.max);
  return next && isReminderDue ? { ...next, state, reminders: reminders + 1 } : entry;
}

function describe([{ level, problem, nodes = [] }]: Problem, now: number) {
  return { state: level, summary: shorten(problem, MAX_SUMMARY_CHARS), nodes: nodes.slice(0, MAX_NODES), seenAt: now };
}

function toNextMessage(last: PostedProblem | undefined, now: number) {
  return { number: (last?.number ?? 0) + 1, at: now, isSent: false };
}
