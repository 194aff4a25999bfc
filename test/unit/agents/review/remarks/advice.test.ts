import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planReview } from '../../../../../agents/review/publishing/plan.ts';
import { selectAdvice } from '../../../../../agents/review/remarks/advice.ts';
import { collectRemarks, type Review } from '../../../../../agents/review/remarks/remarks.ts';
import type { Finding } from '../../../../../protocols/work/result.ts';
import { ManualClock } from '../../../../fakes/manual-runtime.ts';
import { asks, PullWorld, reviewNode, type Said, says } from '../../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../../fakes/reviews.ts';

const SHIP = { summary: 'Ship: it only adds an index.', note: { title: 'Deployment', advises: true } } as const;
const HOLD = {
  ...SHIP,
  summary: 'Hold: the column is missing.',
  rollout: 'hold',
  recommendations: ['Migrate first, @ops.'],
} satisfies Said;

const MINOR = { ...FAULT, severity: 'medium' } as const;

async function publish(general: string, said: Said): Promise<string> {
  const [clock, world] = [new ManualClock(), new PullWorld()];
  const node = await reviewNode('a', { clock, world });
  await asks(node, 1, [general]);
  await says(node, 1, general, said, true);
  await clock.advance(1_000);
  return world.texts('comment').join();
}

test('review / advice / a hold appears under the heading, even without findings, and mentions nobody', async () => {
  const summary = await publish('deployment', { ...HOLD, findings: [] });
  assert.match(summary, /^### .*\n\n\*\*Rollout advice:\*\* Hold: the column is missing\. Migrate first/);
  assert.doesNotMatch(summary, / @ops/);
});

test('review / advice / other advice is shown with remarks, but causes no comment by itself', async () => {
  assert.match(await publish('deployment', { ...SHIP, findings: [MINOR] }), /\*\*Rollout advice:\*\* Ship/);
  assert.equal(await publish('deployment', { ...SHIP, findings: [] }), '');
  assert.equal(await publish('metrics', { ...HOLD, findings: [] }), '');
});

test('review / advice / while a serious finding is open, only a hold is shown, in any language', () => {
  const select = (general: string, said: Said, finding: Finding = FAULT) => {
    const reviews = [reviewOf('code-review', [finding]), reviewOf(general, [], said)];
    return selectAdvice(reviews, collectRemarks(reviews)).length;
  };
  for (const rollout of ['ship', 'ship-in-steps', undefined] as const)
    assert.equal(select('deployment', { ...SHIP, summary: 'Ausliefern.', rollout }), 0);
  assert.equal(select('release', SHIP), 0);
  assert.equal(select('deployment', { ...HOLD, summary: 'Zurückhalten.' }), 1);
  assert.equal(select('metrics', { ...SHIP, summary: 'Adds a counter.' }), 1);
  assert.equal(select('deployment', SHIP, { ...FAULT, kind: 'test' }), 1);
});

test('review / advice / the newest of a model counts, while its findings are open', () => {
  const hold = reviewOf('deployment', [MINOR], HOLD);
  const select = (...reviews: Review[]) => selectAdvice(reviews, collectRemarks(reviews)).map(({ head }) => head);
  assert.deepEqual(select(hold, reviewOf('deployment', [], { ...SHIP, head: HEADS[1] })), [HEADS[1]]);
  assert.deepEqual(select(hold, reviewOf('deployment', [], { engine: 'offline-rules', head: HEADS[1] })), [HEADS[0]]);
  assert.deepEqual(select(reviewOf('deployment', [], { ...HOLD, note: {} })), []);
  assert.deepEqual(selectAdvice([hold], []), []);
});

test('review / advice / the decision about the rollout causes a comment, and recommendations do not', async () => {
  for (const rollout of ['hold', undefined] as const)
    assert.match(await publish('deployment', { ...HOLD, rollout, recommendations: [], findings: [] }), /Hold/);
  for (const rollout of ['ship', undefined] as const)
    assert.equal(await publish('deployment', { ...SHIP, rollout, recommendations: ['Watch it.'], findings: [] }), '');
});

test('review / advice / a hold is posted even if the repository shows only lines', () => {
  const plan = (said: Said) =>
    planReview({
      remarks: [],
      settings: { severity: 'low', show: 'lines' },
      allowed: { comment: true, review: true, check: false, verdicts: false },
      isReviewed: false,
      hasPublished: false,
      advice: selectAdvice([reviewOf('deployment', [], said)], []),
    }).summary;
  assert.deepEqual([plan(HOLD), plan(SHIP)], ['comment', undefined]);
});

test('review / advice / after a push that only reviewers read, it is marked as possibly outdated', async () => {
  const [clock, world] = [new ManualClock(), new PullWorld()];
  const node = await reviewNode('a', { clock, world });
  await asks(node, 1, ['deployment']);
  await says(node, 1, 'deployment', { ...HOLD, findings: [] }, true);
  await clock.advance(1_000);
  world.pull.head = { ref: 'work', sha: HEADS[1], repository: 'acme/app' };
  await asks(node, 2, ['security']);
  await says(node, 2, 'security', { findings: [], head: HEADS[1] }, true);
  await clock.advance(1_000);
  assert.match(
    world.texts('comment').join(),
    /Rollout advice \(about the earlier commit `1{7}`, may be outdated\):\*\* Hold/,
  );
});
