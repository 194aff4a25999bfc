import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '../../protocols/errors.ts';
import { buildEventId } from '../../protocols/ids.ts';
import type { Budgets } from '../../roles/models/budget.ts';
import { choiceOf, FakeProvider, governed, saying, spenderOf } from '../fakes/governed.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';

const TOOK = { promptTokens: 80, completionTokens: 20, cachedTokens: 0 };
const MILLION = { ...TOOK, promptTokens: 999_980 };
const DAY_TOKENS = 1_000;

/** Returns a mesh of two generals, each with its own models and the same budget. */
async function twoSpenders(budgets: Partial<Budgets> = { day: { tokens: DAY_TOKENS } }, took = TOOK) {
  const mesh = new SimMesh();
  const spenders = [];
  for (const name of ['gen1', 'gen2']) {
    const { boot, disk, runtime } = await mesh.add(name, { roles: ['general'], offers: ['security-general'] });
    const provider = new FakeProvider(() => saying('done', took));
    const options = { small: [choiceOf('p')], providers: { p: provider }, budgets };
    const { model } = governed({ ...options, journal: boot.replica, tables: disk, runtime });
    const ask = async (number: number, outsider?: string) => {
      const messages = [{ role: 'user', text: 'Hm?' }] as const;
      const spender = spenderOf({ eventId: buildEventId('github', `${name}-${number}`), outsider });
      const { signal } = new AbortController();
      await model.turn({ messages, modelClass: 'small', spender, signal });
    };
    spenders.push({ name, provider, ask });
  }
  return { mesh, spenders };
}

test('budgets / another node’s spending counts as soon as its records arrive, and stops further calls (T9)', async () => {
  const { mesh, spenders } = await twoSpenders();
  const [first, second] = spenders;
  assert.ok(first && second);
  await second.ask(0);
  let refused: unknown;
  for (let i = 0; i < 20 && refused === undefined; i++) {
    await mesh.advance(1_000);
    refused = await first.ask(i).then(
      () => undefined,
      (error: unknown) => error,
    );
  }
  assert.ok(hasCode(refused, 'budget-exceeded'), String(refused));
  await mesh.advance(1_000);
  await assert.rejects(second.ask(1), (error) => hasCode(error, 'budget-exceeded'));
  assert.equal(second.provider.calls.length, 1, 'it asked nobody once the other had spent the rest');
  const spent = 100 * (first.provider.calls.length + second.provider.calls.length);
  assert.ok(spent <= DAY_TOKENS && spent > DAY_TOKENS - 300, `${spent}`);
});

test('budgets / disconnected nodes may each spend the whole budget, and once reconnected neither may spend more', async () => {
  const { mesh, spenders } = await twoSpenders();
  mesh.cut('gen2');
  for (const { ask } of spenders) for (let i = 0; i < 6; i++) await ask(i);
  await mesh.mend('gen2');
  await mesh.advance(60_000);
  for (const { ask } of spenders) await assert.rejects(ask(6), (error) => hasCode(error, 'budget-exceeded'));
});

test('budgets / outsiders share one allowance on all nodes, of which each gets a tenth (T9)', async () => {
  const { mesh, spenders } = await twoSpenders({}, MILLION);
  const [first, second] = spenders;
  assert.ok(first && second);
  const isRefused = (whose: RegExp) => (error: unknown) =>
    hasCode(error, 'allowance-spent') && whose.test(error.message);
  await first.ask(0, 'author-0');
  await mesh.advance(1_000);
  await assert.rejects(second.ask(0, 'author-0'), isRefused(/the external contributor author-0/));
  for (let i = 1; i < 10; i++) await second.ask(i, `author-${i}`);
  await mesh.advance(1_000);
  await assert.rejects(first.ask(10, 'newcomer'), isRefused(/all external contributors/));
  await first.ask(11);
});

test('budgets / the allowance can be raised, or removed', async () => {
  for (const outsiders of [{ tokens: 200_000_000 }, {}]) {
    const [first] = (await twoSpenders({ outsiders }, MILLION)).spenders;
    for (let i = 0; i < 12; i++) await first?.ask(i, 'sam');
    assert.equal(first?.provider.calls.length, 12);
  }
});
