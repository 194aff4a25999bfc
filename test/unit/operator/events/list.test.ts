import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAuditLines } from '../../../../operator/audit/audit.ts';
import { type EventsFilter, listEvents } from '../../../../operator/events/list.ts';
import { EVENT_STATES } from '../../../../protocols/api/event-state.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import type { Tables } from '../../../../roles/ports/store/tables.ts';
import { actionRecord } from '../../../fakes/agent-records.ts';
import {
  AT,
  deadRecord,
  distributionRecord,
  doneRecord,
  droppedRecord,
  eventRecord,
  retriedRecord,
  settledRecord,
  startedRecord,
} from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const dead = (n: number) => [deadRecord(n), settledRecord(n, { outcome: 'dead' })];
const done = (n: number) => [doneRecord(n), settledRecord(n)];
/** What follows the decision; undefined: there is none yet. */
const COURSES: readonly ((number: number) => MeshRecord[] | undefined)[] = [
  () => undefined,
  () => [],
  (n) => [startedRecord(n)],
  (n) => [deadRecord(n)],
  (n) => [deadRecord(n), settledRecord(n, { outcome: 'partly' })],
  (n) => [...dead(n), droppedRecord(n)],
  (n) => [...dead(n), retriedRecord(n)],
  dead,
  done,
];
const MIXED = 4 * COURSES.length;

/** Returns a store with events in all states about two subjects, then `more` that are done. It counts rows that are read. */
async function storeWith(more: number) {
  const { replica: journal, disk, peer } = await startedNode('a');
  const records = Array.from({ length: MIXED + more }, (_, n) => {
    const subject = `acme/app#${n < MIXED ? 1 + (n % 2) : `1${n}`}`;
    const course = n < MIXED ? COURSES[n % COURSES.length]?.(n) : done(n);
    const rest = course ? [distributionRecord(n, [peer], { subject }), ...course] : [];
    return [eventRecord(n, {}, { subject }), actionRecord(n, { conversationId: subject }), ...rest];
  });
  await Promise.all(records.flat().map((record) => journal.append(record)));
  const read = { rows: 0 };
  const tables: Tables = {
    get: (table, key) => {
      read.rows += 1;
      return disk.get(table, key);
    },
    range: async (table, range) => {
      const rows = await disk.range(table, range);
      read.rows += rows.length;
      return rows;
    },
  };
  return { journal, tables, read };
}

test('operator / event list / state and subject select from the whole list, page by page', async () => {
  const parts = await storeWith(5);
  const { items: all } = await listEvents({ limit: 1_000 }, parts);
  assert.equal(new Set(all.map(({ state }) => state)).size, 6);
  const paged = async (filter: EventsFilter): Promise<unknown[]> => {
    const { items, next } = await listEvents(filter, parts);
    return next === undefined ? [...items] : [...items, ...(await paged({ ...filter, cursor: next }))];
  };
  for (const state of [undefined, ...EVENT_STATES]) {
    for (const subject of [undefined, 'acme/app#1']) {
      const wanted = all.filter(
        (line) => line.state === (state ?? line.state) && line.subject === (subject ?? line.subject),
      );
      assert.deepEqual(await paged({ limit: 3, state, subject }), wanted, `${state} ${subject}`);
    }
  }
});

test('operator / event list / filters by state and subject read no more rows when more events are done', async () => {
  const rowsRead = async (more: number) => {
    const parts = await storeWith(more);
    for (const filter of [{ state: 'dead' }, { state: 'partly' }, { state: 'waiting' }, { subject: 'acme/app#1' }]) {
      await listEvents({ limit: 50, ...filter }, parts);
    }
    const { items } = await listAuditLines({ limit: 50, subject: 'acme/app#1', now: AT }, parts.tables);
    assert.equal(items.length, MIXED / 2);
    return parts.read.rows;
  };
  assert.equal(await rowsRead(100), await rowsRead(10));
});
