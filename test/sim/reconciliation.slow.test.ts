import assert from 'node:assert/strict';
import { test } from 'node:test';
import { APP, OUTSIDER, PRIVATE_MEMBER, READER } from './month/accounts.ts';
import { planOf } from './reconciliation/plan.ts';
import { runReviews } from './reconciliation/run.ts';

/** Together they reach all situations. The suite `simulator` runs more. */
const SEEDS = [1, 6, 7, 11, 13, 14, 16, 17, 18, 20, 24, 29, 33, 70, 71, 84];
const prefix = (start: string, names: readonly string[]) => names.map((name) => `${start} ${name}`);
const COMMENTERS = ['bob', 'author', PRIVATE_MEMBER, OUTSIDER, READER, APP];
const SITUATIONS = [
  ...['open', 'copy', 'push', 'force push', 'draft', 'close', 'label', 'base', 'settings', 'threads'],
  ...['rename', 'restart', 'model', 'expire', 'rescue', 'reconciled', 'command in model text', 'requested specialist'],
  ...['move', 'executable', 'link', 'merge', 'reviewed after its merge'],
  ...['two', 'node without a model', 'node without a credential', 'split'],
  ...['push', 'label', 'base', 'settings', 'threads'].map((name) => `${name} without a webhook`),
  ...prefix('opened by', [OUTSIDER, APP]),
  ...prefix('exclusion ended by', ['push', 'label', 'base', 'settings']),
  ...prefix('/mindmesh', ['review', 'review full', 'why', 'pause', 'resume', 'cancel']),
  ...prefix('command', ['in an edit', ...prefix('by', COMMENTERS)]),
  ...prefix('override', ['in an edit', ...prefix('by', COMMENTERS)]),
  ...prefix('override:', ['hash', 'no hash', 'finding', 'thread', 'push before', 'push after']),
  ...prefix('passed:', ['read', 'excluded', 'overridden', 'dismissed']),
  ...prefix('rescued:', ['failure', 'pending', 'shared commit']),
];

test('reconciliation / a green check has a reason, every due review happens, and every check has a way out', async () => {
  const seen = new Set<string>();
  for (const seed of SEEDS) {
    const run = await runReviews(planOf(seed));
    assert.deepEqual(run.violations, [], `npm run sim -- --reviews --seed ${seed} --story\n${run.violations[0]}`);
    for (const each of run.seen) seen.add(each);
  }
  assert.deepEqual(
    SITUATIONS.filter((each) => !seen.has(each)),
    [],
  );
});
