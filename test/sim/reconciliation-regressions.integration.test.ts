import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MINUTE_MS } from '../../protocols/time.ts';
import { OUTSIDER } from './month/accounts.ts';
import type { Plan, Step } from './reconciliation/plan.ts';
import { runReviews } from './reconciliation/run.ts';

const OPEN: Step = { do: 'open', change: 'flaw', thenMs: 20_000 };
const BUSY: Step[] = [{ do: 'model', delayMs: MINUTE_MS }, ...Array<Step>(3).fill({ do: 'open', change: 'line' })];

/** The shortest stories of what the property of reviews has found. */
const STORIES: Readonly<Record<string, Omit<Plan, 'seed'>>> = {
  'a label that excluded the pull request is removed': {
    reviews: { labels: ['!wip'] },
    steps: [
      { ...OPEN, change: 'line' },
      { do: 'label', pull: 0 },
      { do: 'push', pull: 0, change: 'flaw', thenMs: 20_000 },
      { do: 'label', pull: 0 },
    ],
  },
  'the settings end an exclusion without a webhook': {
    reviews: { enabled: false },
    steps: [OPEN, { do: 'settings', reviews: {}, webhooks: [] }],
  },
  'the settings select a path that was excluded': {
    reviews: { paths: ['!tools/**'] },
    steps: [
      { ...OPEN, change: 'line' },
      { do: 'push', pull: 0, change: 'flaw', path: 'tools/build.ts', thenMs: 20_000 },
      { do: 'settings', reviews: {} },
    ],
  },
  'the settings exclude the remaining files of a change that was read in part': {
    reviews: { paths: ['!tools/**'] },
    steps: [
      { ...OPEN, change: 'line' },
      { do: 'push', pull: 0, change: 'line', path: 'tools/build.ts', thenMs: 20_000 },
      { do: 'settings', reviews: { paths: ['!tools/**', '!src/**'] } },
    ],
  },
  'a commit comes after pauseAfterCommits': {
    reviews: { pauseAfterCommits: 1 },
    steps: [
      { ...OPEN, change: 'line' },
      { do: 'push', pull: 0, change: 'flaw' },
    ],
  },
  'a review is requested while the task that will skip it is queued': {
    reviews: { branches: ['main'] },
    steps: [...BUSY, { ...OPEN, base: 'release' }, { do: 'command', pull: 3, text: 'review' }],
  },
  'a request on an unknown pull request finds only excluded files, and a push without a webhook adds another': {
    reviews: { paths: ['!src/**'] },
    steps: [
      { ...OPEN, path: 'src/cart.ts', webhooks: [], thenMs: 1_000 },
      { do: 'command', pull: 0, text: 'review', thenMs: 780_000 },
      { do: 'push', pull: 0, change: 'flaw', path: 'tools/build.ts', webhooks: [] },
    ],
  },
  'one of two nodes has no model': { staff: 'node without a model', steps: [OPEN, OPEN] },
  'one of two nodes has no credential': { staff: 'node without a credential', steps: [OPEN, OPEN] },
  'no node has both a model and a credential': { staff: 'split', steps: [OPEN, OPEN] },
  'the author resolves the thread of a serious finding': { steps: [OPEN, { do: 'threads', pull: 0, by: 'author' }] },
  'a thread is unresolved without a webhook': {
    steps: [OPEN, { do: 'threads', pull: 0, thenMs: 20_000 }, { do: 'threads', pull: 0, webhooks: [] }],
  },
  'a fork has a serious finding, and so no thread': { steps: [{ ...OPEN, by: OUTSIDER }] },
  'the finding of a fork is overridden by its id': {
    steps: [
      { ...OPEN, by: OUTSIDER },
      { do: 'override', pull: 0, form: 'finding' },
    ],
  },
};

for (const [name, plan] of Object.entries(STORIES)) {
  test(`reconciliation / regression / ${name}`, async () => {
    const { violations, story, seen } = await runReviews({ seed: 1, ...plan });
    assert.deepEqual(violations, [], [...story, ...violations].join('\n'));
    assert.ok(
      plan.steps.every((step) => seen.has(step.do)),
      'a step was impossible',
    );
  });
}
