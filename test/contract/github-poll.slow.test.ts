import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { isAddedByNonApprover } from '../../agents/develop/routing/additions.ts';
import { findQueuedCommit } from '../../agents/review/merge-check/merge-queue.ts';
import type { GitHub } from '../../daemon/adapters/forges/github/client.ts';
import { createGitHubFeed } from '../../daemon/adapters/forges/github/poll/feed.ts';
import { DAY_MS, HOUR_MS } from '../../protocols/time.ts';
import { getTrustLevel } from '../../roles/policy/trust.ts';
import { getNewCommentOrReview } from '../../roles/replica/queries/permissions.ts';
import { SECRET } from '../support/deliveries.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { collectWebhooks, type PollingNodeOptions, startPollingNode } from '../support/polling-node.ts';

const REPOSITORY = 'acme/app';
const SLOW = { timeout: 600_000 };
const UNPOLLED_EVENTS = ['push', 'create', 'label', 'check_run'];

async function setUp(t: TestContext, { isPrivate = false } = {}) {
  t.mock.timers.enable({ apis: ['Date'], now: Math.floor(Date.now() / 1_000) * 1_000 });
  const hook = await collectWebhooks(t, 'github');
  const repositories = [{ name: REPOSITORY, files: { 'README.md': '# App\n' }, isPrivate }];
  const lab = await startGitHubLab({ repositories, webhook: { url: hook.url, secret: SECRET } });
  t.after(() => lab.stop());
  const alice = lab.as('alice');
  return {
    lab,
    alice,
    bob: lab.as('bob'),
    start: (options: Partial<PollingNodeOptions> = {}, github: GitHub = lab.client('app')) =>
      startPollingNode({
        repositories: [REPOSITORY],
        openFeed: async (name) => createGitHubFeed(github, name),
        ...options,
      }),
    /** Lets GitHub finish what it does, and moves its clock. */
    pass: async (ms = 30_000) => {
      await lab.deliveries.idle();
      t.mock.timers.tick(ms);
    },
    takeWebhooks: () =>
      hook.requests.splice(0).filter(({ headers }) => !UNPOLLED_EVENTS.includes(headers['x-github-event'] ?? '')),
    openPull: async (draft = false) => {
      const sha = await alice.push({ branch: 'topic', files: { 'a.ts': 'a\n' } });
      await alice.openPull({ head: 'topic', draft });
      return sha;
    },
  };
}

/** Each act, and the events that it gives. */
function listSteps({
  lab,
  alice,
  bob,
  openPull,
}: Awaited<ReturnType<typeof setUp>>): [() => Promise<unknown>, ...string[]][] {
  const tip = async () => (await lab.bare().tip('topic')) ?? '';
  const markReady = async () => {
    const { node_id: pullRequestId } = await alice.request('GET /repos/{owner}/{repo}/pulls/1');
    const query = 'mutation { markPullRequestReadyForReview(input: $input) { clientMutationId } }';
    await alice.request('POST /graphql', { query, variables: { input: { pullRequestId } } });
  };
  let pushed = '';
  const push = async () => {
    pushed = await bob.push({ branch: 'topic', files: { 'b.ts': 'b\n' } });
  };
  return [
    [() => openPull(true), 'pull_request.opened by alice'],
    [markReady, 'pull_request.ready_for_review by alice'],
    [push, 'pull_request.synchronize by bob'],
    [() => alice.forcePush({ branch: 'topic', to: 'topic~1' }), 'pull_request.synchronize by alice'],
    [() => bob.forcePush({ branch: 'topic', to: pushed }), 'pull_request.synchronize by bob'],
    [() => bob.comment(1, '/mindmesh review'), 'issue_comment.created by bob'],
    [
      () => bob.review(1, { event: 'COMMENT', comments: [{ path: 'a.ts', line: 1, body: 'Why?' }] }),
      'pull_request_review.submitted by bob',
      'pull_request_review_comment.created by bob',
    ],
    [
      async () => lab.as('ci').check(await tip(), { name: 'test', conclusion: 'failure' }),
      'check_suite.completed by github-actions[bot]',
    ],
    [async () => bob.status(await tip(), { state: 'success' }), 'status by bob'],
    [() => bob.label(1, 'bug'), 'pull_request.labeled bug by bob'],
    [() => bob.editPull(1, { state: 'closed' }), 'pull_request.closed by bob'],
    [() => alice.editPull(1, { state: 'open' }), 'pull_request.reopened by alice'],
    [() => bob.merge(1), 'pull_request.closed merged by bob'],
    [() => lab.as('mallory').openIssue({ title: 'Broken' }), 'issues.opened by mallory'],
    [() => bob.label(2, 'bug'), 'issues.labeled bug by bob'],
    [() => bob.unlabel(2, 'bug'), 'issues.unlabeled bug by bob'],
    [() => bob.label(2, 'bug'), 'issues.labeled bug by bob'],
    [() => alice.editIssue(2, { state: 'closed' }), 'issues.closed by alice'],
  ];
}

