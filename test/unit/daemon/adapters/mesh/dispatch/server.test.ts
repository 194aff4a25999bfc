import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serveDispatch } from '../../../../../../daemon/adapters/mesh/dispatch/server.ts';
import { encodeOffer } from '../../../../../../protocols/wire/dispatch-frames.ts';
import { peerNamed } from '../../../../../fakes/cards.ts';
import { manualRuntime, settled } from '../../../../../fakes/manual-runtime.ts';
import { offerOf } from '../../../../../mesh/offers.ts';

/** A peer that reads an answer only when the test lets it. */
function answering() {
  const unread: (() => void)[] = [];
  let offers = 0;
  const link = {
    peer: peerNamed('rival'),
    send: () => new Promise<void>((read) => unread.push(read)),
    close: () => {},
  };
  const offer = async () => {
    offers += 1;
    return { type: 'busy', retryAfterMs: 1 } as const;
  };
  const handler = serveDispatch(link, { offer, note: () => {} }, manualRuntime().log);
  const read = async () => {
    unread.shift()?.();
    await settled();
  };
  return { handler, unread, read, offers: () => offers };
}

test('mesh / dispatcher / a peer that never reads its answers is held back, and goes on once it reads', async () => {
  const { handler, unread, read, offers } = answering();
  let held: unknown;
  let sent = 0;
  for (; held === undefined && sent < 1_000; sent++) {
    held = handler.frame(encodeOffer(sent, offerOf(sent)));
    await settled();
  }
  assert.deepEqual([sent, unread.length], [257, 256]);
  await read();
  assert.deepEqual([offers(), unread.length], [257, 256]);
});

test('mesh / dispatcher / an offer that was held back until the link closed is not taken', async () => {
  const { handler, unread, read, offers } = answering();
  for (let i = 0; i < 257; i++) {
    void handler.frame(encodeOffer(i, offerOf(i)));
    await settled();
  }
  handler.closed();
  while (unread.length > 0) await read();
  assert.equal(offers(), 256);
});
