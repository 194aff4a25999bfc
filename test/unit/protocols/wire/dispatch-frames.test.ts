import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '../../../../protocols/errors.ts';
import { buildEventId, buildSlotId } from '../../../../protocols/ids.ts';
import {
  decodeDispatchReply,
  decodeDispatchRequest,
  encodeDispatchReply,
  encodeNote,
  encodeOffer,
} from '../../../../protocols/wire/dispatch-frames.ts';
import { encodeFrame } from '../../../../protocols/wire/frames.ts';
import type { Note, OfferReply } from '../../../../protocols/work/dispatch.ts';
import { offerOf } from '../../../mesh/offers.ts';

const work = { eventId: buildEventId('github', '1'), slot: buildSlotId('code-review-general', 'prod-us') };

test('dispatch frames / offer / keeps its number', () => {
  assert.deepEqual(decodeDispatchRequest(encodeOffer(7, offerOf(3)), 'peer'), { ...offerOf(3), id: 7 });
});

const NOTES: readonly Note[] = [
  { type: 'running', ...work, attempt: 2 },
  { type: 'result', ...work, ok: false },
];
for (const note of NOTES) {
  test(`dispatch frames / ${note.type} / is decoded unchanged, without a number`, () => {
    assert.deepEqual(decodeDispatchRequest(encodeNote(note), 'peer'), note);
  });
}

const REPLIES: readonly OfferReply[] = [
  { type: 'accept' },
  { type: 'busy', retryAfterMs: 1_000 },
  { type: 'refuse', reason: 'not here', final: true },
];
for (const reply of REPLIES) {
  test(`dispatch frames / ${reply.type} / keeps the number of its request`, () => {
    assert.deepEqual(decodeDispatchReply(encodeDispatchReply(7, reply), 'peer'), { ...reply, id: 7 });
  });
}

const BAD: readonly { readonly id: string; readonly header: unknown }[] = [
  { id: 'an offer without a number', header: offerOf(1) },
  { id: 'a number below zero', header: { ...offerOf(1), id: -1 } },
  { id: 'an unknown type', header: { type: 'hug', id: 1 } },
  { id: 'a text instead of an object', header: 'offer' },
  { id: 'an answer', header: { type: 'accept', id: 1 } },
];
for (const { id, header } of BAD) {
  test(`dispatch frames / ask / ${id} is malformed`, () => {
    assert.throws(
      () => decodeDispatchRequest(encodeFrame(header), 'peer'),
      (error) => hasCode(error, 'frame-malformed') && error.facts.peer === 'peer',
    );
  });
}

test('dispatch frames / answer / without a number, or of another type, is malformed', () => {
  for (const header of [{ type: 'accept' }, { type: 'busy', id: 1 }, { type: 'offer', id: 1 }]) {
    assert.throws(
      () => decodeDispatchReply(encodeFrame(header), 'peer'),
      (error) => hasCode(error, 'frame-malformed'),
    );
  }
});