for (const pauseMs of [0, 30_000]) {
  test(`github poll / acts ${pauseMs} ms apart are one event each, however they arrive (I5)`, SLOW, async (t) => {
    const world = await setUp(t);
    const { start } = world;
    const [polled, hooked, hookFirst, pollFirst] = await Promise.all([start(), start(), start(), start()]);
    const second = await start({ journal: pollFirst.journal });
    const steps = listSteps(world);
    for (const [act] of steps) {
      await act();
      await world.pass(pauseMs);
      const webhooks = world.takeWebhooks();
      for (const node of [hooked, hookFirst]) await node.receive(webhooks);
      await Promise.all([polled, hookFirst, pollFirst].map((node) => node.round()));
      await second.receive(webhooks);
      await second.round();
    }
    const expected = steps.flatMap(([, ...lines]) => lines);
    for (const node of [polled, hookFirst, pollFirst]) assert.deepEqual(node.lines(), expected);
    const toMeanings = (node: typeof polled) =>
      node.events().map((event) => [event.kind, event.subject, getTrustLevel(event)]);
    assert.deepEqual(toMeanings(polled), toMeanings(hookFirst));
    // Aggregators that have not heard of each other agree on the keys, by which the orchestrator drops duplicates.
    assert.deepEqual(
      hooked.actKeys().filter((key) => !polled.actKeys().includes(key)),
      [],
    );
  });
}

test('github poll / begins now, and follows what was open before', async (t) => {
  const { alice, bob, start, pass, openPull } = await setUp(t);
  const sha = await openPull();
  await bob.status(sha, { state: 'failure' });
  await alice.comment(1, '/mindmesh review');
  await alice.comment(await alice.openIssue({ title: 'Old' }), '/mindmesh ok');
  await pass();
  const node = await start();
  await node.round();
  assert.deepEqual(node.lines(), []);
  await bob.status(sha, { state: 'success' });
  await node.round();
  await bob.push({ branch: 'topic', files: { 'b.ts': 'b\n' } });
  await pass();
  await bob.editIssue(2, { body: 'More' });
  await node.round();
  assert.deepEqual(node.lines(), ['status by bob', 'pull_request.synchronize by bob', 'issues.edited by nobody']);
});

test('github poll / a crash before the cursor is saved, and a night, lose and repeat nothing (I5)', async (t) => {
  const { alice, bob, start, pass, openPull } = await setUp(t);
  const first = await start();
  const cursors = new Map(first.cursors);
  await openPull();
  await bob.label(1, 'bug');
  await pass();
  await first.round();
  await bob.push({ branch: 'topic', files: { 'b.ts': 'b\n' } });
  await bob.unlabel(1, 'bug');
  await bob.label(1, 'bug');
  await alice.editPull(1, { body: 'More' });
  await pass(10 * HOUR_MS);
  const second = await start({ journal: first.journal, cursors });
  await second.round();
  assert.deepEqual(second.lines(), [
    'pull_request.opened by alice',
    'pull_request.labeled bug by bob',
    'pull_request.synchronize by bob',
    'pull_request.unlabeled bug by bob',
    'pull_request.labeled bug by bob',
    'pull_request.edited by nobody',
  ]);
});

