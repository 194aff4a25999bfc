import assert from 'node:assert/strict';
import { test } from 'node:test';
import { streamLog } from '../../../../../daemon/adapters/kube/log-stream.ts';
import { type LogConsumer, MAX_LOG_BYTES } from '../../../../../roles/ports/pod-logs.ts';

const QUERY = { namespace: 'shop', pod: 'a', container: 'b', previous: false };

/** Streams a log that repeats a chunk for ever. */
function streamEndless(chunk: Uint8Array, consume: LogConsumer, signal = new AbortController().signal) {
  const stream = async function* () {
    for (;;) yield chunk;
  };
  return streamLog({ stream }, QUERY, consume, signal);
}

test('log stream / stops at the limit of bytes', async () => {
  let chars = 0;
  const end = await streamEndless(Buffer.alloc(2 ** 20, 'x'), (piece) => {
    chars += piece.length;
    return true;
  });
  assert.deepEqual([end, chars], ['too-large', MAX_LOG_BYTES]);
});

test('log stream / several logs pass one piece in each turn of the event loop, and split no character', async () => {
  let [pieces, isSameTurn] = [0, false];
  const consume = (piece: string) => {
    assert.ok(!isSameTurn && /^€+$/.test(piece));
    isSameTurn = true;
    setImmediate(() => {
      isSameTurn = false;
    });
    pieces += 1;
    return pieces < 12;
  };
  const chunk = Buffer.from('€'.repeat(100_000));
  assert.deepEqual(await Promise.all([1, 2, 3].map(() => streamEndless(chunk, consume))), Array(3).fill('complete'));
});

test('log stream / a timeout keeps what was read, and a cancellation does not', async () => {
  const abortWith = (reason: Error) => {
    const controller = new AbortController();
    const consume = () => {
      controller.abort(reason);
      return true;
    };
    return streamEndless(Buffer.from('a\n'), consume, controller.signal);
  };
  assert.equal(await abortWith(new DOMException('late', 'TimeoutError')), 'timeout');
  await assert.rejects(abortWith(new Error('cancelled')), /cancelled/);
});
