import type { Cost, ReviewLine, WorkCounts } from '#protocols/api/results.ts';
import { sumCosts } from '#protocols/work/cost.ts';
import { REVIEW_CAUSES, type ReviewState } from '#protocols/work/review-state.ts';
import type { EventSummary, TaskSummary } from './summary.ts';

/** All work on one head of a pull request, however many events it took. */
export interface Review extends ReviewLine {
  /** Set if it is complete: the longest time from a general's first request until its first full answer was posted. */
  readonly durationMs?: number;
}

/**
 * Returns the reviews that started in these events, oldest first. Retries, proofs and the questions of generals add to
 * the cost of their review.
 * @param events newest first
 */
export function listReviews(events: readonly EventSummary[]): Review[] {
  const byHead = new Map<string, EventSummary[]>();
  const latest = new Map<string, EventSummary[]>();
  for (const event of events.toReversed()) {
    const { line, head, isRetry, isProof, tasks } = event;
    if (!isProof && !tasks.some(isReviewing)) continue;
    const key = `${line.subject} ${head}`;
    // `/mindmesh prove` names no head.
    const known = isProof && head === undefined ? latest.get(line.subject) : byHead.get(key);
    if (known !== undefined) known.push(event);
    else if (!isRetry && !isProof) {
      const started = [event];
      byHead.set(key, started);
      latest.set(line.subject, started);
    }
  }
  const questions = Map.groupBy(events, ({ parent }) => parent);
  const listCosts = ({ cost, line }: EventSummary): Cost[] => [
    ...(cost ? [cost] : []),
    ...(questions.get(line.eventId) ?? []).flatMap(listCosts),
  ];
  return [...byHead.values()].map((same) => ({ ...describeReview(same), cost: sumCosts(same.flatMap(listCosts)) }));
}

/** Every reviewer may have answered once while the head still waits, as for a requested specialist. */
export function withCurrentState(
  line: ReviewLine,
  current?: Pick<ReviewState, 'head' | 'state' | 'cause'>,
): ReviewLine {
  if (line.state !== 'done' || current?.head !== line.head) return line;
  // The fixed rules did finish, which views say in their own words.
  const isByRules = current.cause === REVIEW_CAUSES.rules || current.cause === REVIEW_CAUSES.unequipped;
  const isOpen = current.state === 'pending' || current.state === 'given-up';
  return isOpen && !isByRules ? { ...line, state: undefined } : line;
}

function isReviewing({ isReview, state }: TaskSummary): boolean {
  return isReview && state !== 'skipped';
}

/** @param events oldest first */
function describeReview(events: readonly EventSummary[]): Omit<Review, 'cost'> {
  const requests = events.flatMap(({ line, tasks, postedAt }) =>
    tasks.filter((task) => isReviewing(task) || task.isAbandoned).map((task) => ({ at: line.at, task, postedAt })),
  );
  const byGeneral = [...Map.groupBy(requests, ({ task }) => task.general).values()];
  // While a retry runs, the state before it holds.
  const decisive = byGeneral.flatMap((own) => (own.findLast(({ task }) => isRated(task)) ?? own[0])?.task ?? []);
  const state = decisive.some(({ isAbandoned }) => isAbandoned) ? undefined : rateWork(decisive);
  const durations = byGeneral.map((own) => {
    const start = own[0]?.at ?? 0;
    const { task, postedAt = start } = own.find((each) => each.task.state === 'done') ?? {};
    return Math.max(task?.doneAt ?? start, postedAt) - start;
  });
  return {
    head: events[0]?.head ?? '',
    at: events[0]?.line.at ?? 0,
    state,
    durationMs: state === 'done' ? Math.max(0, ...durations) : undefined,
  };
}

const RATED_STATES = ['done', 'partial', 'not done', 'dead'];

function isRated({ state }: TaskSummary): boolean {
  return RATED_STATES.includes(state);
}

/** Undefined while the work is in progress, and if it was skipped or superseded. */
export function rateWork(all: readonly TaskSummary[]): keyof WorkCounts | undefined {
  const tasks = all.filter(({ state }) => state !== 'skipped');
  if (tasks.length === 0 || !tasks.every(isRated)) return undefined;
  if (tasks.every(({ state }) => state === 'done')) return 'done';
  // A general for which the change has no relevant files is done, but has read nothing.
  return tasks.some(({ state, byModel }) => state === 'partial' || (state === 'done' && byModel))
    ? 'partial'
    : 'notDone';
}
