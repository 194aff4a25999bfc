import assert from 'node:assert/strict';
import { test } from 'node:test';
import { READER } from './month/accounts.ts';
import { type Plan, planOf } from './reconciliation/plan.ts';
import { REVIEW_PLANT_NAMES, type ReviewPlant } from './reconciliation/plants.ts';
import { RISKY_PATH } from './reconciliation/reviewer.ts';
import { runReviews } from './reconciliation/run.ts';

test('reconciliation / the property holds for a random plan (W12)', async () => {
  const { violations } = await runReviews(planOf(1));
  assert.deepEqual(violations, [], `npm run sim -- --reviews --seed 1 --story\n${violations[0]}`);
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
