import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { CommitPiggyback } from '../../../../roles/orchestrator/commit-piggyback.ts';
import type { EventWorker } from '../../../../roles/orchestrator/event-worker.ts';
import { OpenEvents } from '../../../../roles/orchestrator/open-events.ts';
import type { CommittedRecord } from '../../../../roles/ports/store/journal.ts';
import { approvalRecord, codeGenerationRecord } from '../../../fakes/agent-records.ts';
import { epochNumber, peerNamed } from '../../../fakes/cards.ts';
import {
  acceptedRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  settledRecord,
} from '../../../fakes/records.ts';

const GEN = peerNamed('gen');
const entry = (record: MeshRecord, seq: number): CommittedRecord => ({
  position: { origin: GEN, epoch: epochNumber(1), seq },
  decoded: { ok: true, record },
  own: false,
});

/** Writes a decision for every event, and ends every event whose tasks are all done. */
function setUp(may: { readonly decide?: boolean; readonly end?: boolean } = {}) {
  const journal = {
    epoch: epochNumber(1),
    append: async () => entry(eventRecord(1), 0).position,
    onCommit: () => {},
    read: async () => undefined,
  };
  const events = new OpenEvents({ journal, tables: { get: () => undefined, range: async () => [] } });
  const worker: Pick<EventWorker, 'decideAhead' | 'endAhead'> = {
    decideAhead: (event) => [{ ...distributionRecord(1, [GEN]), eventId: event.id }],
    endAhead: (event, { tasks }) =>
      tasks.every(({ state }) => state === 'done') ? { ...settledRecord(1), eventId: event.id } : undefined,
  };
  const ahead = new CommitPiggyback({
    events,
    worker,
    canDecide: () => may.decide ?? true,
    canEnd: () => may.end ?? true,
  });
  const typesFor = (records: readonly MeshRecord[]) => ahead.buildRecords(records.map(entry)).map(({ type }) => type);
  const open = (number: number, records: readonly MeshRecord[]) => {
    const event = events.open(eventId(number), true);
    for (const [i, record] of records.entries()) events.add(event, entry(record, 100 + i).position, record);
  };
  return { typesFor, open };
}

test('orchestrator / ahead / a commit group decides only the first event of each subject', () => {
  assert.deepEqual(setUp().typesFor([eventRecord(1), eventRecord(2)]), ['distribution']);
});

test('orchestrator / ahead / an event that this node may not decide now is left alone', () => {
  assert.deepEqual(setUp({ decide: false }).typesFor([eventRecord(1)]), []);
});

test('orchestrator / ahead / an event that arrives with other records about it is left to the later steps', () => {
  assert.deepEqual(setUp().typesFor([eventRecord(1), distributionRecord(1, [GEN])]), []);
});

test('orchestrator / ahead / records that decisions depend on must be in the tables first', () => {
  const begun = distributionRecord(2, [], { development: { textHash: 'a'.repeat(64) } });
  for (const record of [approvalRecord(2), codeGenerationRecord(2), begun]) {
    assert.deepEqual(setUp().typesFor([record, eventRecord(1)]), [], record.type);
  }
  const { typesFor, open } = setUp();
  open(1, [eventRecord(1), distributionRecord(1, [GEN])]);
  assert.deepEqual(
    typesFor([approvalRecord(2), doneRecord(1)]),
    ['settled'],
    'ending an event does not depend on them',
  );
});

test('orchestrator / ahead / the last result ends its event, an acceptance does not', () => {
  const { typesFor, open } = setUp();
  open(1, [eventRecord(1), distributionRecord(1, [GEN])]);
  assert.deepEqual(typesFor([acceptedRecord(1)]), []);
  assert.deepEqual(typesFor([acceptedRecord(1), doneRecord(1)]), ['settled']);
});

test('orchestrator / ahead / an event that is being processed is not ended ahead', () => {
  const { typesFor, open } = setUp({ end: false });
  open(1, [eventRecord(1), distributionRecord(1, [GEN])]);
  assert.deepEqual(typesFor([doneRecord(1)]), []);
});
