import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '../../../../protocols/errors.ts';
import { buildEventId } from '../../../../protocols/ids.ts';
import type { Budgets } from '../../../../roles/models/budget.ts';
import { maxPromptTokens, ZERO_AMOUNT } from '../../../../roles/models/cost.ts';
import { Spending } from '../../../../roles/models/spending.ts';
import { choiceOf, FakeProvider, governed, NO_BUDGETS, saying, spenderOf } from '../../../fakes/governed.ts';
import { countingMeter, manualRuntime, seeded, settled } from '../../../fakes/manual-runtime.ts';

const never = new AbortController().signal;
const tokens = (count: number) => ({ nanoUsd: 0, tokens: count });

function purse(limit: number, spent = 0) {
  const meter = countingMeter();
  const records = { spent };
  const spending = new Spending(
    { ...NO_BUDGETS, day: { tokens: limit } },
    { spentOf: () => ({ ...ZERO_AMOUNT, tokens: records.spent }), runtime: manualRuntime(), meter },
  );
  const reserve = (count: number, signal = never) => spending.reserve(spenderOf(), tokens(count), signal);
  return { reserve, records, meter };
}

test('models / spending / a call that cannot fit is refused at once, with what is left', async () => {
  const { reserve, meter } = purse(100, 70);
  await assert.rejects(reserve(31), (error) => {
    return (
      hasCode(error, 'budget-exceeded') && /30 tokens of 100 tokens are left for the day.*31 tokens/.test(error.message)
    );
  });
  assert.equal(meter.total('mindmesh_model_refused_total', { scope: 'day' }), 1);
});

test('models / spending / a call that only fits after others have ended waits for them', async () => {
  const { reserve } = purse(100);
  const first = await reserve(60);
  let isIn = false;
  const second = reserve(60).then((reservation) => {
    isIn = true;
    return reservation;
  });
  await settled();
  assert.equal(isIn, false, 'both together would be too much');
  first.charge(tokens(20));
  await settled();
  assert.equal(isIn, true, 'the first one cost less than reserved');
  (await second).end();
});

test('models / spending / a waiting call is refused once the records leave no room', async () => {
  const { reserve, records } = purse(100);
  const first = await reserve(60);
  const second = reserve(60);
  records.spent = 60;
  first.end();
  await assert.rejects(second, (error) => hasCode(error, 'budget-exceeded'));
});

test('models / spending / a waiting call ends when it is aborted', async () => {
  const { reserve } = purse(100);
  await reserve(60);
  const leaving = new AbortController();
  const second = reserve(60, leaving.signal);
  leaving.abort(new Error('it leaves'));
  await assert.rejects(second, /it leaves/);
});

test('models / spending / the amount stays reserved between the answer and its record', async () => {
  const { reserve } = purse(100);
  const first = await reserve(60);
  first.charge(tokens(50));
  let isIn = false;
  void reserve(60).then(() => {
    isIn = true;
  });
  await settled();
  assert.equal(isIn, false);
});

test('models / spending / a call that exceeds a whole day’s budget is another error, because no new day fixes it', async () => {
  const { reserve } = purse(100, 70);
  await assert.rejects(reserve(101), (error) => {
    return hasCode(error, 'budget-too-small') && /may use 101 tokens, and the limit is 100 tokens/.test(error.message);
  });
});

test('models / spending / several calls stay within this node’s share, while a single one may use all that is left', async () => {
  const spending = new Spending(
    { ...NO_BUDGETS, day: { tokens: 100 } },
    { spentOf: () => ZERO_AMOUNT, sharersOf: () => 4, runtime: manualRuntime(), meter: countingMeter() },
  );
  const reserve = (count: number) => spending.reserve(spenderOf(), tokens(count), never);
  const first = await reserve(12);
  await reserve(13);
  let isIn = false;
  const third = reserve(1).then(() => {
    isIn = true;
  });
  await settled();
  assert.equal(isIn, false, 'a quarter of 100 is reserved');
  first.end();
  await third;
  const alone = new Spending(
    { ...NO_BUDGETS, day: { tokens: 100 } },
    { spentOf: () => ZERO_AMOUNT, sharersOf: () => 4, runtime: manualRuntime(), meter: countingMeter() },
  );
  await alone.reserve(spenderOf(), tokens(100), never);
});

