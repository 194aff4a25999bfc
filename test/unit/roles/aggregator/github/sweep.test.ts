import assert from 'node:assert/strict';
import test from 'node:test';
import {
  computeNextSince,
  findMissingEvents,
  isDue,
  newestDeliveryId,
} from '../../../../../roles/aggregator/github/sweep.ts';
import type { HookDelivery } from '../../../../../roles/ports/forge/deliveries.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const NOW = 1_800_000_000_000;

/** A delivery made `ago` milliseconds before now. */
function tried(guid: string, ago: number, status: number, fields: Partial<HookDelivery> = {}): HookDelivery {
  return { id: `${guid}-${ago}`, guid, at: NOW - ago, event: 'issues', status, ...fields };
}

const CASES: readonly {
  readonly id: string;
  readonly deliveries: readonly HookDelivery[];
  readonly known?: readonly string[];
  /** The deliveries to repeat, in the order of requests. */
  readonly asked: readonly string[];
}[] = [
  { id: 'nothing was sent', deliveries: [], asked: [] },
  { id: 'an unanswered delivery is requested', deliveries: [tried('a', HOUR, 0)], asked: ['a-3600000'] },
  { id: 'a delivery answered with 503 is requested', deliveries: [tried('a', HOUR, 503)], asked: ['a-3600000'] },
  { id: 'a delivery with a refused signature is requested', deliveries: [tried('a', HOUR, 403)], asked: ['a-3600000'] },
  { id: 'an event in the log is not requested', deliveries: [tried('a', HOUR, 503)], known: ['a'], asked: [] },
  {
    id: 'an event answered with 202 that is in the log is not requested',
    deliveries: [tried('a', HOUR, 202)],
    known: ['a'],
    asked: [],
  },
  {
    id: 'an event answered with 202 by a lost disk is requested',
    deliveries: [tried('a', HOUR, 202)],
    asked: ['a-3600000'],
  },
  {
    id: 'an event answered with 200 is not requested: its body is stored under another id',
    deliveries: [tried('a', HOUR, 200)],
    asked: [],
  },
  {
    id: 'an event answered with 202 and later 200 by a lost disk is requested',
    deliveries: [tried('a', HOUR, 200), tried('a', 2 * HOUR, 202)],
    asked: ['a-3600000'],
  },
  { id: 'an event answered with 204 is not ours', deliveries: [tried('a', HOUR, 204)], asked: [] },
  { id: 'a ping is not requested', deliveries: [tried('a', HOUR, 0, { event: 'ping' })], asked: [] },
  { id: 'a delivery younger than 2 min is not requested', deliveries: [tried('a', 2 * MINUTE - 1, 0)], asked: [] },
  { id: 'a delivery that is 2 min old is requested', deliveries: [tried('a', 2 * MINUTE, 0)], asked: ['a-120000'] },
  { id: 'a delivery beyond the horizon is not requested', deliveries: [tried('a', 3 * DAY, 0)], asked: [] },
  {
    id: 'if the clock of GitHub is slightly ahead, nothing is requested',
    deliveries: [tried('a', -2 * MINUTE, 0)],
    asked: [],
  },
  {
    id: 'if our clock was set back, the age is unknown and the delivery is requested',
    deliveries: [tried('a', -HOUR, 0)],
    asked: ['a--3600000'],
  },
  {
    id: 'a delivery requested a moment ago is not requested again',
    deliveries: [tried('a', HOUR, 503), tried('a', MINUTE, 503)],
    asked: [],
  },
  {
    id: 'after two failed requests the newest delivery is repeated, and the waits double',
    deliveries: [tried('a', 8 * MINUTE, 0), tried('a', 10 * MINUTE, 0), tried('a', HOUR, 0)],
    asked: ['a-480000'],
  },
  {
    id: 'a moment earlier it is not yet due',
    deliveries: [tried('a', 8 * MINUTE - 1, 0), tried('a', 10 * MINUTE, 0), tried('a', HOUR, 0)],
    asked: [],
  },
  {
    id: 'after many tries a delivery is requested every six hours',
    deliveries: [6, 12, 18, 24, 30, 36, 42, 48, 54, 60].map((hours) => tried('a', hours * HOUR, 400)),
    asked: [`a-${6 * HOUR}`],
  },
  {
    id: 'an answered repeat ends the requests',
    deliveries: [tried('a', HOUR, 503), tried('a', 30 * MINUTE, 204)],
    asked: [],
  },
  {
    id: 'the first delivery counts for the horizon',
    deliveries: [tried('a', 3 * DAY + 1, 503), tried('a', DAY, 503)],
    asked: [],
  },
  {
    id: 'a delivery listed twice counts once',
    deliveries: [tried('a', 2 * MINUTE, 0), tried('a', 2 * MINUTE, 0)],
    asked: ['a-120000'],
  },
  {
    id: 'the oldest missing event is requested first',
    deliveries: [tried('b', HOUR, 0), tried('c', 2 * HOUR, 202), tried('a', 3 * HOUR, 502), tried('d', DAY, 0)],
    known: ['d'],
    asked: [`a-${3 * HOUR}`, `c-${2 * HOUR}`, `b-${HOUR}`],
  },
];

for (const { id, deliveries, known = [], asked } of CASES) {
  test(`aggregator / sweep / ${id}`, () => {
    const limits = { now: NOW, horizonMs: 3 * DAY };
    for (const order of [deliveries, deliveries.toReversed()]) {
      const found = findMissingEvents(order, (guid) => known.includes(guid), limits);
      assert.deepEqual(found.filter((event) => isDue(event, NOW)).map(newestDeliveryId), asked);
    }
  });
}

test('aggregator / sweep / the next pass goes back to the newest delivery seen, and ten minutes further', () => {
  const since = NOW - 3 * DAY;
  assert.equal(computeNextSince([], since), since);
  assert.equal(computeNextSince([tried('a', DAY, 202), tried('b', HOUR, 202)], since), NOW - HOUR - 10 * MINUTE);
  assert.equal(computeNextSince([tried('a', 4 * DAY, 202)], since), since);
});
