import type { EventId } from '../../../protocols/ids.ts';
import { foldEventHistory } from '../../../roles/replica/queries/fold-history.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { type Begin, type DecisionHeard, type Observer, taskKey } from './observer.ts';

interface Broken {
  readonly what: string;
  readonly eventId: EventId;
}

/**
 * Checks W2: tasks of one subject and slot start in the order of their numbers. What an owner could not know when it
 * sent its offer does not count: a number, or an event that another owner numbered during a partition. Neither does a
 * task that no node accepted when its turn came: a parked, failed or dead one blocks nothing. Nor does one that the node
 * of the later task is not to do.
 */
export function orderViolations(observer: Observer): Broken[] {
  const firsts = firstBegins(observer.begins);
  const bySubject = Map.groupBy(firsts, (begin) => `${subjectOf(begin, observer)} ${begin.slot}`);
  return [...bySubject.values()].flatMap((begins) =>
    begins.flatMap((later) => begins.flatMap((earlier) => overtaken(earlier, later, observer))),
  );
}

/** Returns only the first start of each task: retries happen later, out of turn. */
function firstBegins(begins: readonly Begin[]): Begin[] {
  const firsts = new Map<string, Begin>();
  for (const begin of begins) {
    const key = taskKey(begin.eventId, begin.slot);
    if (!firsts.has(key)) firsts.set(key, begin);
  }
  return [...firsts.values()];
}

function subjectOf({ node, eventId }: Begin, observer: Observer): string | undefined {
  return observer.decisions.get(`${node} ${eventId}`)?.[0]?.fact.record.subject;
}

/** Checks whether `later`, which has the higher number, started first. */
function overtaken(earlier: Begin, later: Begin, observer: Observer): Broken[] {
  if (later.order >= earlier.order || later.eventId === earlier.eventId) return [];
  const offer = observer.offers
    .get(taskKey(later.eventId, later.slot))
    ?.find(({ answer, to, at }) => answer === 'accept' && to === later.node && at <= later.at + 1_000);
  if (offer === undefined) return [];
  const metAt = observer.metAt.get(`${offer.by} ${earlier.eventId}`) ?? Number.POSITIVE_INFINITY;
  const known = observer.decisions.get(`${offer.by} ${earlier.eventId}`) ?? [];
  const [first] = known;
  if (first === undefined || first.at >= offer.sentAt || metAt >= offer.sentAt) return [];
  // An owner that does not know yet which tasks another one gave out ends the event, and opens it again later.
  if ((observer.settledAt.get(earlier.eventId) ?? Number.POSITIVE_INFINITY) < offer.sentAt) return [];
  // After a partition an owner renumbers the events of a subject one by one and offers the first ones meanwhile, and
  // numbers of two owners have no common order.
  const heard = known.filter(({ at }) => at <= offer.sentAt + RENUMBERING_MS);
  const number = Math.max(...heard.map(({ fact }) => fact.record.number));
  // A node that accepted the task from another owner keeps the number of that offer; this one was only a reminder. And
  // two owners that meet after a partition number each other's events at the same time.
  const given = observer.decisions.get(`${offer.by} ${later.eventId}`) ?? [];
  const numbers = given.filter(({ at }) => at <= offer.sentAt).map(({ fact }) => fact.record.number);
  const place = Math.min(offer.number, later.number ?? offer.number, ...numbers);
  if (number >= place) return [];
  if (!isFor(later.node, earlier, heard) || wasParked(earlier, first.at, later.at, observer)) return [];
  const what = `${earlier.slot} number ${number} began after number ${offer.number} (${later.eventId} on ${later.node})`;
  return [{ what, eventId: earlier.eventId }];
}

/** Whether the decisions rank the node for the task. */
function isFor(node: string, { eventId, slot }: Begin, heard: readonly DecisionHeard[]): boolean {
  const { distribution } = foldEventHistory(
    eventId,
    heard.map(({ fact }) => fact),
  );
  const plan = distribution?.slots.find((each) => each.slot === slot);
  return plan?.candidates.some(({ peer, rank }) => peer === peerNamed(node) && rank !== undefined) === true;
}

/** An owner numbers all events of a subject in one commit group, or a few. */
const RENUMBERING_MS = 100;
/** A ready task is offered within milliseconds, or as soon as the previous offer is answered. */
const AT_ONCE_MS = 2_000;

/**
 * Whether the task waited for something other than its turn until `at`: for a node or for capacity, or because a node
 * had declined it, handed it back, or lost it with its disk.
 */
function wasParked({ eventId, slot }: Begin, decidedAt: number, at: number, observer: Observer): boolean {
  const key = taskKey(eventId, slot);
  const offers = observer.offers.get(key) ?? [];
  const firstAt = offers[0]?.at ?? Number.POSITIVE_INFINITY;
  const hadToWait = Math.min(firstAt, at) - decidedAt > AT_ONCE_MS;
  const wasDeclined = offers.some((offer) => offer.at <= at && offer.answer !== 'accept');
  const isMarked = [eventId, key].some((each) => (observer.parkedAt.get(each) ?? Number.POSITIVE_INFINITY) <= at);
  const wasLost = offers.some(({ answer, to, at: takenAt }) =>
    observer.disksLost.some((each) => answer === 'accept' && each.node === to && each.at >= takenAt && each.at <= at),
  );
  return hadToWait || wasDeclined || isMarked || wasLost;
}
