import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isOnPull, planFortnight } from '../../../bench/fortnight/plan.ts';

test('bench / fortnight / every seed has the published totals', () => {
  for (const seed of [1, 2, 3]) {
    const acts = planFortnight(seed).filter(isOnPull);
    const counts = [...Map.groupBy(acts, ({ kind }) => kind)].map(([kind, all]) => [kind, all.length]);
    const work = { open: 13, push: 24, ci: 37, ready: 2, merge: 6, close: 5 };
    assert.deepEqual(Object.fromEntries(counts), { ...work, review: 31, reply: 30, comment: 46, label: 24 });
    const heads = acts.filter(({ kind }) => kind === 'open' || kind === 'push');
    const flawed = new Set(heads.map(({ item }) => item).filter(({ flaw, isDraft }) => flaw && !isDraft));
    assert.equal(flawed.size, 6);
  }
});

test('bench / fortnight / the seed alone decides the acts', () => {
  assert.deepEqual(planFortnight(1), planFortnight(1));
  assert.notDeepEqual(planFortnight(1), planFortnight(2));
});
