import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Prices } from '../../../../roles/models/cost.ts';
import { choiceOf, FakeProvider, governed, saying } from '../../../fakes/governed.ts';
import { manualRuntime, settled } from '../../../fakes/manual-runtime.ts';

function setUp(prices: Prices = { input: 2, output: 10, cachedInput: 0.1 }) {
  const runtime = manualRuntime();
  const first = Promise.withResolvers<void>();
  const provider = new FakeProvider(async ({ messages }) => {
    if (messages.at(-1)?.text === 'first') await first.promise;
    return saying('ok');
  });
  const { model } = governed({ small: [choiceOf('a', { prices })], providers: { a: provider }, runtime });
  const ask = (shared: string, text: string) =>
    model.turn({
      messages: [
        { role: 'user', text: shared, isShared: true },
        { role: 'user', text },
      ],
      modelClass: 'small',
      signal: new AbortController().signal,
    });
  const sent = async () => {
    await settled();
    return provider.calls.map(({ messages }) => messages.at(-1)?.text);
  };
  return { runtime, provider, first, ask, sent };
}

test('cache warm-up / requests with the same prefix follow the first, and others do not wait', async () => {
  const { first, ask, sent } = setUp();
  const turns = [ask('diff', 'first'), ask('diff', 'second'), ask('another diff', 'other')];
  assert.deepEqual(await sent(), ['first', 'other']);
  first.resolve();
  await Promise.all(turns);
  assert.deepEqual(await sent(), ['first', 'other', 'second']);
});

test('cache warm-up / a first request that is slow or fails holds the others for five seconds at most', async () => {
  const { runtime, first, ask, sent } = setUp();
  const turns = Promise.allSettled([ask('diff', 'first'), ask('diff', 'second')]);
  await sent();
  await runtime.advance(5_000);
  assert.deepEqual(await sent(), ['first', 'second']);
  first.reject(new Error('broken'));
  assert.deepEqual(
    (await turns).map(({ status }) => status),
    ['rejected', 'fulfilled'],
  );
});

test('cache warm-up / nobody waits for a model whose cache saves nothing', async () => {
  const { first, ask, sent } = setUp({ input: 0, output: 0 });
  const turns = [ask('diff', 'first'), ask('diff', 'second')];
  assert.deepEqual(await sent(), ['first', 'second']);
  first.resolve();
  await Promise.all(turns);
});

test('cache warm-up / a new prefix is written only while enough prefixes are sent again', async () => {
  const { runtime, provider, ask } = setUp({ input: 2, output: 10, cachedInput: 0.2, cacheWrite: 2.5 });
  /** Returns for each request whether it may write. */
  const review = async (requests: number) => {
    const diff = `diff ${provider.calls.length}`;
    for (let turn = 0; turn < requests; turn++) await ask(diff, `turn ${turn}`);
    await runtime.advance(600_000);
    return provider.calls.slice(-requests).map(({ isSingleUse }) => !isSingleUse);
  };
  for (let reviews = 0; reviews < 10; reviews++) assert.deepEqual(await review(1), [true]);
  assert.deepEqual(await review(1), [false]);
  // At these prices, writing pays off if 22 % are read again.
  for (let reviews = 0; reviews < 4; reviews++) assert.deepEqual(await review(3), [false, true, true]);
  assert.deepEqual(await review(1), [true]);
});
