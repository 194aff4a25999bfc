import assert from 'node:assert/strict';
import { test } from 'node:test';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { NODES } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { openReviewDesk, REVIEWERS } from './reconciliation/desk.ts';

const ANSWER_MS = 30_000;
/** Other generals comment on a merge too. */
const ONLY_REVIEWERS = NODES.map((node) => (node.role === 'general' ? { ...node, offers: REVIEWERS } : node));

/** Opens a pull request, and returns while the model reads it. */
async function startReview(code: string) {
  const { mesh, github, habit } = await openReviewDesk({ reviewers: 'one', nodes: ONLY_REVIEWERS });
  habit.delayMs = ANSWER_MS;
  const number = github.openPull('ada', { branch: 'cart', files: { 'src/cart.ts': filler('cart', 2) + code } });
  await mesh.pass(ANSWER_MS / 3);
  return {
    github,
    number,
    /** Returns the comments of the mesh. */
    finish: async () => {
      await mesh.pass(6 * ANSWER_MS);
      return github.comments.flatMap(({ by, body }) => (by === BOT ? body : []));
    },
  };
}

test('merged early / the findings of a review that ends after the merge are posted', async () => {
  const { github, number, finish } = await startReview(flaw('total'));
  github.close(number, 'ada', true);
  const [summary = '', ...others] = await finish();
  assert.match(summary, /^### 1 serious finding\n.*Flaw total.*in a new pull request/s);
  assert.doesNotMatch(summary, /before merging|Push a fix|\/mindmesh/);
  assert.deepEqual([others, github.threadsOf(number).length], [[], 1]);
});

test('merged early / they are also posted if a commit that nobody read was merged with them', async () => {
  const { github, number, finish } = await startReview(flaw('total'));
  github.push(number, { 'src/basket.ts': filler('basket', 2) });
  github.close(number, 'ada', true);
  assert.match((await finish()).join(), /^### 1 serious finding.*Flaw total/s);
});

test('merged early / a clean review posts nothing, and neither does that of an abandoned pull request', async () => {
  for (const [code, isMerged] of [
    ['', true],
    [flaw('total'), false],
  ] as const) {
    const { github, number, finish } = await startReview(code);
    github.close(number, 'ada', isMerged);
    assert.deepEqual([await finish(), github.threadsOf(number)], [[], []]);
  }
});
