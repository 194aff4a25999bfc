import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId } from '../../../../protocols/ids.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { OpenEvents } from '../../../../roles/orchestrator/open-events.ts';
import { epochNumber, peerNamed } from '../../../fakes/cards.ts';
import { eventOf } from './samples.ts';

const AGG = peerNamed('agg');
const EPOCH = epochNumber(1);
const at = (seq: number) => ({ origin: AGG, epoch: EPOCH, seq });

/** A log with one event record per id, which counts how often it is read. */
function setUp(count = 1) {
  const records: MeshRecord[] = Array.from({ length: count }, (_, i) => {
    return { v: 1, type: 'event', at: 5, event: eventOf({ id: buildEventId('github', String(i)) }) };
  });
  let reads = 0;
  const journal = {
    epoch: EPOCH,
    append: async () => at(0),
    onCommit: () => {},
    read: async ({ seq }: { seq: number }) => {
      const record = records[seq];
      return record && { ok: true as const, record };
    },
  };
  const tables = {
    get: (_table: string, eventId: string) => {
      reads++;
      return { [`event  ${AGG} ${EPOCH}`]: [Number(eventId.split(':')[1])] };
    },
    range: async () => [],
  };
  return { events: new OpenEvents({ journal, tables }), records, reads: () => reads };
}

const id = (i: number) => buildEventId('github', String(i));

test('orchestrator / open events / a complete event is not read from disk', async () => {
  const { events, records, reads } = setUp();
  const event = events.open(id(0), true);
  events.add(event, at(0), records[0] as MeshRecord);
  assert.equal((await events.loadHistory(event)).event?.id, id(0));
  assert.equal(reads(), 0);
});

test('orchestrator / open events / an event from before the start is read once, even if two callers ask at once', async () => {
  const { events, reads } = setUp();
  const event = events.open(id(0), false);
  const [story, body] = await Promise.all([events.loadHistory(event), events.loadBody(event)]);
  assert.equal(story.event?.id, id(0));
  assert.equal(body?.id, id(0));
  assert.equal(reads(), 1);
});

test('orchestrator / open events / a record that arrives during the read is not lost', async () => {
  const { events } = setUp();
  const event = events.open(id(0), false);
  const story = events.loadHistory(event);
  events.add(
    event,
    { ...at(7), origin: peerNamed('orc') },
    { v: 1, type: 'settled', at: 9, eventId: id(0), outcome: 'done' },
  );
  assert.equal((await story).settled?.at, 9);
  assert.equal((await story).event?.id, id(0));
});

test('orchestrator / open events / forgotten records are read again', async () => {
  const { events, reads } = setUp();
  const event = events.open(id(0), false);
  await events.loadHistory(event);
  events.evict(event);
  assert.equal(events.factsOf(event).length, 0);
  assert.equal((await events.loadHistory(event)).event?.id, id(0));
  assert.equal(reads(), 2);
});

test('orchestrator / open events / records of two thousand events stay in memory, and the least recently used go first', async () => {
  const { events, records } = setUp(2_001);
  const all = records.map((record, i) => {
    const event = events.open(id(i), true);
    events.add(event, at(i), record);
    return event;
  });
  assert.equal(events.factsOf(all[0] as (typeof all)[number]).length, 0);
  assert.equal(events.factsOf(all[1] as (typeof all)[number]).length, 1);
  assert.equal((await events.loadHistory(all[0] as (typeof all)[number])).event?.id, id(0));
});

test('orchestrator / open events / a closed event is gone, and a late record does not bring it back', () => {
  const { events, records } = setUp();
  const event = events.open(id(0), true);
  events.close(event);
  events.add(event, at(0), records[0] as MeshRecord);
  assert.equal(events.get(id(0)), undefined);
  assert.equal(events.size, 0);
});
