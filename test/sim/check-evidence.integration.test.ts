import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOverrideCommand } from '../../agents/review/overrides/overrides.ts';
import { requestReviewNow } from '../../agents/review/queries/retry-review.ts';
import { RECONCILE_INTERVAL_MS } from '../../agents/review/reconcile/reconciler.ts';
import { loadMergedOverrides } from '../../operator/results/head-overrides.ts';
import { retryPullReview } from '../../operator/reviews/review-retries.ts';
import { DeadLetters } from '../../operator/work/dead-letters.ts';
import { EventIdSchema } from '../../protocols/ids.ts';
import { HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { HANDLERS, ROOT, writeHandlers } from './month/history.ts';
import { BOT } from './month/payloads.ts';
import { LOST, MODEL_FAILURES, openReviewDesk, REVIEWERS, type ReviewDesk } from './reconciliation/desk.ts';

const CLEAN = { 'src/cart.ts': filler('cart', 2) };
const FLAWED = { 'src/cart.ts': filler('cart', 2) + flaw('index') };
const ROUND_MS = RECONCILE_INTERVAL_MS + 2 * MINUTE_MS;
const SOON_MS = 20_000;

const titleOf = ({ github, checkAt }: ReviewDesk, number: number) => checkAt(github.stateOf(number).head)?.title ?? '';

/** Lets the records expire, while webhooks keep the repository connected. */
async function expire({ mesh, github }: ReviewDesk, rounds = 4): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    github.tellOfRepository('repository edited', { round: mesh.records.length });
    await mesh.pass(HOUR_MS / 2);
  }
}

async function askWhy({ mesh, github }: ReviewDesk, number: number): Promise<string> {
  github.comment(number, 'ada', '/mindmesh why');
  await mesh.pass(SOON_MS);
  return github.comments.findLast(({ by }) => by === BOT)?.body ?? '';
}

test('evidence / removing the label that excluded a pull request starts its review within seconds', async () => {
  const desk = await openReviewDesk();
  const { mesh, github, habit, check } = desk;
  github.settings = 'reviews:\n  labels: "!wip"\n';
  mesh.weather = () => [2_000];
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  github.label(number, 'ada', 'wip');
  await mesh.pass(MINUTE_MS);
  mesh.weather = undefined;
  github.push(number, { 'src/late.ts': flaw('late') });
  await mesh.pass(MINUTE_MS);
  const { head } = github.stateOf(number);
  assert.deepEqual(desk.reviewers(number, head), []);
  habit.delayMs = 5_000;
  github.unlabel(number, 'ada', 'wip');
  await mesh.pass(MINUTE_MS);
  assert.deepEqual([check(number), desk.reviewers(number, head)], ['failure', REVIEWERS]);
});

for (const [how, isLost, ms] of [
  ['a push', false, SOON_MS],
  ['no webhook', true, ROUND_MS],
] as const) {
  test(`evidence / files that the settings no longer exclude are reviewed after ${how}`, async () => {
    const { mesh, github, check, checkAt, reconciled, reviewers } = await openReviewDesk();
    github.settings = 'reviews:\n  paths: "!lib/**"\n';
    const changes: readonly Record<string, string>[] = [
      { ...CLEAN, 'lib/a.ts': flaw('a'), 'package-lock.json': '{}\n' },
      { 'lib/b.ts': flaw('b') },
      { 'src/c.ts': filler('c', 1) },
    ];
    const [partly = 0, wholly = 0, unaffected = 0] = changes.map((files, i) =>
      github.openPull('ada', { branch: `work-${i}`, files }),
    );
    await mesh.pass(ROUND_MS);
    assert.deepEqual([[partly, wholly, unaffected].map(check), reconciled()], [['success', 'success', 'success'], []]);
    assert.match(checkAt(github.stateOf(partly).head)?.summary ?? '', /Not read: 1 file excluded .* and 1 generated/);
    mesh.weather = isLost ? LOST : undefined;
    github.pushSettings('ada', 'reviews:\n  paths: "!docs/**"\n');
    await mesh.pass(ms);
    assert.deepEqual([partly, wholly, unaffected].map(check), ['failure', 'failure', 'success']);
    assert.deepEqual(reviewers(unaffected), REVIEWERS, 'it is not reviewed again');
  });
}