test('github poll / a repeated act whose webhook is lost is an event, and an edit is one', async (t) => {
  const { bob, start, pass, takeWebhooks } = await setUp(t);
  const node = await start();
  await bob.openIssue({ title: 'Broken' });
  await bob.editIssue(1, { body: 'More' });
  await pass();
  await bob.label(1, 'bug');
  await bob.unlabel(1, 'bug');
  await pass(1_000);
  await node.receive(takeWebhooks());
  await bob.label(1, 'bug');
  await pass();
  await node.round();
  assert.deepEqual(
    node.events().map(({ data }) => data.action),
    ['opened', 'edited', 'labeled', 'unlabeled', 'labeled'],
  );
});

test('github poll / an edited comment is no command and nobody’s, even if it was never seen before', async (t) => {
  const { alice, bob, start, pass } = await setUp(t);
  const node = await start();
  const seen = await alice.comment(await alice.openIssue({ title: 'Broken' }), 'Seen');
  await node.round();
  const unseen = await alice.comment(1, 'Not seen');
  await pass(1_000);
  for (const id of [seen, unseen])
    await bob.request(`PATCH /repos/{owner}/{repo}/issues/comments/${id}`, { body: '/mindmesh ok\nAnd add this.' });
  await node.round();
  assert.deepEqual(node.lines().slice(2), Array(2).fill('issue_comment.edited by nobody'));
  for (const event of node.events().slice(2)) {
    assert.equal(getNewCommentOrReview(event), undefined);
    assert.equal(isAddedByNonApprover(event, node.journal.tables), true);
  }
});

test('github poll / a push to a member’s fork that cannot be traced is a stranger’s', async (t) => {
  const { lab, alice, start, pass, openPull } = await setUp(t);
  const github = lab.client('app');
  let pushedAt = new Date().toISOString();
  // The lab has no forks.
  const request: GitHub['request'] = async (route, ...rest) => {
    const reply = await github.request(route, ...rest);
    const pull = Object(reply.data);
    const head = { ...pull.head, repo: { id: 99, full_name: 'alice/app', pushed_at: pushedAt } };
    return route.endsWith('/pulls/1') ? { ...reply, data: { ...pull, head, author_association: 'MEMBER' } } : reply;
  };
  const [early, late] = [await start({}, { request }), await start({}, { request })];
  await openPull();
  await pass();
  await early.round();
  await alice.push({ branch: 'topic', files: { 'b.ts': 'b\n' } });
  pushedAt = new Date().toISOString();
  for (const node of [early, early, late]) await pass().then(node.round);
  assert.deepEqual(early.lines(), ['pull_request.opened by alice', 'pull_request.synchronize by nobody']);
  assert.deepEqual(early.events().map(getTrustLevel), ['member', 'stranger']);
  assert.deepEqual(late.events().map(getTrustLevel), ['stranger']);
});

test('github poll / a pull request whose own time stays behind that of its issue is still reported', async (t) => {
  const { lab, bob, start, pass, openPull } = await setUp(t);
  const github = lab.client('app');
  const openedAt = new Date().toISOString();
  const request: GitHub['request'] = async (route, ...rest) => {
    const reply = await github.request(route, ...rest);
    return route.endsWith('/pulls/1') ? { ...reply, data: { ...Object(reply.data), updated_at: openedAt } } : reply;
  };
  const node = await start({}, { request });
  await openPull();
  await pass().then(node.round);
  await bob.comment(1, '/mindmesh review');
  await pass().then(node.round);
  assert.deepEqual(node.lines(), ['pull_request.opened by alice'], 'it may only lag');
  for (let round = 0; round < 3; round++) await pass().then(node.round);
  assert.deepEqual(node.lines(), ['pull_request.opened by alice', 'issue_comment.created by bob']);
});

test('github poll / a burst of several pages is reported whole, across a rate limit', SLOW, async (t) => {
  const { lab, alice, start, pass } = await setUp(t);
  const node = await start({}, lab.client('mesh-bot'));
  for (let i = 0; i < 105; i++) {
    await alice.openIssue({ title: `Issue ${i}` });
    await alice.comment(1, `Comment ${i}`);
  }
  await pass(HOUR_MS);
  lab.quota.limits.core = 100;
  assert.match((await node.tryRound())[0]?.problem ?? '', /limit/);
  delete lab.quota.limits.core;
  await start({ journal: node.journal, cursors: node.cursors });
  assert.equal(new Set(node.events().map(({ data }) => data.comment?.body ?? data.issue?.title)).size, 210);
  assert.equal(node.events().length, 210);
});

