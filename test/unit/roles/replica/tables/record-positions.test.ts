import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import type { Tables } from '../../../../../roles/ports/store/tables.ts';
import {
  addPosition,
  listRecordPositions,
  type RecordFilter,
} from '../../../../../roles/replica/tables/record-positions.ts';
import type { Row } from '../../../../../roles/replica/tables/rows.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { acceptedRecord, doneRecord, eventId, eventRecord } from '../../../../fakes/records.ts';

const [A, B] = [peerNamed('a'), peerNamed('b')];
const epoch = epochNumber(1);
const at = (origin: typeof A, seq: number) => ({ origin, epoch, seq });

const RECORDS: readonly (readonly [MeshRecord, ReturnType<typeof at>])[] = [
  [eventRecord(1), at(A, 10)],
  [eventRecord(1), at(A, 9)],
  [acceptedRecord(1), at(B, 2)],
  [doneRecord(1), at(B, 3)],
];

const rowOf = (records: typeof RECORDS) =>
  records.reduce<Row<'facts'>>((row, [record, position]) => addPosition(row, record, position), {});
const tablesWith = (row: Row<'facts'>): Pick<Tables, 'get'> => ({
  get: (table, key) => (table === 'facts' && key === eventId(1) ? row : undefined),
});

describe('replica / places', () => {
  test('the row does not depend on order or repetition of records', () => {
    const row = JSON.stringify(rowOf(RECORDS));
    assert.equal(JSON.stringify(rowOf(RECORDS.toReversed())), row);
    assert.equal(JSON.stringify(rowOf([...RECORDS, ...RECORDS])), row);
  });

  const CASES: { id: string; within: RecordFilter; places: ReturnType<typeof at>[] }[] = [
    { id: 'all', within: {}, places: [at(B, 2), at(B, 3), at(A, 9), at(A, 10)] },
    { id: 'of one type', within: { types: ['event'] }, places: [at(A, 9), at(A, 10)] },
    { id: 'of two types', within: { types: ['done', 'accepted'] }, places: [at(B, 2), at(B, 3)] },
    { id: 'of one slot', within: { slot: doneRecord(1).slot }, places: [at(B, 2), at(B, 3)] },
    { id: 'of a type without records', within: { types: ['settled'] }, places: [] },
  ];
  for (const { id, within, places } of CASES) {
    test(`records are found: ${id}`, () => {
      assert.deepEqual(listRecordPositions(eventId(1), tablesWith(rowOf(RECORDS)), within), places);
    });
  }

  test('an unknown event has none', () => {
    assert.deepEqual(listRecordPositions(eventId(2), tablesWith(rowOf(RECORDS))), []);
  });
});