test('evidence / an exclusion ends even after its records have expired', async () => {
  const desk = await openReviewDesk({ keepMs: HOUR_MS });
  const { mesh, github, check } = desk;
  github.settings = 'reviews:\n  authors: "!bob"\n  paths: "!lib/**"\n';
  const pulls = ['ada', 'bob'].map((by) =>
    github.openPull(by, { branch: by, files: { ...CLEAN, 'lib/a.ts': flaw(by) } }),
  );
  await expire(desk);
  assert.deepEqual(pulls.map(check), ['success', 'success']);
  github.pushSettings('ada', '');
  await mesh.pass(ROUND_MS);
  assert.deepEqual(pulls.map(check), ['failure', 'failure']);
});

test('evidence / why gives the verdict of the check, also after the records have expired', async () => {
  const desk = await openReviewDesk({ keepMs: HOUR_MS });
  const { github } = desk;
  github.settings = 'reviews:\n  drafts: false\n';
  const flawed = github.openPull('ada', { branch: 'flawed', files: FLAWED });
  const draft = github.openPull('ada', { branch: 'draft', files: CLEAN, isDraft: true });
  await expire(desk);
  for (const [number, title] of [
    [flawed, '1 serious finding open'],
    [draft, 'Review pending: starts when the draft is marked as ready'],
  ] as const) {
    assert.ok((await askWhy(desk, number)).includes(`: ${title}**`));
    assert.equal(titleOf(desk, number), title);
  }
});

test('evidence / a serious finding that only the check showed is not forgotten when its review expires', async () => {
  const desk = await openReviewDesk({ keepMs: HOUR_MS, kinds: ['check-run'] });
  const { mesh, github, check } = desk;
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  for (let i = 0; i < 5; i++) {
    await expire(desk, 1);
    github.push(number, { [`src/more-${i}.ts`]: filler(`more${i}`, 1) });
    await mesh.pass(ROUND_MS);
    assert.equal(check(number), 'failure', `after push ${i}`);
  }
  assert.ok(
    github.checks.every(
      ({ name, conclusion, unfinished }) => name !== 'mindmesh' || conclusion === 'failure' || unfinished,
    ),
  );
});

test('evidence / the check says who paused and who cancelled, and "Re-run" retries the review', async () => {
  const desk = await openReviewDesk();
  const { mesh, github, habit, check } = desk;
  habit.delayMs = MINUTE_MS;
  const number = github.openPull('ada', { branch: 'cart', files: CLEAN });
  const rerun = (name: string) => {
    const run = { name, head_sha: github.stateOf(number).head, status: 'completed', conclusion: 'failure' };
    github.tellOfRepository('check_run rerequested', { check_run: run });
    return mesh.pass(SOON_MS);
  };
  for (const [command, title] of [
    ['pause', 'Review pending: paused by ada'],
    ['cancel', 'Review failed: cancelled by ada'],
  ]) {
    await mesh.pass(5_000);
    github.comment(number, 'ada', `/mindmesh ${command}`);
    await mesh.pass(5_000);
    assert.equal(titleOf(desk, number), title);
  }
  habit.delayMs = 0;
  await mesh.pass(2 * MINUTE_MS);
  await rerun('build');
  assert.equal(check(number), 'given-up');
  await rerun('mindmesh');
  assert.equal(check(number), 'success');
});

test('evidence / `dlq retry` of a cancelled review requests a new one, and leaves no dead letter', async () => {
  const { mesh, github, habit, check, subjectOf } = await openReviewDesk();
  habit.delayMs = MINUTE_MS;
  const number = github.openPull('ada', { branch: 'cart', files: CLEAN });
  await mesh.pass(5_000);
  github.comment(number, 'ada', '/mindmesh cancel');
  await mesh.pass(SOON_MS);
  assert.equal(check(number), 'given-up');
  habit.delayMs = 0;
  const parts = mesh.partsOf('desk');
  const letters = new DeadLetters({ ...parts, findEvent: async (id) => EventIdSchema.parse(id) });
  await mesh.during(retryPullReview({ subject: subjectOf(number) }, { ...parts, letters, mayWriteEvents: true }));
  await mesh.pass(SOON_MS);
  assert.equal(check(number), 'success');
  assert.deepEqual((await letters.list({ limit: 10 })).items, []);
});