/** Calls of random size that begin, answer and are recorded in random order. */
async function spree(seed: number) {
  const random = seeded(seed);
  const below = (end: number) => Math.floor(random() * end);
  const waitALittle = async () => {
    for (let turns = below(4); turns > 0; turns--) await settled();
  };
  const provider = new FakeProvider(async (call) => {
    await waitALittle();
    const promptTokens = below(maxPromptTokens({ messages: call.messages }));
    return saying('done', { promptTokens, completionTokens: below(call.maxTokens + 1), cachedTokens: 0 });
  });
  const budgets = {
    day: { usd: 0.006 },
    perGeneral: { tokens: 3_000 },
    repositories: { 'acme/b': { usd: 0.001, tokens: 900 } },
  };
  const { model, log } = governed({ small: [choiceOf('p')], providers: { p: provider }, budgets });
  const append = log.append.bind(log);
  log.append = async (record) => {
    await waitALittle();
    return append(record);
  };
  const outcomes = await Promise.all(
    Array.from({ length: 40 }, async (_, i) => {
      await waitALittle();
      const spender = spenderOf({
        eventId: buildEventId('github', String(i % 20)),
        general: ['x-general', 'y-general'][below(2)] ?? 'x-general',
        repository: ['acme/a', 'acme/b', ''][below(3)] ?? '',
      });
      const messages = [{ role: 'user', text: `${i} ${'word '.repeat(below(60))}` }] as const;
      const asked = { messages, modelClass: 'small', spender, signal: never } as const;
      return model.turn(asked).then(
        () => 'answered',
        (error: unknown) => (hasCode(error, 'budget-exceeded') ? 'refused' : String(error)),
      );
    }),
  );
  await settled();
  return { outcomes, log, calls: provider.calls.length };
}

for (const [what, most, together] of [
  ['no more than is left', 10, 300],
  ['or one call each', 100, 500],
] as const) {
  test(`models / spending / five nodes that begin at once reserve ${what}`, async () => {
    const parts = { spentOf: () => tokens(700), sharersOf: () => 5, runtime: manualRuntime(), meter: countingMeter() };
    let aside = 0;
    for (let node = 0; node < 5; node++) {
      const spending = new Spending({ ...NO_BUDGETS, day: { tokens: 1_000 } }, parts);
      const begin = async () => {
        await spending.reserve(spenderOf(), tokens(most), never);
        aside += most;
      };
      for (let call = 0; call < 40; call++) void begin();
    }
    await settled();
    assert.equal(aside, together);
  });
}

for (let seed = 1; seed <= 30; seed++) {
  test(`models / spending / no limit is ever exceeded, whatever the order of calls (${seed})`, async () => {
    const { outcomes, log, calls } = await spree(seed);
    assert.deepEqual([...new Set(outcomes)].sort(), ['answered', 'refused']);
    const answered = outcomes.filter((outcome) => outcome === 'answered').length;
    assert.equal(calls, answered, 'refused calls were not made');
    const sum = (of: (record: (typeof log.records)[number]) => boolean) =>
      log.records.filter(of).reduce(
        (total, { promptTokens, completionTokens, costNanoUsd }) => ({
          tokens: total.tokens + promptTokens + completionTokens,
          usd: total.usd + costNanoUsd / 1e9,
        }),
        { tokens: 0, usd: 0 },
      );
    assert.ok(sum(() => true).usd <= 0.006);
    for (const general of ['x-general', 'y-general']) {
      assert.ok(sum((record) => record.general === general).tokens <= 3_000);
    }
    const ofB = sum((record) => record.repository === 'acme/b');
    assert.ok(ofB.usd <= 0.001 && ofB.tokens <= 900);
  });
}

function inheriting(own: Partial<Budgets>, announced: Partial<Budgets>) {
  const inherited = () => [{ node: 'home', budgets: { ...NO_BUDGETS, ...announced } }];
  const parts = { spentOf: () => ZERO_AMOUNT, runtime: manualRuntime(), meter: countingMeter() };
  return new Spending({ ...NO_BUDGETS, ...own, inherited }, parts);
}

test('models / spending / the lowest budget holds, own or inherited, and a refusal names its node (T16)', async () => {
  const spender = spenderOf();
  const [low, high] = [{ perGeneral: { tokens: 10 } }, { generals: { [spender.general]: { tokens: 100 } } }];
  assert.equal(inheriting(low, high).getRemaining(spender).tokens, 10);
  await assert.rejects(inheriting(high, low).reserve(spender, tokens(11), never), {
    fix: /model\.budgets\.perGeneral of the node home/,
  });
});

test('models / spending / a budget that two nodes set is reserved once', async () => {
  const spending = inheriting({ day: { tokens: 100 } }, { day: { tokens: 100 } });
  await spending.reserve(spenderOf(), tokens(50), never);
  await spending.reserve(spenderOf(), tokens(50), AbortSignal.abort());
});

test('models / spending / the default allowance does not undercut an inherited one', () => {
  const outsider = { ...spenderOf(), outsider: 'carol' };
  assert.equal(inheriting({}, { outsiders: {} }).getRemaining(outsider).tokens, Number.POSITIVE_INFINITY);
  assert.ok(Number.isFinite(inheriting({}, {}).getRemaining(outsider).tokens));
});
