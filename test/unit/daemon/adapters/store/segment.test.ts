import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  encodeSegment,
  readSegment,
  readSegmentHead,
  readSegmentRecords,
  sumRecordBytes,
} from '../../../../../daemon/adapters/store/segment.ts';
import { SegmentCache } from '../../../../../daemon/adapters/store/segment-cache.ts';
import { segmentRowKey } from '../../../../../daemon/adapters/store/tables.ts';
import { batchOf, LOG } from '../../../../fakes/batches.ts';

const plain = (bytes: readonly Uint8Array[]) => bytes.map((each) => Buffer.from(each).toString());

describe('store / segment', () => {
  const key = segmentRowKey(LOG, 4);
  const batch = { ...batchOf(4, 7), records: [Buffer.from('one'), Buffer.alloc(0), Buffer.from('drei ü')] };
  const segment = readSegment(key, encodeSegment(batch).value);

  test('restores the records and the head', () => {
    assert.deepEqual([segment.from, segment.end], [4, 7]);
    assert.deepEqual(plain(readSegmentRecords(segment)), ['one', '', 'drei ü']);
    const { origin, epoch, length, hash, signature } = readSegmentHead(key, segment);
    assert.deepEqual({ origin, epoch, length }, { ...LOG, length: 7 });
    assert.deepEqual(plain([hash, signature]), plain([batch.head.hash, batch.head.signature]));
  });

  test('returns a part of the records', () => {
    assert.deepEqual(plain(readSegmentRecords(segment, 6)), ['drei ü']);
    assert.deepEqual(plain(readSegmentRecords(segment, 4, 6)), ['one', '']);
    assert.deepEqual([sumRecordBytes(segment), sumRecordBytes(segment, 5)], [10, 7]);
  });

  test('reports a truncated segment, wherever it was cut', () => {
    const { value } = encodeSegment(batch);
    for (let length = 0; length < value.length; length++) {
      assert.throws(() => readSegmentRecords(readSegment(key, value.subarray(0, length))), RangeError, `${length}`);
    }
  });
});

describe('store / segment cache', () => {
  const of = (from: number, end: number, bytes = 10) => ({ from, end, value: Buffer.alloc(bytes) });

  test('finds the segment of a place, in whatever order segments were added', () => {
    const cache = new SegmentCache(1_000);
    for (const segment of [of(10, 12), of(0, 4), of(4, 5)]) cache.add('a', segment);
    const found = [0, 3, 4, 5, 9, 10, 11, 12].map((place) => cache.find('a', place)?.from);
    assert.deepEqual(found, [0, 0, 4, undefined, undefined, 10, 10, undefined]);
    assert.equal(cache.find('b', 0), undefined);
  });

  test('evicts the oldest segments but always keeps the last one', () => {
    const cache = new SegmentCache(25);
    cache.add('a', of(5, 6));
    cache.add('b', of(0, 1));
    cache.add('a', of(0, 1));
    assert.deepEqual([cache.find('a', 5), cache.find('b', 0)?.from, cache.find('a', 0)?.from], [undefined, 0, 0]);
    cache.add('a', of(1, 2, 5_000));
    assert.deepEqual([cache.find('a', 0), cache.find('b', 0), cache.find('a', 1)?.end], [undefined, undefined, 2]);
  });

  test('holds no more memory than it counts', () => {
    const cache = new SegmentCache(10_000);
    const segment = encodeSegment(batchOf(0, 2));
    cache.add('a', segment);
    assert.deepEqual(cache.find('a', 0), segment);
    assert.equal(cache.find('a', 0)?.value.buffer.byteLength, segment.value.length);
  });

  test('keeps a segment once that is added twice', () => {
    const cache = new SegmentCache(25);
    for (let i = 0; i < 5; i++) cache.add('a', of(0, 1));
    cache.add('a', of(1, 2));
    assert.deepEqual([cache.find('a', 0)?.from, cache.find('a', 1)?.from], [0, 1]);
  });
});