for (const [what, isKnown] of [
  ['pull request', false],
  ['push', true],
] as const) {
  test(`evidence / an override passes a ${what} that no webhook has reported, while the model is down`, async () => {
    const desk = await openReviewDesk();
    const { mesh, github, habit } = desk;
    await mesh.pass(MINUTE_MS);
    habit.failure = MODEL_FAILURES.unavailable;
    mesh.weather = isKnown ? undefined : LOST;
    const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
    await mesh.pass(5_000);
    mesh.weather = LOST;
    github.push(number, CLEAN);
    await mesh.pass(5_000);
    mesh.weather = undefined;
    github.comment(number, 'ada', formatOverrideCommand(github.stateOf(number).head).replace('REASON', 'hotfix'));
    await mesh.pass(SOON_MS);
    assert.deepEqual([desk.check(number), titleOf(desk, number)], ['success', 'Overridden by ada: hotfix']);
    github.push(number, FLAWED);
    await mesh.pass(SOON_MS);
    assert.equal(desk.check(number), 'pending');
  });
}

test('evidence / with a person’s token, a thread that they resolve is dismissed, and one that the mesh resolves is not', async () => {
  const desk = await openReviewDesk({ keepMs: HOUR_MS });
  const { mesh, github, check } = desk;
  const resolved = github.openPull('ada', { branch: 'resolved', files: { 'src/other.ts': flaw('other') } });
  const fixed = github.openPull('ada', { branch: 'fixed', files: FLAWED });
  const { head } = github.stateOf(fixed);
  await mesh.pass(SOON_MS);
  for (const thread of github.threadsOf(resolved)) github.setResolved(thread, BOT, true);
  for (const next of [CLEAN, head]) {
    github.push(fixed, next);
    await mesh.pass(ROUND_MS);
  }
  await expire(desk);
  for (const number of [resolved, fixed]) github.label(number, 'ada', 'ready');
  await mesh.pass(SOON_MS);
  assert.deepEqual([resolved, fixed].map(check), ['success', 'failure']);
  assert.match(titleOf(desk, resolved), new RegExp(`1 serious finding dismissed by ${BOT}$`));
});

test('evidence / a thread that the mesh’s own account has resolved dismisses nothing on another pull request', async () => {
  const { mesh, github, check } = await openReviewDesk();
  for (const [by, elsewhere] of [
    [BOT, 'failure'],
    ['ada', 'success'],
  ] as const) {
    const files = { [`src/${elsewhere}.ts`]: flaw(elsewhere) };
    const first = github.openPull('ada', { branch: `first-${elsewhere}`, files });
    await mesh.pass(SOON_MS);
    for (const thread of github.threadsOf(first)) github.setResolved(thread, by, true);
    await mesh.pass(ROUND_MS);
    const second = github.openPull('ada', { branch: `second-${elsewhere}`, files });
    await mesh.pass(SOON_MS);
    assert.deepEqual([first, second].map(check), ['success', elsewhere]);
  }
});

test('evidence / the exclusion of an author ends when somebody else pushes, also without a webhook', async () => {
  const desk = await openReviewDesk();
  const { mesh, github, check } = desk;
  github.settings = 'reviews:\n  authors: ["!ada", "!renovate"]\n';
  const number = github.openPull('ada', { branch: 'upgrade', files: CLEAN });
  github.push(number, { 'src/lock.ts': filler('lock', 1) }, 'renovate[bot]');
  await mesh.pass(SOON_MS);
  assert.match(titleOf(desk, number), /^Skipped: reviews.authors/);
  mesh.weather = LOST;
  github.push(number, FLAWED, 'bob');
  mesh.weather = undefined;
  github.push(number, { 'src/lock.ts': filler('lock', 2) });
  await mesh.pass(SOON_MS);
  assert.equal(check(number), 'failure');
});

test('evidence / a change that breaks the settings fails the check, even if it is excluded', async () => {
  const desk = await openReviewDesk();
  const { mesh, github, check } = desk;
  github.settings = 'reviews:\n  authors: "!bob"\n';
  for (const author of ['ada', 'bob']) {
    const number = github.openPull(author, {
      branch: author,
      files: { '.mindmesh.yaml': 'reviews: { paths: ["!a" }\n' },
    });
    await mesh.pass(SOON_MS);
    assert.deepEqual([check(number), titleOf(desk, number)], ['failure', 'This change breaks .mindmesh.yaml']);
    github.push(number, { '.mindmesh.yaml': 'reviews: { paths: ["!a"] }\n' });
    await mesh.pass(SOON_MS);
    assert.equal(check(number), 'success');
  }
});

