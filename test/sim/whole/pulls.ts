import { buildEventId, type Position } from '../../../protocols/ids.ts';
import type { Chance } from './chance.ts';
import type { Violation } from './checks.ts';
import type { Observer } from './observer.ts';
import type { Delivery, Schedule } from './schedule.ts';

/** An event of a pull request as GitHub reports it. */
export interface PullEvent {
  readonly kind: 'pr_created' | 'pr_updated' | 'review_started';
  readonly action: 'opened' | 'synchronize' | 'review_requested';
  readonly head: string;
  readonly before?: string;
  /** Time of the event in milliseconds since the start of the world. */
  readonly at: number;
}

const PULLS = 2;
/** Above the numbers of all issues. */
const FIRST_NUMBER = 101;
/** Number of other events for each event of a pull request. */
const EVERY = 8;
/** Percentage of pull request events that are new commits; the others request a review. */
const PUSHES = 45;

/** Returns events of pull requests that people push to and request several reviews for. */
export function pullsOf(others: readonly Delivery[], lastAt: number, chance: Chance): Delivery[] {
  const aggregators = [...new Set(others.map(({ to }) => to))];
  const perPull = Math.max(2, Math.round(others.length / EVERY / PULLS));
  const events = Array.from({ length: PULLS }, (_, pull) => {
    const times = Array.from({ length: perPull }, () => chance.whole(5_000, lastAt)).sort((a, b) => a - b);
    let head = 0;
    return times.map((at, i): Omit<Delivery, 'id'> => {
      const isPush = i > 0 && chance.percent(PUSHES);
      const before = `head-${head}`;
      if (isPush) head += 1;
      const what = i === 0 ? OPENED : isPush ? { ...PUSHED, before } : REQUESTED;
      const to = aggregators[chance.whole(0, aggregators.length - 1)] ?? '';
      const subject = `acme/app#${FIRST_NUMBER + pull}`;
      return { at, kind: what.kind, subject, to, pull: { ...what, head: `head-${head}`, at } };
    });
  });
  return events.flat().map((event, i) => ({ ...event, id: others.length + i }));
}

const OPENED = { kind: 'pr_created', action: 'opened' } as const;
const PUSHED = { kind: 'pr_updated', action: 'synchronize' } as const;
const REQUESTED = { kind: 'review_started', action: 'review_requested' } as const;

/**
 * Each cluster must review the last head once, and none twice.
 * @param isKept false for a record that was lost with a disk: nobody has seen that review, so it must be repeated
 */
export function reviewViolations(
  { deliveries }: Schedule,
  observer: Observer,
  isKept: (position: Position) => boolean,
): Violation[] {
  const known = deliveries.flatMap(({ id, subject, pull }) => {
    const eventId = buildEventId('github', `event-${id}`);
    return pull !== undefined && observer.outcomes.has(eventId) ? [{ eventId, subject, head: pull.head }] : [];
  });
  const subjectOf = new Map(known.map(({ eventId, subject }) => [eventId, subject]));
  const kept = [...observer.reviewed.values()].filter(({ position }) => isKept(position));
  const byTask = new Map(kept.map((each) => [`${each.eventId} ${each.slot}`, each]));
  const reviews = [...byTask.values()].flatMap(({ eventId, slot, head }) => {
    const subject = subjectOf.get(eventId);
    return subject === undefined ? [] : [{ eventId, what: `${slot} of ${head} of ${subject}` }];
  });
  const doubled = [...Map.groupBy(reviews, ({ what }) => what)].filter(([, { length }]) => length > 1);
  const last = new Map(known.map(({ subject, head, eventId }) => [subject, { head, eventId }]));
  const never = [...last].filter(
    ([subject, { head }]) => !reviews.some(({ what }) => what.endsWith(` of ${head} of ${subject}`)),
  );
  return [
    ...doubled.map(([what, [first]]) => ({
      count: 'duplicatedEffects' as const,
      what: `reviewed twice: ${what}`,
      eventId: first?.eventId,
    })),
    ...never.map(([subject, { head, eventId }]) => ({
      count: 'notConverged' as const,
      what: `nobody reviewed ${head} of ${subject}`,
      eventId,
    })),
  ];
}
