import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as z from 'zod';
import { hasCode } from '../../../../../protocols/errors.ts';
import { LIMITS } from '../../../../../protocols/names.ts';
import { decodeFrame, encodeFrame } from '../../../../../protocols/wire/frames.ts';
import type { Have, StoredLengths } from '../../../../../protocols/wire/log-sync.ts';
import { decodeLogFrame, encodeHave, encodeMore, limitListedLogs } from '../../../../../roles/replica/sync/frames.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';

const WRITER = peerNamed('writer');
const STORED: StoredLengths = [[WRITER, epochNumber(1), 7]];

describe('replica / log frames', () => {
  test('a request for the next batch says what is stored, and decodes to the same', () => {
    assert.deepEqual(decodeLogFrame(encodeMore(STORED), WRITER), { type: 'more', stored: STORED, enough: [] });
  });

  test('a reader of the previous build reports nothing, which is no claim', () => {
    assert.deepEqual(decodeLogFrame(encodeFrame({ type: 'more' }), WRITER), { type: 'more', stored: [], enough: [] });
  });

  test('a writer of the previous build ignores it', () => {
    const before = z.object({ type: z.literal('more') });
    assert.deepEqual(before.parse(decodeFrame(encodeMore(STORED), WRITER).header), { type: 'more' });
  });

  test('ignores the `window` that releases send beside `batches`', () => {
    const have = { type: 'have', logs: [], batches: 16 };
    assert.deepEqual(decodeLogFrame(encodeFrame({ ...have, window: 6 }), WRITER), { type: 'have', have });
  });

  test('a list of more logs than a frame holds leaves out the shortest', () => {
    const logs = Array.from({ length: 13_000 }, (_, i): Have['logs'][number] => {
      return [WRITER, epochNumber(i), i % 2 === 0 ? 1_000_000 : 1, 'f'.repeat(16)];
    });
    const listed = limitListedLogs(logs);
    assert.ok(encodeHave({ type: 'have', logs: listed }).length < LIMITS.frameBytes);
    assert.equal(listed.filter(([, , length]) => length > 1).length, 6_500);
    assert.deepEqual(limitListedLogs(logs.slice(0, 100)), logs.slice(0, 100));
  });

  const wrong: { id: string; stored: unknown }[] = [
    { id: 'a negative length', stored: [[WRITER, epochNumber(1), -1]] },
    { id: 'a length that is no number', stored: [[WRITER, epochNumber(1), '7']] },
    { id: 'an invalid peer', stored: [['somebody', epochNumber(1), 7]] },
    { id: 'an invalid epoch', stored: [[WRITER, 'yesterday', 7]] },
    { id: 'a value that is no list', stored: 'everything' },
    { id: 'a list that is too long', stored: Array.from({ length: 1_000 }, () => STORED[0]) },
  ];
  for (const { id, stored } of wrong) {
    test(`${id} is refused`, () => {
      assert.throws(
        () => decodeLogFrame(encodeFrame({ type: 'more', stored }), WRITER),
        (error) => hasCode(error, 'frame-malformed'),
      );
    });
  }
});
