import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RECONCILE_INTERVAL_MS } from '../../agents/review/reconcile/reconciler.ts';
import { HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import { filler, flaw, flawReview } from '../fakes/flaw-finder.ts';
import { NODES, type OfficeOptions } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { MODEL_FAILURES, openReviewDesk } from './reconciliation/desk.ts';

const CLEAN = { 'src/cart.ts': filler('cart', 2) };
const FLAWED = { 'src/cart.ts': filler('cart', 2) + flaw('index') };
const ROUND_MS = RECONCILE_INTERVAL_MS + 2 * MINUTE_MS;

/** Opens a desk whose repository has `reviews.once`, and whose model reports flaws with this severity. */
async function openDesk(options: OfficeOptions = {}, severity = 'high') {
  const model = { calls: 0 };
  const desk = await openReviewDesk({ reviewers: 'one', ...options }, (prompt) => {
    // These two generals read the pushes to a branch, and review nothing.
    if (!/You are (?:analytics|metrics)-general/.test(prompt)) model.calls += 1;
    const review = flawReview(prompt);
    return { ...review, findings: review.findings.map((each) => ({ ...each, severity })), labels: [] };
  });
  const { mesh, github, checkAt } = desk;
  github.settings = 'reviews:\n  once: true\n';
  const headOf = (number: number) => github.stateOf(number).head;
  let pushes = 0;
  return {
    ...desk,
    model,
    headOf,
    titleOf: (number: number) => checkAt(headOf(number))?.title ?? '',
    open: async (files: Record<string, string>, ms = MINUTE_MS) => {
      const number = github.openPull('ada', { branch: 'cart', files });
      await mesh.pass(ms);
      return number;
    },
    push: (number: number, files?: Record<string, string>) => {
      pushes += 1;
      github.push(number, files ?? { [`src/more-${pushes}.ts`]: filler(`more${pushes}`, 1) });
      return mesh.pass(MINUTE_MS);
    },
  };
}

const skippedAfter = (head: string) => `Skipped: the last commit read is ${head.slice(0, 7)} (reviews.once)`;

for (const reviewers of ['one', 'all'] as const) {
  test(`review once / five pushes cost no review with reviewers: ${reviewers}, also after a restart (W12)`, async () => {
    const { mesh, github, model, open, push, check, titleOf, headOf, reconciled } = await openDesk({ reviewers });
    const number = await open(CLEAN);
    const [first, calls] = [headOf(number), model.calls];
    assert.match(titleOf(number), /^Reviewed/);
    for (let i = 0; i < 5; i++) {
      await push(number);
      assert.deepEqual([check(number), titleOf(number)], ['success', skippedAfter(first)]);
    }
    for (const { name } of NODES) mesh.killIn(1_000, name);
    await mesh.pass(2 * ROUND_MS);
    github.comment(number, 'ada', '/mindmesh why');
    await mesh.pass(MINUTE_MS);
    const why = github.comments.findLast(({ by }) => by === BOT)?.body ?? '';
    assert.ok(why.includes(`the last commit read is ${first.slice(0, 7)}`), why);
    assert.doesNotMatch(why, /reviewed this commit/);
    assert.deepEqual([model.calls, reconciled()], [calls, []]);
  });
}

test('review once / pushes are read until a fix turns the check green', async () => {
  const { model, open, push, check, titleOf, headOf } = await openDesk();
  const number = await open(FLAWED);
  await push(number);
  assert.equal(check(number), 'failure');
  await push(number, CLEAN);
  assert.deepEqual([check(number), titleOf(number)], ['success', 'Reviewed: no open findings']);
  const [fix, calls] = [headOf(number), model.calls];
  await push(number);
  assert.deepEqual([titleOf(number), model.calls], [skippedAfter(fix), calls]);
});

test('review once / a dismissed finding ends the reviews, until its thread is reopened', async () => {
  const { github, open, push, check, titleOf, headOf } = await openDesk();
  const number = await open(FLAWED);
  const [first, [thread]] = [headOf(number), github.threadsOf(number)];
  assert.ok(thread);
  github.setResolved(thread, 'ada', true);
  await push(number);
  assert.ok(titleOf(number).startsWith(skippedAfter(first)), titleOf(number));
  github.setResolved(thread, 'ada', false);
  await push(number);
  assert.equal(check(number), 'failure');
  await push(number, CLEAN);
  assert.equal(check(number), 'success');
});

for (const how of ['a request', 'disabling the setting']) {
  test(`review once / a skipped commit is read after ${how}`, async () => {
    const { mesh, github, open, push, check } = await openDesk();
    const number = await open(CLEAN);
    await push(number, FLAWED);
    assert.equal(check(number), 'success');
    if (how === 'a request') github.comment(number, 'ada', '/mindmesh review');
    else github.pushSettings('ada', '');
    await mesh.pass(MINUTE_MS);
    assert.equal(check(number), 'failure');
  });
}

test('review once / a draft is read when it is ready', async () => {
  const { mesh, github, model, push, check } = await openDesk();
  const number = github.openPull('ada', { branch: 'cart', files: CLEAN, isDraft: true });
  await push(number, FLAWED);
  assert.deepEqual([check(number), model.calls], ['pending', 0]);
  github.setDraft(number, 'ada', false);
  await mesh.pass(MINUTE_MS);
  assert.equal(check(number), 'failure');
});

for (const severity of ['high', 'medium']) {
  test(`review once / a push around the end of the first review hides no ${severity} finding (W12)`, async () => {
    for (const pushedAfterMs of [0, 5_000, 11_000, 15_000, 25_000]) {
      const { mesh, github, habit, open, push, check } = await openDesk({ reviewers: 'all' }, severity);
      habit.delayMs = 10_000;
      const number = await open(FLAWED, pushedAfterMs);
      await push(number);
      await mesh.pass(MINUTE_MS);
      assert.equal(github.threadsOf(number).length, 1, `after ${pushedAfterMs} ms`);
      assert.equal(check(number) === 'failure', severity === 'high');
    }
  });
}

test('review once / a push during the review of an earlier push hides none of its findings (W12)', async () => {
  for (const reviewers of ['one', 'all'] as const) {
    const { mesh, github, habit, open, push, check } = await openDesk({ reviewers });
    habit.delayMs = 50_000;
    const number = await open(CLEAN, 30_000);
    github.push(number, FLAWED);
    await mesh.pass(35_000);
    await push(number);
    await mesh.pass(ROUND_MS);
    assert.deepEqual([check(number), github.threadsOf(number).length], ['failure', 1], reviewers);
  }
});

test('review once / a posted minor finding starts no review, also after its records have expired', async () => {
  const { mesh, github, model, open, push, titleOf, headOf } = await openDesk({ keepMs: HOUR_MS }, 'medium');
  const number = await open(FLAWED);
  const [first, calls] = [headOf(number), model.calls];
  for (let round = 0; round < 5; round++) {
    await push(number);
    assert.deepEqual([titleOf(number), model.calls], [skippedAfter(first), calls]);
    github.tellOfRepository('repository edited', { round });
    await mesh.pass(HOUR_MS / 2);
  }
});

test('review once / without comments, the check of a skipped push says whose findings it shows', async () => {
  const { open, push, checkAt, titleOf, headOf } = await openDesk({ kinds: ['check-run'] }, 'medium');
  const number = await open(FLAWED);
  const first = headOf(number);
  await push(number);
  assert.equal(titleOf(number), skippedAfter(first));
  assert.match(checkAt(headOf(number))?.summary ?? '', /These findings are from earlier reviews/);
});

test('review once / a push is read after a review that failed (W12)', async () => {
  const { habit, open, push, check } = await openDesk();
  habit.failure = MODEL_FAILURES.nonsense;
  const number = await open(FLAWED);
  habit.failure = undefined;
  await push(number);
  assert.equal(check(number), 'failure');
});

test('review once / a push is read after a review that had nothing to read (W12)', async () => {
  const { open, push, check } = await openDesk();
  const number = await open({ 'package-lock.json': '{}\n' });
  assert.equal(check(number), 'success');
  await push(number, FLAWED);
  assert.equal(check(number), 'failure');
});

test('review once / a request that comes with its draft costs as much as any review', async () => {
  const usual = await openDesk();
  await usual.open(CLEAN);
  for (const requestedAfterMs of [0, 5, 20, 50, 100, 1_000]) {
    const { mesh, github, model, titleOf } = await openDesk();
    const number = github.openPull('ada', { branch: 'cart', files: CLEAN, isDraft: true });
    await mesh.pass(requestedAfterMs);
    github.comment(number, 'ada', '/mindmesh review');
    await mesh.pass(2 * ROUND_MS);
    assert.deepEqual(
      [titleOf(number), model.calls],
      ['Reviewed: no open findings', usual.model.calls],
      `${requestedAfterMs} ms`,
    );
  }
});
