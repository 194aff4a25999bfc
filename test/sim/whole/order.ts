import type { EventId } from '../../../protocols/ids.ts';
import { foldEventHistory } from '../../../roles/replica/queries/fold-history.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { type Begin, type DecisionHeard, type Observer, taskKey } from './observer.ts';

interface Broken {
  readonly what: string;
  readonly eventId: EventId;
}

/**
 * Checks W2: of one subject and slot, only the open task with the lowest number starts. What an owner could not know when
 * it sent its offer does not count: a number, or an event that another owner numbered during a partition. Neither does a
 * task that the node of the later task is not to do.
 */
export function orderViolations(observer: Observer): Broken[] {
  const tasks = [...Map.groupBy(observer.begins, ({ eventId, slot }) => taskKey(eventId, slot)).values()];
  const firsts = tasks.flatMap((begins) => begins.slice(0, 1));
  const lasts = Map.groupBy(
    tasks.flatMap((begins) => begins.slice(-1)),
    (begin) => queueOf(begin, observer),
  );
  return firsts.flatMap((later) =>
    (lasts.get(queueOf(later, observer)) ?? []).flatMap((earlier) => overtaken(earlier, later, observer)),
  );
}

function queueOf({ node, eventId, slot }: Begin, observer: Observer): string {
  return `${observer.decisions.get(`${node} ${eventId}`)?.[0]?.fact.record.subject} ${slot}`;
}

/** Checks whether `later`, which has the higher number, started while `earlier` was still open. */
function overtaken(earlier: Begin, later: Begin, observer: Observer): Broken[] {
  if (later.order >= earlier.order || later.eventId === earlier.eventId) return [];
  if (observer.ends.get(taskKey(earlier.eventId, earlier.slot))?.some((at) => at <= later.at)) return [];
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
  if (!isFor(later.node, earlier, heard) || wasLost(earlier, later.at, observer)) return [];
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

/** Whether a node had accepted the task and lost it with its disk. Its owner learns of that when the lease expires. */
function wasLost({ eventId, slot }: Begin, at: number, observer: Observer): boolean {
  return (observer.offers.get(taskKey(eventId, slot)) ?? []).some(({ answer, to, at: takenAt }) =>
    observer.disksLost.some((each) => answer === 'accept' && each.node === to && each.at >= takenAt && each.at <= at),
  );
}
