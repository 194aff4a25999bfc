import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runAsking } from './asking/asking-run.ts';

/** Excerpt of what `npm run sim -- --asking` does at full size. */
const SEEDS = [1, 2, 3, 4, 5, 6];
const PATIENT = { timeout: 600_000 };

test('simulator / asking / each child once, no deadlock, nobody left waiting, within the budget', PATIENT, async () => {
  const results = [];
  for (const seed of SEEDS) results.push((await runAsking(seed)).result);
  assert.deepEqual(
    results.flatMap(({ seed, violations }) => violations.map((what) => `seed ${seed}: ${what}`)),
    [],
    'npm run sim -- --asking --story --seed N shows details',
  );
  assert.ok(results.every(({ children }) => children > 0));
  assert.ok(results.some(({ circles }) => circles > 0));
});

test('simulator / asking / teeth / a waiting parent that keeps its place is detected', PATIENT, async () => {
  const { result } = await runAsking(1, 'waiting parent keeps its place');
  assert.ok(result.counts.deadlocks + result.counts.leftWaiting > 0);
});
