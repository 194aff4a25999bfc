import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BodyMemoryPool } from '../../../../../daemon/web/http/body-memory-pool.ts';
import { hasCode } from '../../../../../protocols/errors.ts';

const never = new AbortController().signal;
const LONG_MS = 60_000;

test('http / body room / who comes first is let in first, a large one too', async () => {
  const room = new BodyMemoryPool({ bytes: 10, waitMs: LONG_MS });
  const order: string[] = [];
  const enter = (name: string, bytes: number) =>
    room.acquire(bytes, never).then((leave) => [order.push(name), leave] as const);
  const [, leave] = await enter('first', 6);
  const large = enter('large', 8);
  const small = enter('small', 1);
  leave(5);
  const [, leaveLarge] = await large;
  leave();
  await small;
  leaveLarge();
  assert.deepEqual(order, ['first', 'large', 'small']);
});

test('http / body room / who waited in vain, or went away, is in nobody’s way', async () => {
  const room = new BodyMemoryPool({ bytes: 10, waitMs: 1 });
  const leave = await room.acquire(9, never);
  await assert.rejects(room.acquire(5, never), (error) => hasCode(error, 'overloaded'));
  const gone = new AbortController();
  const waiting = room.acquire(5, gone.signal);
  gone.abort(new Error('gone'));
  await assert.rejects(waiting, /gone/);
  await room.acquire(1, never);
  leave();
  await room.acquire(9, never);
});
