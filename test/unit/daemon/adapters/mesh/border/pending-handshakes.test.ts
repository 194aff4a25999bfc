import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LIMITS } from '../../../../../../daemon/adapters/mesh/border/limits.ts';
import { PendingHandshakes } from '../../../../../../daemon/adapters/mesh/border/pending-handshakes.ts';
import { parsePeerId } from '../../../../../../protocols/ids.ts';
import { FakeStream } from '../../../../../fakes/fake-stream.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';

const PEER = parsePeerId('12D3KooWEyoppNCUx8Yx66oV9fJnriXwCcXwDDUA2kj6vnc6iDEp');

test('border / strangers / one more than allowed closes the oldest', () => {
  const strangers = new PendingHandshakes({ runtime: manualRuntime(), tooSlow: () => undefined });
  const streams = Array.from({ length: LIMITS.strangers + 2 }, () => new FakeStream(PEER));
  for (const { connection } of streams) strangers.opened(connection);
  assert.deepEqual(
    streams.flatMap(({ status }, at) => (status === 'closed' ? [at] : [])),
    [0, 1],
  );
});

test('border / strangers / who is admitted in time stays', async () => {
  const runtime = manualRuntime();
  const slow: unknown[] = [];
  const strangers = new PendingHandshakes({ runtime, tooSlow: (connection) => slow.push(connection) });
  const [admitted, silent] = [new FakeStream(PEER), new FakeStream(PEER)];
  for (const { connection } of [admitted, silent]) strangers.opened(connection);
  await runtime.advance(LIMITS.helloMs - 1);
  strangers.forget(admitted.connection);
  await runtime.advance(1);
  assert.deepEqual([admitted.status, silent.status], ['open', 'closed']);
  assert.deepEqual(slow, [silent.connection]);
});
