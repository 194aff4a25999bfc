import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestReviewNow } from '../../agents/review/queries/retry-review.ts';
import { RECONCILE_INTERVAL_MS } from '../../agents/review/reconcile/reconciler.ts';
import { HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { OUTSIDER } from './month/accounts.ts';
import { NODES } from './month/office.ts';
import { LOST, MODEL_FAILURES, openReviewDesk, REVIEWERS } from './reconciliation/desk.ts';

const PATH = 'src/cart.ts';
const CLEAN = { [PATH]: filler('cart', 2) };
const FLAWED = { [PATH]: filler('cart', 2) + flaw('index') };
const ROUND_MS = RECONCILE_INTERVAL_MS + 2 * MINUTE_MS;
const NO_DRAFTS = 'reviews:\n  drafts: false\n';

test('check / pending during the review, failed below a serious finding, passed after the fix', async () => {
  const { mesh, github, habit, check } = await openReviewDesk();
  habit.delayMs = 20_000;
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  await mesh.pass(5_000);
  assert.equal(check(number), 'pending');
  await mesh.pass(2 * MINUTE_MS);
  assert.equal(check(number), 'failure');
  github.push(number, CLEAN);
  await mesh.pass(2 * MINUTE_MS);
  const written = github.checks.filter(({ name }) => name === 'mindmesh');
  assert.deepEqual(
    written.map((each) => each.unfinished ?? each.conclusion),
    ['pending', 'failure', 'pending', 'success'],
  );
});

test('check / a skip passes, but clears no serious finding, not even of a closed pull request', async () => {
  const { mesh, github, check, state } = await openReviewDesk();
  const [number = 0, closed = 0] = ['cart', 'closed'].map((branch) =>
    github.openPull('ada', { branch, files: FLAWED }),
  );
  await mesh.pass(MINUTE_MS);
  github.settings = 'reviews:\n  enabled: false\n';
  github.push(number, { 'src/other.ts': filler('other', 1) });
  github.close(closed, 'ada');
  const again = github.openPull('ada', { branch: 'again', head: github.stateOf(closed).head });
  const skipped = github.openPull('ada', { branch: 'skipped', files: FLAWED });
  await mesh.pass(10_000);
  for (const each of [skipped, number, again]) assert.equal((await state(each))?.cause, 'reviews.enabled');
  assert.deepEqual([skipped, number, again].map(check), ['success', 'failure', 'failure']);
});

test('check / a skipped draft is pending, so that it cannot be merged the moment that it is ready', async () => {
  const { mesh, github, check, state } = await openReviewDesk();
  github.settings = NO_DRAFTS;
  const number = github.openPull('ada', { branch: 'draft', files: CLEAN, isDraft: true });
  await mesh.pass(10_000);
  assert.deepEqual([(await state(number))?.state, check(number)], ['skipped', 'pending']);
  github.setDraft(number, 'ada', false);
  await mesh.pass(10_000);
  assert.equal(check(number), 'success');
});

test('check / a forced push back to the commit with the defect fails at once', async () => {
  const { mesh, github, check } = await openReviewDesk();
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  const { head } = github.stateOf(number);
  await mesh.pass(10_000);
  github.push(number, CLEAN);
  await mesh.pass(10_000);
  assert.equal(check(number), 'success');
  github.push(number, head);
  await mesh.pass(5 * MINUTE_MS);
  assert.equal(check(number), 'failure');
  const written = github.checks.filter(({ name, sha }) => name === 'mindmesh' && sha === head);
  assert.ok(written.every(({ conclusion, unfinished }) => conclusion === 'failure' || unfinished === 'pending'));
});

test('check / pull requests that share a head get the worst result, until that one is closed', async () => {
  const { mesh, github, habit, check } = await openReviewDesk();
  const first = github.openPull('ada', { branch: 'cart', files: CLEAN });
  await mesh.pass(10_000);
  habit.failure = MODEL_FAILURES.refused;
  const second = github.openPull('ada', { branch: 'copy', head: github.stateOf(first).head });
  await mesh.pass(10_000);
  github.label(first, 'ada', 'urgent');
  await mesh.pass(10_000);
  assert.equal(check(first), 'pending');
  github.close(second, 'ada');
  await mesh.pass(10_000);
  assert.equal(check(first), 'success');
});

test('check / the commit of a merge queue inherits the result', async () => {
  const { mesh, github, checkAt } = await openReviewDesk();
  const pulls = [CLEAN, FLAWED].map((files, i) => github.openPull('ada', { branch: `cart-${i}`, files }));
  await mesh.pass(10_000);
  const queue = (number?: number) => `refs/heads/gh-readonly-queue/main/pr-${number}-${'a'.repeat(40)}`;
  const [grouped, pushed, forged] = ['1'.repeat(40), '2'.repeat(40), '3'.repeat(40)];
  github.tellOfRepository('merge_group checks_requested', {
    merge_group: { head_sha: grouped, head_ref: queue(pulls[0]) },
  });
  github.tellOfRepository('push', { ref: queue(pulls[1]), after: pushed, deleted: false }, 'github-merge-queue[bot]');
  github.tellOfRepository('push', { ref: queue(pulls[0]), after: forged, deleted: false }, 'mallory');
  await mesh.pass(10_000);
  assert.deepEqual(
    [grouped, pushed, forged].map((sha) => checkAt(sha)?.conclusion),
    ['success', 'failure', undefined],
  );
  github.push(pulls[1] ?? 0, CLEAN);
  await mesh.pass(MINUTE_MS);
  assert.equal(checkAt(pushed)?.conclusion, 'failure', 'the fix is not in the commit that the queue made before');
});

test('check / a thread that a person resolves without any event counts within minutes', async () => {
  const { mesh, github, check } = await openReviewDesk();
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  await mesh.pass(10_000);
  mesh.weather = LOST;
  for (const thread of github.threadsOf(number)) github.setResolved(thread, 'ada', true);
  assert.equal(check(number), 'failure');
  await mesh.pass(ROUND_MS);
  assert.equal(check(number), 'success');
  assert.match(github.comments[0]?.body ?? '', /1 serious finding dismissed by ada/);
});

for (const [key, more] of [
  ['pull_request_review submitted', { review: { id: 1, state: 'approved', body: '', user: { login: 'bob' } } }],
  ['pull_request labeled', { label: { name: 'ready' } }],
] as const) {
  test(`check / a thread that was resolved without an event counts at once after ${key}`, async () => {
    const { mesh, github, check } = await openReviewDesk();
    const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
    await mesh.pass(10_000);
    mesh.weather = LOST;
    for (const thread of github.threadsOf(number)) github.setResolved(thread, 'ada', true);
    mesh.weather = undefined;
    assert.equal(check(number), 'failure');
    github.tellOf(key, number, 'bob', more);
    await mesh.pass(5_000);
    assert.equal(check(number), 'success');
  });
}

for (const [who, author, fields] of [
  ['a stranger', OUTSIDER, {}],
  ['a description with a forged marker', 'eve', { body: '<!-- mindmesh:hops=3 -->' }],
] as const) {
  test(`check / ${who} does not get around it, and it has no model text`, async () => {
    const { mesh, github, checkAt } = await openReviewDesk({ kinds: ['check-run'] });
    const tell = mesh.tell.bind(mesh);
    mesh.tell = (event, payload) =>
      tell(event, { ...payload, pull_request: { ...Object(payload).pull_request, ...fields } });
    const number = github.openPull(author, { branch: 'cart', files: FLAWED });
    await mesh.pass(MINUTE_MS);
    const check = checkAt(github.stateOf(number).head);
    assert.equal(check?.conclusion, 'failure');
    assert.doesNotMatch(JSON.stringify(check), /Flaw index/);
  });
}

test('check / where it is all that the mesh may write, it has the remarks', async () => {
  const { mesh, github, checkAt } = await openReviewDesk({ kinds: ['check-run'] });
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  await mesh.pass(10_000);
  assert.match(checkAt(github.stateOf(number).head)?.summary ?? '', /Flaw index/);
  github.push(number, { 'src/late.ts': flaw('late') });
  await mesh.pass(10_000);
  assert.match(checkAt(github.stateOf(number).head)?.summary ?? '', /Flaw index.*Flaw late/s);
});

test('check / a reviewer whose node is down holds it; one that no node offers does not', async () => {
  const [gate, desk, staff] = NODES as [(typeof NODES)[0], (typeof NODES)[0], (typeof NODES)[0]];
  const nodes = [
    gate,
    desk,
    { ...staff, offers: ['code-review-general'] },
    { ...staff, name: 'guard', offers: ['security-general'] },
  ];
  const { mesh, github, check, state } = await openReviewDesk({ nodes });
  mesh.killIn(0, 'guard', 30 * MINUTE_MS);
  await mesh.pass(MINUTE_MS);
  const number = github.openPull('ada', { branch: 'cart', files: CLEAN });
  await mesh.pass(20 * MINUTE_MS);
  assert.deepEqual([check(number), (await state(number))?.reason], ['pending', 'no-node']);
  await mesh.pass(20 * MINUTE_MS);
  assert.deepEqual([check(number), (await state(number))?.generals.length], ['success', 2]);
});

test('check / cancelling the review does not pass it (W12)', async () => {
  const { mesh, github, habit, check, state } = await openReviewDesk();
  habit.delayMs = MINUTE_MS;
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  await mesh.pass(5_000);
  github.comment(number, 'ada', '/mindmesh cancel');
  await mesh.pass(5 * MINUTE_MS);
  assert.deepEqual([(await state(number))?.state, check(number)], ['given-up', 'given-up']);
});

test('state / a review waits for its retry, is given up and fails, and an operator retries it', async () => {
  const { mesh, github, habit, check, state, subjectOf, reconciled, reviewers } = await openReviewDesk();
  habit.failure = MODEL_FAILURES.nonsense;
  const number = github.openPull('ada', { branch: 'cart', files: CLEAN });
  await mesh.pass(5 * MINUTE_MS);
  const waiting = await state(number);
  assert.deepEqual(
    [waiting?.state, waiting?.reason, waiting?.cause, check(number)],
    ['pending', 'retry', 'answer', 'pending'],
  );
  assert.equal(Math.round(((waiting?.nextAttemptAt ?? 0) - (waiting?.since ?? 0)) / MINUTE_MS), 30);
  await mesh.pass(13 * HOUR_MS);
  assert.deepEqual(
    [(await state(number))?.state, github.checks.at(-1)?.name, reconciled()],
    ['given-up', 'mindmesh', []],
  );
  assert.deepEqual([check(number), github.checks.at(-1)?.conclusion], ['given-up', 'failure']);
  habit.failure = undefined;
  assert.equal((await mesh.during(requestReviewNow(subjectOf(number), mesh.partsOf('desk')))).length, 3);
  await mesh.pass(10_000);
  assert.deepEqual([check(number), reviewers(number)], ['success', REVIEWERS]);
});

test('reconciliation / a review that the model failed resumes on the node that remembers it, once', async () => {
  const { mesh, github, habit, check, subjectOf, reconciled } = await openReviewDesk();
  await mesh.pass(MINUTE_MS);
  habit.failure = MODEL_FAILURES.refused;
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  // Uses up the retries.
  for (let retries = 0; retries <= 3; retries++) {
    await mesh.during(requestReviewNow(subjectOf(number), mesh.partsOf('desk')));
    await mesh.pass(20_000);
  }
  assert.deepEqual([check(number), reconciled()], ['given-up', []]);
  habit.failure = undefined;
  await mesh.pass(45 * MINUTE_MS);
  assert.deepEqual([check(number), reconciled().length], ['failure', 1]);
});

test('reconciliation / a pull request that was opened during a restart is reviewed, as its author’s (W12)', async () => {
  const { mesh, github, check, reviewers, reconciled } = await openReviewDesk();
  for (const { name } of NODES) mesh.killIn(0, name, 2 * MINUTE_MS);
  mesh.weather = LOST;
  await mesh.pass(10_000);
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  await mesh.pass(3 * MINUTE_MS);
  assert.deepEqual([check(number), reviewers(number)], ['failure', REVIEWERS]);
  assert.deepEqual(
    reconciled().map(({ actor, authorassociation, hops }) => [actor, authorassociation, hops]),
    [['ada', 'MEMBER', 0]],
  );
});

test('reconciliation / a draft that is marked as ready while its tasks are queued is reviewed', async () => {
  const { mesh, github, habit, reviewers, reconciled } = await openReviewDesk();
  github.settings = NO_DRAFTS;
  habit.delayMs = MINUTE_MS;
  for (let i = 0; i < 3; i++) github.openPull('ada', { branch: `busy-${i}`, files: CLEAN });
  await mesh.pass(5_000);
  const number = github.openPull('ada', {
    branch: 'cart',
    files: { 'src/api/cart.ts': filler('cart', 1) },
    isDraft: true,
  });
  await mesh.pass(5_000);
  github.setDraft(number, 'ada', false);
  await mesh.pass(4 * MINUTE_MS);
  assert.deepEqual(reviewers(number), REVIEWERS);
  assert.ok(reconciled().length <= 1);
});

test('reconciliation / a draft whose skip has expired is reviewed once it is ready', async () => {
  const { mesh, github, reviewers } = await openReviewDesk({ keepMs: HOUR_MS });
  github.settings = NO_DRAFTS;
  const number = github.openPull('ada', { branch: 'cart', files: CLEAN, isDraft: true });
  await mesh.pass(3 * HOUR_MS);
  github.setDraft(number, 'ada', false);
  await mesh.pass(10_000);
  assert.deepEqual(reviewers(number), REVIEWERS);
});

test('reconciliation / an old pull request that gets another base or head without a webhook is reviewed', async () => {
  const { mesh, github, check, reviewers } = await openReviewDesk({ keepMs: HOUR_MS / 2 });
  const [retargeted = 0, pushed = 0, labelled = 0] = ['retargeted', 'pushed', 'labelled'].map((branch) =>
    github.openPull('ada', { branch, files: CLEAN }),
  );
  for (let round = 0; round < 3; round++) {
    await mesh.pass(HOUR_MS / 4);
    github.tellOfRepository('repository edited', { round });
  }
  mesh.weather = LOST;
  github.retarget(retargeted, 'ada', 'release');
  github.push(pushed, FLAWED);
  github.label(labelled, 'ada', 'stale');
  await mesh.pass(ROUND_MS);
  assert.deepEqual(
    [retargeted, labelled].map((number) => reviewers(number).length / REVIEWERS.length),
    [2, 1],
  );
  assert.deepEqual([retargeted, pushed].map(check), ['success', 'failure']);
});

test('reconciliation / an upgrade with 300 old open pull requests reviews none of them', async () => {
  const names = NODES.map(({ name }) => name);
  const { mesh, github, check, reviewers, reconciled } = await openReviewDesk({ older: names });
  const reviewed = github.openPull('ada', { branch: 'reviewed', files: FLAWED });
  mesh.weather = LOST;
  const old = Array.from({ length: 300 }, (_, i) => github.openPull('ada', { branch: `old-${i}`, files: FLAWED }));
  await mesh.pass(MINUTE_MS);
  for (const name of names) mesh.upgrade(name);
  await mesh.pass(MINUTE_MS);
  // An update is no push.
  for (const number of [reviewed, ...old.slice(0, 50)]) github.label(number, 'ada', 'stale');
  const before = mesh.records.length;
  await mesh.pass(HOUR_MS);
  assert.deepEqual(mesh.records.slice(before), []);
  assert.deepEqual([reconciled(), github.checks.filter(({ name }) => name === 'mindmesh')], [[], []]);

  const [pushed = 0, asked = 0] = old;
  github.push(pushed, CLEAN);
  mesh.weather = undefined;
  for (const number of [asked, reviewed]) github.comment(number, 'ada', '/mindmesh review');
  await mesh.pass(ROUND_MS);
  assert.deepEqual([reviewers(pushed), reviewers(asked)], [REVIEWERS, REVIEWERS]);
  assert.deepEqual([pushed, asked, reviewed].map(check), ['success', 'failure', 'failure']);
});

test('reconciliation / a round starts at most ten reviews, and the next ones follow', async () => {
  const { mesh, github, check, reconciled } = await openReviewDesk();
  await mesh.pass(MINUTE_MS);
  mesh.weather = LOST;
  const pulls = Array.from({ length: 25 }, (_, i) => github.openPull('ada', { branch: `cart-${i}`, files: CLEAN }));
  for (let ms = 0; ms < ROUND_MS && reconciled().length === 0; ms += 1_000) await mesh.pass(1_000);
  await mesh.pass(10_000);
  assert.equal(reconciled().length, 10);
  await mesh.pass(3 * MINUTE_MS);
  assert.deepEqual([reconciled().length, new Set(pulls.map(check))], [25, new Set(['success'])]);
});

test('reconciliation / after a rename, what was pending is written under the new name', async () => {
  const { mesh, github, habit, check } = await openReviewDesk();
  habit.failure = MODEL_FAILURES.refused;
  const number = github.openPull('ada', { branch: 'cart', files: FLAWED });
  await mesh.pass(10_000);
  github.rename('store', 'ada');
  await mesh.pass(1_000);
  github.writtenTo.length = 0;
  habit.failure = undefined;
  await mesh.pass(2 * MINUTE_MS);
  assert.deepEqual([check(number), new Set(github.writtenTo)], ['failure', new Set(['acme/store'])]);
});
