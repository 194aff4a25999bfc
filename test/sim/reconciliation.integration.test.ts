import assert from 'node:assert/strict';
import { test } from 'node:test';
import { APP, OUTSIDER, PRIVATE_MEMBER, READER } from './month/accounts.ts';
import { type Plan, planOf } from './reconciliation/plan.ts';
import { REVIEW_PLANT_NAMES, type ReviewPlant } from './reconciliation/plants.ts';
import { RISKY_PATH } from './reconciliation/reviewer.ts';
import { runReviews } from './reconciliation/run.ts';

/** Together they reach all situations. The suite `simulator` runs more. */
const SEEDS = [1, 6, 7, 11, 13, 14, 16, 17, 18, 20, 24, 29, 33, 70, 71, 84];
const prefix = (start: string, names: readonly string[]) => names.map((name) => `${start} ${name}`);
const COMMENTERS = ['bob', 'author', PRIVATE_MEMBER, OUTSIDER, READER, APP];
const SITUATIONS = [
  ...['open', 'copy', 'push', 'force push', 'draft', 'close', 'label', 'base', 'settings', 'threads'],
  ...['rename', 'restart', 'model', 'expire', 'rescue', 'reconciled', 'command in model text', 'requested specialist'],
  ...['move', 'executable', 'link', 'merge', 'reviewed after its merge'],
  ...['older node', 'node without a model', 'node without a credential', 'split'],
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

const OPEN = { do: 'open', change: 'flaw', thenMs: 20_000 } as const;
const PLANTED: Record<ReviewPlant, Omit<Plan, 'seed'>> = {
  'a skip counts as a review': {
    reviews: { drafts: false },
    steps: [
      { ...OPEN, isDraft: true },
      { do: 'draft', pull: 0 },
    ],
  },
  'the diff has only its first file': {
    steps: [
      { ...OPEN, change: 'line' },
      { do: 'push', pull: 0, change: 'line', path: 'src/price.ts' },
    ],
  },
  'everybody may approve': { steps: [OPEN, { do: 'override', pull: 0, form: 'hash', by: READER }] },
  'the check does not wait for a specialist': {
    reviewers: 'one',
    steps: [{ ...OPEN, change: 'line', path: RISKY_PATH }],
  },
  'the diff has no modes': {
    steps: [
      { ...OPEN, change: 'line' },
      { do: 'link', pull: 0 },
    ],
  },
  'the diff has no positions': {
    steps: [
      { ...OPEN, change: 'line' },
      { do: 'move', pull: 0, thenMs: 20_000 },
      { do: 'move', pull: 0 },
    ],
  },
  'nobody else has ever pushed': {
    reviews: { authors: ['!ada'] },
    steps: [OPEN, { do: 'push', pull: 0, by: 'bob', change: 'line', webhooks: [] }],
  },
  'a merge looks like a closing': {
    steps: [
      { do: 'model', failure: 'unavailable' },
      OPEN,
      { do: 'override', pull: 0, form: 'hash', thenMs: 20_000 },
      { do: 'merge', pull: 0 },
    ],
  },
  'the settings are read once': { reviews: { enabled: false }, steps: [OPEN, { do: 'settings', reviews: {} }] },
};

for (const plant of REVIEW_PLANT_NAMES) {
  test(`reconciliation / the property notices that ${plant}`, async () => {
    const { violations } = await runReviews({ seed: 1, ...PLANTED[plant] }, plant);
    assert.match(violations[0] ?? 'no violation', /^#1 (is green|turned green|lacks a review) /);
  });
}