test('evidence / a rebase that shifts a hunk passes without a model, and one that moves it does not', async () => {
  const { mesh, github, habit, check } = await openReviewDesk();
  const { history } = github;
  const number = github.openPull('ada', { branch: 'guard', files: { [HANDLERS]: writeHandlers(1) } });
  await mesh.pass(SOON_MS);
  habit.failure = MODEL_FAILURES.unavailable;
  // As long as one function, so that the moved guard has its old line number.
  const header = filler('header', 8);
  const tip = history.commit(ROOT, { [HANDLERS]: header + writeHandlers() }, 'header');
  history.branches.set('main', tip);
  for (const [guarded, result] of [
    [1, 'success'],
    [0, 'pending'],
  ] as const) {
    github.push(number, history.commit(tip, { [HANDLERS]: header + writeHandlers(guarded) }, 'rebased'));
    await mesh.pass(SOON_MS);
    assert.equal(check(number), result);
  }
});

const OUTAGES = [
  { name: 'the model is unavailable', failure: MODEL_FAILURES.unavailable, backMs: ROUND_MS },
  { name: 'all retries have failed', failure: MODEL_FAILURES.refused, retries: 3, backMs: 4 * ROUND_MS },
  { name: 'its webhook was lost', weather: LOST, backMs: ROUND_MS },
];
for (const { name, failure, weather, retries = 0, backMs } of OUTAGES) {
  test(`evidence / a head that was merged by override is reviewed once, although ${name} (W14)`, async () => {
    const desk = await openReviewDesk({ reviewers: 'one' });
    const { mesh, github, habit } = desk;
    await mesh.pass(MINUTE_MS);
    [habit.failure, mesh.weather] = [failure, weather];
    const [number, bypassed] = [
      github.openPull('ada', { branch: 'hotfix', files: FLAWED }),
      github.openPull('ada', { branch: 'other', files: FLAWED }),
    ];
    mesh.weather = undefined;
    await mesh.pass(SOON_MS);
    github.comment(number, 'bob', `/mindmesh override ${github.stateOf(number).head} hotfix`);
    await mesh.pass(SOON_MS);
    for (const each of [number, bypassed]) github.close(each, 'bob', true);
    await mesh.pass(SOON_MS);
    for (let retry = 0; retry < retries; retry++) {
      assert.equal((await mesh.during(requestReviewNow(desk.subjectOf(number), mesh.partsOf('desk')))).length, 1);
      await mesh.pass(SOON_MS);
    }
    const listUnread = async () =>
      (await mesh.during(loadMergedOverrides(mesh.partsOf('desk')))).map(({ isUnread }) => isUnread);
    assert.deepEqual(await listUnread(), [true]);
    habit.failure = undefined;
    await mesh.pass(backMs);
    assert.deepEqual(
      [number, bypassed].map((each) => github.threadsOf(each).length),
      [1, 0],
    );
    assert.deepEqual(
      desk.readers(number).filter((each) => each.startsWith('code')),
      ['code-review-general'],
    );
    assert.deepEqual([await listUnread(), desk.check(number)], [[undefined], 'success']);
    assert.match(await askWhy(desk, number), /merged by override.*complete/);
  });
}

test('evidence / the review that a person’s review starts on an old pull request gets a check', async () => {
  const { mesh, github, check } = await openReviewDesk();
  mesh.weather = LOST;
  const numbers = [CLEAN, FLAWED].map((files, i) => github.openPull('ada', { branch: `old-${i}`, files }));
  mesh.weather = undefined;
  const review = { id: 1, state: 'approved', body: 'Fine.', user: { login: 'bob' }, html_url: '' };
  for (const number of numbers)
    github.tellOf('pull_request_review submitted', number, 'bob', { review: { ...review, id: number } });
  await mesh.pass(SOON_MS);
  assert.deepEqual(numbers.map(check), ['success', 'failure']);
});
