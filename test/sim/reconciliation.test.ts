import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Journal } from '../../roles/ports/store/journal.ts';
import { runReconciliation } from './reconciliation/run.ts';

/** The last two have found a check that passed too early. */
const SEEDS = [...Array.from({ length: 14 }, (_, i) => i + 1), 20, 39];
const SITUATIONS = [
  ...['open', 'push', 'draft', 'close', 'rename', 'restart', 'model', 'expire', 'older node', 'reconciled'],
  ...['passed', 'failed', 'skipped', 'pending'],
];

test('reconciliation / every open head is reviewed once or shows why not, and the check never passes wrongly', async () => {
  const seen = new Set<string>();
  for (const seed of SEEDS) {
    const run = await runReconciliation(seed);
    assert.deepEqual(run.violations, [], `seed ${seed}:\n${run.story.join('\n')}`);
    for (const each of run.seen) seen.add(each);
  }
  assert.deepEqual(
    SITUATIONS.filter((each) => !seen.has(each)),
    [],
  );
});

test('reconciliation / the property notices a skipped task that counts as a review', async () => {
  const forgetSkips = (journal: Journal): Journal => ({
    get epoch() {
      return journal.epoch;
    },
    read: (position) => journal.read(position),
    onCommit: (listener) => journal.onCommit(listener),
    append: (record) =>
      journal.append(record.type === 'done' ? { ...record, result: { ...record.result, leftOut: undefined } } : record),
  });
  for (const seed of SEEDS) {
    const { violations } = await runReconciliation(seed, forgetSkips);
    if (violations.some((each) => each.includes('lacks a review'))) return;
  }
  assert.fail('no seed noticed it');
});