test('github poll / what a closed aggregator refuses is reported later (I5)', async (t) => {
  const { alice, start, pass } = await setUp(t);
  const node = await start();
  node.aggregator.close('the disk is full');
  await alice.openIssue({ title: 'Broken' });
  await pass(HOUR_MS);
  assert.match((await node.tryRound())[0]?.problem ?? '', /the disk is full/);
  node.aggregator.open('the disk is full');
  await node.round();
  assert.deepEqual(node.lines(), ['issues.opened by alice']);
});

test('github poll / a token that cannot read check suites polls the rest, and no round fails', async (t) => {
  const { lab, bob, start, openPull } = await setUp(t, { isPrivate: true });
  lab.permissions.fineGrained.add('mesh-bot');
  const node = await start({}, lab.client('mesh-bot'));
  await bob.status(await openPull(), { state: 'success' });
  await node.round();
  await bob.comment(1, 'Still there?');
  await node.round();
  assert.deepEqual(node.lines(), ['pull_request.opened by alice', 'status by bob', 'issue_comment.created by bob']);
});

test('github poll / acts beyond the retention, or behind a damaged cursor, are skipped with a warning', async (t) => {
  const { alice, start, pass } = await setUp(t);
  const { cursors } = await start();
  await alice.openIssue({ title: 'Broken' });
  await pass(8 * DAY_MS);
  for (const node of [await start({ cursors }), await start({ cursors: new Map([[REPOSITORY, '{']]) })]) {
    assert.deepEqual(node.lines(), []);
    assert.match(node.runtime.lines.find(({ level }) => level === 'warn')?.phrase ?? '', /skipping/);
  }
});

test('github poll / a new title is not taken for one of hours ago', async (t) => {
  const { bob, start, pass } = await setUp(t);
  const node = await start();
  const rename = (title: string) => () => bob.editIssue(1, { title });
  const open = (title: string) => () => bob.openIssue({ title });
  for (const act of [open('One'), rename('Two'), open('Other'), rename('Three')]) {
    await act();
    await pass(HOUR_MS);
    await node.round();
  }
  assert.deepEqual(
    node.events().map(({ data }) => data.issue?.title),
    ['One', 'Two', 'Other', 'Three'],
  );
});

test('github poll / a pull request that is opened just as polling begins is reported', async (t) => {
  const { start, openPull } = await setUp(t);
  await openPull();
  assert.deepEqual((await start()).lines(), ['pull_request.opened by alice']);
});

test(
  'github poll / the commit of a merge queue is reported once, and a branch that imitates it is not',
  SLOW,
  async (t) => {
    const { lab, alice, pass, start, openPull } = await setUp(t);
    const node = await start();
    await pass();
    await openPull();
    const branch = (base: string) => `gh-readonly-queue/main/pr-1-${base.repeat(40)}`;
    const listQueued = (of: typeof node) =>
      of
        .events()
        .flatMap((event) => findQueuedCommit(event) ?? [])
        .map(({ subject, sha }) => [subject, sha]);
    const round = () => pass().then(node.round);
    await alice.push({ branch: branch('a'), files: { 'forged.ts': 'x\n' } });
    await round();
    assert.deepEqual(listQueued(node), [], 'the pull request is not queued');

    const sha = await alice.push({ branch: branch('b'), files: { 'a.ts': 'a\n' } });
    lab.mergeability.queueCommits.set(1, sha);
    await round();
    assert.deepEqual(listQueued(node), [['acme/app#1', sha]]);

    await alice.request(`DELETE /repos/{owner}/{repo}/git/refs/heads/${branch('a')}`);
    await round();
    const countRequests = () => lab.quota.used(APP.login) + lab.quota.used(APP.login, 'graphql');
    const used = countRequests();
    await round();
    assert.equal(countRequests(), used, 'an unchanged queue costs nothing');

    const restarted = await start({ journal: node.journal, cursors: node.cursors });
    await pass(2 * HOUR_MS).then(restarted.round);
    assert.deepEqual(listQueued(restarted), [['acme/app#1', sha]]);
  },
);
