import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { buildEventId, buildSlotId, type EventId, type SlotId } from '../../protocols/ids.ts';
import { candidateOf, distributionOf, factOf, planOf } from '../fakes/facts.ts';
import { SimClock } from './whole/clock.ts';
import { Observer } from './whole/observer.ts';
import { orderViolations } from './whole/order.ts';
import { Trace } from './whole/trace.ts';

const SLOT: SlotId = buildSlotId('review-general');
const [FIRST, SECOND] = [buildEventId('github', '1'), buildEventId('github', '2')];
const OFFERED_AT = 1_000;

interface Heard {
  readonly at: number;
  readonly number: number;
  /** Node that may do the task. Default: the one that started both. */
  readonly by?: string;
}

/**
 * Returns a run in which `SECOND` started before `FIRST`. The owner knew `FIRST` by these numbers, and offered `SECOND`
 * as number 21.
 * @param place number of the offer with which the general accepted `SECOND`. It may come from another owner, and then
 * this offer was only a reminder
 */
function seenWith(heard: readonly Heard[], place = 21): Observer {
  const observer = new Observer({ clock: new SimClock(), trace: new Trace(), names: new Map() });
  const begin = (eventId: EventId, order: number, number: number) =>
    observer.begins.push({ at: OFFERED_AT + order, order, node: 'general', eventId, slot: SLOT, attempt: 1, number });
  begin(SECOND, 1, place);
  begin(FIRST, 2, 18);
  const decisions = (node: string, eventId: EventId, all: readonly Heard[]) =>
    observer.decisions.set(
      `${node} ${eventId}`,
      all.map(({ at, number, by = 'general' }, seq) => {
        const record = { ...distributionOf([planOf('review-general', [candidateOf(by, 1)])]), eventId, number };
        return { at, fact: { ...factOf('owner', seq, record), record } };
      }),
    );
  for (const node of ['owner', 'general']) {
    decisions(node, FIRST, heard);
    decisions(node, SECOND, [{ at: OFFERED_AT, number: 21 }]);
  }
  observer.metAt.set(`owner ${FIRST}`, 0);
  const offer = { by: 'owner', to: 'general', answer: 'accept', sentAt: OFFERED_AT, at: OFFERED_AT + 1 } as const;
  observer.offers.set(`${SECOND} ${SLOT}`, [{ ...offer, number: 21 }]);
  observer.offers.set(`${FIRST} ${SLOT}`, [{ ...offer, number: 18 }]);
  return observer;
}

suite('simulator / order', () => {
  const cases: readonly { id: string; heard: readonly Heard[]; place?: number; found: number }[] = [
    { id: 'an order violation if the owner knew the lower number', heard: [{ at: 500, number: 18 }], found: 1 },
    { id: 'none if the owner learned it after its offer', heard: [{ at: 1_500, number: 18 }], found: 0 },
    { id: 'none if the owner learned it at the same moment', heard: [{ at: OFFERED_AT, number: 18 }], found: 0 },
    {
      id: 'none if another owner had assigned the number, and it was replaced at the moment of the offer',
      heard: [
        { at: 500, number: 18 },
        { at: OFFERED_AT, number: 24 },
      ],
      found: 0,
    },
    {
      id: 'an order violation if the number was replaced by one that is still lower',
      heard: [
        { at: 500, number: 18 },
        { at: OFFERED_AT, number: 20 },
      ],
      found: 1,
    },
    {
      id: 'none if the general accepted the later event from another owner under a lower number',
      heard: [{ at: 500, number: 18 }],
      place: 17,
      found: 0,
    },
    {
      id: 'none if only another node may do the earlier task',
      heard: [{ at: 500, number: 18, by: 'another' }],
      found: 0,
    },
  ];
  for (const { id, heard, place, found } of cases) {
    test(id, () => assert.equal(orderViolations(seenWith(heard, place)).length, found));
  }
});
