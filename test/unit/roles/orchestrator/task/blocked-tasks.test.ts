import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import type { Priority } from '../../../../../protocols/work/dispatch.ts';
import { BlockedTasks } from '../../../../../roles/orchestrator/task/blocked-tasks.ts';
import { AGEING_MS } from '../../../../../roles/policy/priority.ts';

const TRIAGE = buildSlotId('triage-general');
const DEV = buildSlotId('triage-general', 'dev');

/** Blocked tasks at time `now`. `waiting`: key, priority and since when. */
function roomOf(now: number, waiting: readonly (readonly [key: string, priority: Priority, since?: number])[]) {
  const room = new BlockedTasks(() => now);
  for (const [key, priority, since = 0] of waiting)
    room.add(TRIAGE, { key, repository: key.split('#')[0] ?? '', priority, since });
  return room;
}

const ORDERS: readonly {
  id: string;
  now?: number;
  waiting: Parameters<typeof roomOf>[1];
  limit?: number;
  order: string;
}[] = [
  {
    id: 'the most urgent goes first, then the earliest',
    waiting: [
      ['a', 'normal'],
      ['b', 'critical'],
      ['c', 'normal'],
    ],
    order: 'b a c',
  },
  {
    id: 'a task that finds no room again keeps its place',
    now: 10,
    waiting: [
      ['late', 'normal', 5],
      ['latest', 'normal', 9],
      ['again', 'normal', 1],
    ],
    order: 'again late latest',
  },
  {
    id: 'a low task goes before a high one that came two ageing periods later, and after one that came sooner',
    now: 3 * AGEING_MS,
    waiting: [
      ['low', 'low', 0],
      ['sooner', 'high', 2 * AGEING_MS - 1],
      ['later', 'high', 2 * AGEING_MS + 1],
    ],
    order: 'sooner low later',
  },
  {
    id: 'repositories take turns, but only within a priority',
    now: 10,
    waiting: [
      ['a#1', 'normal', 1],
      ['a#2', 'normal', 2],
      ['a#3', 'normal', 3],
      ['b#1', 'normal', 4],
      ['c#1', 'low', 5],
    ],
    order: 'a#1 b#1 a#2 a#3 c#1',
  },
  {
    id: 'returns no more than the limit',
    waiting: [
      ['a', 'low'],
      ['b', 'normal'],
      ['c', 'low'],
    ],
    limit: 2,
    order: 'b a',
  },
];
for (const { id, now = 0, waiting, limit = 64, order } of ORDERS) {
  test(`orchestrator / blocked tasks / ${id}`, () => {
    assert.equal([...roomOf(now, waiting).iterateWaiting(TRIAGE, limit)].join(' '), order);
  });
}

test('orchestrator / blocked tasks / slots are independent, and an empty slot is not listed', () => {
  const room = roomOf(0, [['a', 'normal']]);
  room.add(DEV, { key: 'd', repository: 'd', priority: 'blocker', since: 0 });
  assert.deepEqual([...room.iterateWaiting(DEV, 64)], ['d']);
  room.remove(TRIAGE, { key: 'a', repository: 'a', priority: 'normal', since: 0 });
  assert.deepEqual(room.slots(), [DEV]);
  assert.deepEqual([...room.iterateWaiting(TRIAGE, 64)], []);
});

test('orchestrator / blocked tasks / removing a task leaves others with the same time', () => {
  const names = ['a', 'b', 'c', 'd'];
  const room = roomOf(
    0,
    names.map((key) => [key, 'normal'] as const),
  );
  room.remove(TRIAGE, { key: 'b', repository: 'b', priority: 'normal', since: 0 });
  room.remove(TRIAGE, { key: 'x', repository: 'x', priority: 'normal', since: 0 });
  assert.deepEqual([...room.iterateWaiting(TRIAGE, 64)], ['a', 'c', 'd']);
});
