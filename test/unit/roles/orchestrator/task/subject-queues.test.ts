import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId, buildSlotId, type EventId } from '../../../../../protocols/ids.ts';
import {
  type OfferGate,
  type QueuedTask,
  type QueueStatus,
  SubjectQueues,
} from '../../../../../roles/orchestrator/task/subject-queues.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';

const SLOT = buildSlotId('triage-general');
const HOLDER = peerNamed('holder');
const id = (number: number) => buildEventId('github', String(number));

function lineOf(...statuses: QueueStatus[]): SubjectQueues {
  const lines = new SubjectQueues();
  statuses.forEach((status, number) => {
    lines.set('acme/app#1', SLOT, id(number), { number, status, ...(status === 'held' && { holder: HOLDER }) });
  });
  return lines;
}

const CASES: readonly { id: string; others: readonly QueueStatus[]; gate: unknown }[] = [
  { id: 'a single task may be offered', others: [], gate: 'go' },
  { id: 'an open offer blocks the next task', others: ['offering'], gate: 'wait' },
  { id: 'while a node holds a task, the next one may go to that node alone', others: ['held'], gate: { only: HOLDER } },
  { id: 'an open offer takes precedence over a holder', others: ['held', 'offering'], gate: 'wait' },
  { id: 'waiting and dead tasks block nobody', others: ['aside', 'aside'], gate: 'go' },
  { id: 'an earlier ready task goes first', others: ['ready'], gate: 'wait' },
];
for (const { id: title, others, gate } of CASES) {
  test(`orchestrator / subject lines / ${title}`, () => {
    assert.deepEqual(lineOf(...others).gate('acme/app#1', SLOT, id(99)), gate);
  });
}

test('orchestrator / subject lines / while two nodes hold tasks, the next waits until one of them has none left', () => {
  const lines = lineOf('held', 'held');
  lines.set('acme/app#1', SLOT, id(2), { number: 2, status: 'held', holder: peerNamed('another') });
  assert.equal(lines.gate('acme/app#1', SLOT, id(99)), 'wait');
  lines.delete('acme/app#1', SLOT, id(2));
  assert.deepEqual(lines.gate('acme/app#1', SLOT, id(99)), { only: HOLDER });
});

test('orchestrator / subject lines / other subjects and other slots are not blocked', () => {
  const lines = lineOf('offering');
  assert.equal(lines.gate('acme/app#2', SLOT, id(99)), 'go');
  assert.equal(lines.gate('acme/app#1', buildSlotId('triage-general', 'dev'), id(99)), 'go');
});

test('orchestrator / subject lines / a task does not block itself', () => {
  assert.equal(lineOf('offering').gate('acme/app#1', SLOT, id(0)), 'go');
});

test('orchestrator / subject lines / a later ready task blocks nobody', () => {
  assert.equal(lineOf('ready', 'ready').gate('acme/app#1', SLOT, id(0)), 'go');
  assert.equal(lineOf('ready', 'ready').gate('acme/app#1', SLOT, id(1)), 'wait');
});

test('orchestrator / subject lines / the ready task with the lowest number is next', () => {
  const lines = lineOf('held', 'aside', 'ready', 'ready');
  assert.equal(lines.next('acme/app#1', SLOT), id(2));
  lines.delete('acme/app#1', SLOT, id(2));
  assert.equal(lines.next('acme/app#1', SLOT), id(3));
  lines.delete('acme/app#1', SLOT, id(3));
  assert.equal(lines.next('acme/app#1', SLOT), undefined);
});

test('orchestrator / subject lines / only slots with open tasks are listed', () => {
  const lines = lineOf('ready', 'held');
  const other = buildSlotId('triage-general', 'dev');
  lines.set('acme/app#1', other, id(7), { number: 7, status: 'ready' });
  assert.deepEqual([...lines.slotsOf('acme/app#1')], [SLOT, other]);
  lines.delete('acme/app#1', other, id(7));
  assert.deepEqual([...lines.slotsOf('acme/app#1')], [SLOT]);
  for (const number of [0, 1]) lines.delete('acme/app#1', SLOT, id(number));
  assert.deepEqual([...lines.slotsOf('acme/app#1')], []);
});

test('orchestrator / subject lines / waiting tasks are listed by number, including undecided ones, which are also ready', () => {
  const lines = lineOf('ready', 'aside', 'undecided', 'held');
  lines.set('acme/app#1', SLOT, id(9), { number: 9, status: 'undecided' });
  lines.set('acme/app#1', SLOT, id(4), { number: 4, status: 'aside' });
  assert.deepEqual([...lines.waitingOf('acme/app#1', SLOT)], [1, 2, 4, 9].map(id));
  lines.delete('acme/app#1', SLOT, id(0));
  assert.equal(lines.next('acme/app#1', SLOT), id(2));
});

test('orchestrator / subject lines / after any history the gate agrees with a scan of all open tasks', () => {
  const random = seeded(7);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const holders = ['a', 'b'].map(peerNamed);
  const lines = new SubjectQueues();
  const open = new Map<EventId, QueuedTask>();
  for (let step = 0; step < 20_000; step++) {
    const number = Math.floor(random() * 8);
    if (random() < 0.3) {
      lines.delete('acme/app#1', SLOT, id(number));
      open.delete(id(number));
    } else {
      const status = pick(['ready', 'undecided', 'offering', 'held', 'aside'] as const);
      const place = { number, status, ...(status === 'held' && { holder: pick(holders) }) };
      lines.set('acme/app#1', SLOT, id(number), place);
      open.set(id(number), place);
    }
    const asked = id(Math.floor(random() * 9));
    assert.deepEqual(lines.gate('acme/app#1', SLOT, asked), gateByAll(open, asked));
  }
});

function gateByAll(open: ReadonlyMap<EventId, QueuedTask>, asked: EventId): OfferGate {
  const number = open.get(asked)?.number ?? Number.POSITIVE_INFINITY;
  const others = [...open].filter(([other]) => other !== asked).map(([, place]) => place);
  const isFirst = (place: QueuedTask) =>
    (place.status === 'ready' || place.status === 'undecided') && place.number < number;
  if (others.some((place) => place.status === 'offering' || isFirst(place))) return 'wait';
  const holders = new Set(others.flatMap(({ holder }) => holder ?? []));
  const [only] = holders;
  if (holders.size > 1) return 'wait';
  return only === undefined ? 'go' : { only };
}
