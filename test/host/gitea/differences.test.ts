import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { ReviewWriter } from '../../../daemon/adapters/forges/gitea/effects/review-writer.ts';
import { withField } from '../../../daemon/adapters/forges/gitea/marker-fields.ts';
import { type Marker, withMarker, withRemarkMarker } from '../../../protocols/effects/marker.ts';
import type { Forge } from '../../../roles/ports/forge/forge.ts';
import { idsOf, keyNumber } from '../../contract/converging.suite.ts';
import { MARKER } from '../../contract/exact.suite.ts';
import { nameBranch, openChange } from '../../support/forge-lab.ts';
import { PAGE_SIZE, startGiteaLab } from '../../support/gitea/lab.ts';
import { BOT_SCOPES } from '../../support/gitea/server.ts';
import { waitFor } from '../../support/wait-for.ts';

// Where Gitea differs from GitHub: the table in docs/forges.md.

const SIGNAL = new AbortController().signal;
const PATH = '/repos/acme/app';
const OTHER: Marker = { hops: 1, key: keyNumber(2) };

const lab = await startGiteaLab();
after(() => lab.stop());
const { repository, forge, threads, effects, server } = lab;
const { alice, bob, bot, mallory } = lab.accounts;
/** A node whose account may write, but does not administer. */
const modest = await lab.connect(await server.addAccount('modest-bot', BOT_SCOPES));
await alice.request(`PUT ${PATH}/collaborators/modest-bot`, { permission: 'write' });

describe('who may write', () => {
  async function assertPermissions(by: Forge, expected: Record<string, string>, of = repository): Promise<void> {
    const found: Record<string, unknown> = {};
    for (const login of Object.keys(expected)) found[login] = await by.permission({ repository: of, login }, SIGNAL);
    assert.deepEqual(found, expected);
  }

  /** Creates a team with one member of the same name. */
  async function addTeam(name: string, permission: string, units: Record<string, string>): Promise<number> {
    await server.addAccount(name);
    const team = { name, permission, units_map: units, includes_all_repositories: true };
    const { id } = await alice.request<{ id: number }>('POST /orgs/acme/teams', team);
    await alice.request(`PUT /teams/${id}/members/${name}`);
    return id;
  }

  test('in a private repository of a person, an account that only writes tells everybody apart', async () => {
    await alice.request('POST /user/repos', { name: 'own', private: true });
    for (const [login, permission] of Object.entries({ 'modest-bot': 'write', bob: 'write', 'mesh-bot': 'read' })) {
      await alice.request(`PUT /repos/alice/own/collaborators/${login}`, { permission });
    }
    await assertPermissions(
      modest.forge,
      { alice: 'admin', bob: 'write', 'mesh-bot': 'read', mallory: 'none' },
      '127.0.0.1/alice/own',
    );
  });

  test('a team that may write code counts, and no other team does', async () => {
    const coders = await addTeam('coder', 'read', { 'repo.code': 'write', 'repo.pulls': 'write' });
    const known = { alice: 'admin', bob: 'write', coder: 'write', mallory: 'read' };
    for (const node of [lab, modest]) await assertPermissions(node.forge, known);

    await addTeam('reader', 'read', { 'repo.code': 'read', 'repo.pulls': 'read' });
    await assertPermissions(forge, { ...known, coder: 'read', reader: 'read' });
    await addTeam('triager', 'write', { 'repo.issues': 'write' });
    const readers = { reader: 'read', triager: 'read' };
    for (const node of [lab, modest]) await assertPermissions(node.forge, readers);

    for (const login of ['mesh-bot', 'modest-bot']) await alice.request(`PUT /teams/${coders}/members/${login}`);
    for (const node of [lab, modest]) await assertPermissions(node.forge, { ...known, ...readers });
  });

  test('a public repository of a hidden organisation is private, and a restricted account may not read it', async () => {
    await alice.request('POST /orgs', { username: 'hidden', visibility: 'limited' });
    await alice.request('POST /orgs/hidden/repos', { name: 'app' });
    assert.equal(await forge.isPrivate?.({ repository: '127.0.0.1/hidden/app' }, SIGNAL), true);
    await server.addAccount('guest', ['all'], { restricted: true });
    await assertPermissions(forge, { mallory: 'read', guest: 'none' }, '127.0.0.1/hidden/app');
  });

  test('a pull request that a stranger opens by a push has no branch in the repository', async () => {
    const bare = await lab.bare();
    await bare.commit({
      branch: 'agit',
      files: { 'agit.txt': 'x\n' },
      message: 'X',
      person: { name: 'm', email: 'm@example.org' },
    });
    await bare.git(['push', lab.remote(mallory), 'agit:refs/for/main/topic']);
    const [pull] = await alice.request<{ number: number }[]>(`GET ${PATH}/pulls?poster=mallory`);
    const at = { repository, number: pull?.number ?? 0 };
    const { association, head } = await forge.pullRequest(at, SIGNAL);
    assert.deepEqual([association, head.repository], ['NONE', undefined]);
    assert.equal((await forge.changedFiles(at, SIGNAL)).items[0]?.path, 'agit.txt');
  });
});

describe('reviews', () => {
  const open = () => openChange(lab, { files: { 'src/a.ts': 'one\n2\nthree\n' } });
  const remarkOn = (line: number, text = 'Why?') => ({ path: 'src/a.ts', line, text, remark: `00000${line}` });
  const rawRemark = (line: number, marker: Marker, attempt: string) => ({
    path: 'src/a.ts',
    new_position: line,
    body: withField(withRemarkMarker(attempt, marker, `00000${line}`), 'attempt', attempt),
  });
  const post = (number: number, event: string, body: string, comments: readonly unknown[] = []) =>
    bot.request<{ id: number }>(`POST ${PATH}/pulls/${number}/reviews`, { event, body, comments });
  const readRemarks = async (number: number) =>
    (await threads.ours({ repository, number }, SIGNAL)).map(({ line, text }) => `${line} ${text}`);

  test('what a broken request left pending is not published, and what a person left is not deleted', async () => {
    const { at, number } = await open();
    const writer = new ReviewWriter({ abandonAfterMs: 1 }, { api: lab.client(bot), self: async () => bot.login });
    const write = (marker: Marker) =>
      writer.write(
        at,
        marker.key,
        { event: 'COMMENT', body: withMarker('See.', marker), comments: [rawRemark(2, marker, 'new')] },
        SIGNAL,
      );
    await post(number, 'PENDING', 'No marker yet', [rawRemark(1, MARKER, 'old')]);
    assert.deepEqual(await writer.list(at, MARKER.key, SIGNAL), []);
    await write(MARKER);
    assert.deepEqual(await readRemarks(number), ['2 new']);

    await post(number, 'PENDING', 'Mine', [{ path: 'src/a.ts', new_position: 1, body: 'Not yet' }]);
    await assert.rejects(write(OTHER), { code: 'effect-conflict' });
  });

  for (const event of ['COMMENT', 'REQUEST_CHANGES']) {
    test(`a duplicate (${event}) takes its own remarks with it, wherever they are, and no others`, async () => {
      const { at, number } = await open();
      const text = (attempt: string) => withField(withMarker('See.', MARKER), 'attempt', attempt);
      const first = await post(number, event, text('a'), [rawRemark(1, MARKER, 'a'), rawRemark(1, MARKER, 'b')]);
      const second = await post(number, event, text('b'), [rawRemark(2, MARKER, 'b'), rawRemark(3, OTHER, 'c')]);
      for (const node of [lab, lab.peer]) await node.effects.review.remove(at, String(second.id), SIGNAL);
      assert.deepEqual(await idsOf(effects.review, at, MARKER.key), [String(first.id)]);
      assert.deepEqual(await readRemarks(number), ['1 a', '3 c']);
      assert.equal((await threads.requestsForChanges(at, SIGNAL)).length > 0, event !== 'COMMENT');
      await effects.dismissal.create(at, MARKER, { review: String(first.id), message: 'Done.' }, SIGNAL);
      assert.deepEqual(await threads.requestsForChanges(at, SIGNAL), []);
    });
  }

  test('a suggestion names its lines, a line that changed since moves into the text, and a lost head is refused', async () => {
    const { at, head, sha, number } = await open();
    await lab.as('alice').push({ branch: head, files: { 'src/a.ts': 'one\n2\n3\n' } });
    const comments = [{ ...remarkOn(2, '```suggestion\nx\n```'), startLine: 1 }, remarkOn(3)];
    await effects.review.write(at, MARKER, { sha, text: 'See.', comments }, SIGNAL);
    assert.deepEqual(await readRemarks(number), ['2 Suggested replacement for lines 1–2:\n\n```suggestion\nx\n```']);
    assert.match((await forge.reviews(at, SIGNAL)).items[0]?.body ?? '', /`src\/a.ts:3` Why\?/);
    await assert.rejects(effects.review.write(at, OTHER, { sha: '1'.repeat(40), text: 'Late.' }, SIGNAL), {
      code: 'gitea-head-gone',
    });
  });

  test('an account that could not dismiss its review does not block the merge, and says so', async () => {
    const { at, sha } = await open();
    await modest.effects.review.write(at, MARKER, { sha, text: 'No.', verdict: 'request-changes' }, SIGNAL);
    const [review] = (await forge.reviews(at, SIGNAL)).items;
    assert.equal(review?.state, 'commented');
    assert.match(review.body, /does not block the merge/);
  });

  test('reviews, statuses and comments beyond the first page are found, also behind a hidden review', async () => {
    const { at, sha, number } = await open();
    await lab.as('alice').review(number, { body: 'Pending' });
    for (let i = 0; i <= PAGE_SIZE; i++) {
      await lab.as('bob').review(number, { event: 'COMMENT', body: `${i}` });
      await lab.as('bob').status(sha, { state: 'success', context: `${i}` });
      if (i > 1) await lab.as('bob').comment(number, `${i}`);
    }
    const review = await effects.review.write(at, MARKER, { sha, text: 'See.', comments: [remarkOn(2)] }, SIGNAL);
    const comment = await effects.comment.write(at, MARKER, 'This fills the page.', SIGNAL);
    assert.deepEqual(await idsOf(effects.review, at, MARKER.key), [review.id]);
    assert.deepEqual(await idsOf(effects.comment, at, MARKER.key), [comment.id]);
    assert.equal((await forge.checks({ repository, sha }, SIGNAL)).items.length, PAGE_SIZE + 1);
    const [thread] = await threads.ours(at, SIGNAL);
    await bob.request(`POST ${PATH}/issues/comments/${thread?.id}/reactions`, { content: '-1' });
    assert.deepEqual(await threads.ours(at, SIGNAL), [{ ...thread, hasThumbsDown: true }]);
  });
});

test('a label of the organisation is used, not created again', async () => {
  await alice.request('POST /orgs/acme/labels', { name: 'Shared', color: '#000000' });
  const at = { repository, number: await lab.as('alice').openIssue({ title: 'A wish' }) };
  await modest.effects.label.create(at, MARKER, { add: ['shared'] }, SIGNAL);
  assert.deepEqual((await forge.issue(at, SIGNAL)).labels, ['Shared']);
});

test('a draft is no conflict; a protected base may want it up to date, and refuses a push', async () => {
  const { at } = await openChange(lab, { draft: true });
  const mergeBase = await forge.tip({ repository, branch: 'main' }, SIGNAL);
  const tip = await lab.as('bob').push({ branch: 'main', files: { 'other.txt': 'x\n' } });
  assert.equal(await forge.baseLag?.(at, SIGNAL), undefined);
  await alice.request(`POST ${PATH}/branch_protections`, { rule_name: 'main', block_on_outdated_branch: true });
  assert.deepEqual(await forge.baseLag?.(at, SIGNAL), { isConflict: false, tip, mergeBase });

  const header = { message: 'X', author: { name: 'm', email: 'm@example.org' }, at: '2026-11-21T10:00:00Z' };
  const push = (branch: string, expected: string | null, path: string) => {
    const commit = { ...header, parent: expected ?? mergeBase, files: [{ path, text: 'x\n' }] };
    return modest.effects.branch.create({ repository, branch }, MARKER, { expected, commit }, SIGNAL);
  };
  await assert.rejects(push('main', tip, 'x.txt'), { code: 'gitea-forbidden' });
  await assert.rejects(push('main', tip, '.git/config'), { code: 'effect-invalid' });
  assert.equal((await push(nameBranch(), null, 'ä b.txt')).outcome, 'created');
});

test('the log of a failed job of Actions is read, which Gitea allows only to an owner', async () => {
  const workflow = 'name: CI\non: push\njobs:\n  unit:\n    runs-on: test\n    steps:\n      - run: exit 1\n';
  const sha = await lab.as('alice').push({ branch: nameBranch(), files: { '.gitea/workflows/ci.yml': workflow } });
  const { name, url } = await waitFor(
    'the job',
    async () => (await forge.checks({ repository, sha }, SIGNAL)).items[0],
    60_000,
  );
  assert.ok(url?.startsWith(`${server.url}/acme/app/actions/`));
  await failNextJob('1 test failed');
  const readLog = async (by: Forge) => (await by.checkOutput?.({ repository, sha, name }, SIGNAL))?.log;
  const owner = await lab.connect(alice);
  assert.deepEqual([await readLog(owner.forge), await readLog(forge)], ['1 test failed\n', undefined]);
});

/** Acts as a runner of Actions. */
async function failNextJob(content: string): Promise<void> {
  const headers = new Headers({ 'content-type': 'application/json' });
  const call = async (method: string, body: unknown) => {
    const response = await fetch(`${server.url}/api/actions/runner.v1.RunnerService/${method}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    const text = await response.text();
    assert.ok(response.ok, text);
    return JSON.parse(text);
  };
  const { token } = await alice.request<{ token: string }>(`POST ${PATH}/actions/runners/registration-token`);
  const { runner } = await call('Register', { name: 'test', token, labels: ['test'] });
  headers.set('x-runner-uuid', runner.uuid);
  headers.set('x-runner-token', runner.token);
  const { task } = await call('FetchTask', {});
  const time = new Date().toISOString();
  await call('UpdateLog', { taskId: task.id, rows: [{ time, content }], noMore: true });
  await call('UpdateTask', { state: { id: task.id, result: 'RESULT_FAILURE', stoppedAt: time } });
}

test('a renamed repository is still written to by its old name', async () => {
  const path = '/repos/alice/before';
  await alice.request('POST /user/repos', { name: 'before', auto_init: true });
  await alice.request(`PUT ${path}/collaborators/mesh-bot`, { permission: 'write' });
  await alice.request(`POST ${path}/issues`, { title: 'A' });
  await alice.request(`PATCH ${path}`, { name: 'after' });

  const [old, renamed] = [{ repository: '127.0.0.1/alice/before' }, { repository: '127.0.0.1/alice/after' }];
  const { id } = await effects.comment.write({ ...old, number: 1 }, MARKER, 'First', SIGNAL);
  await effects.comment.rewrite?.({ ...old, number: 1 }, id, MARKER, 'Second', SIGNAL);
  const sha = (await forge.tip({ ...old, branch: 'main' }, SIGNAL)) ?? assert.fail();
  await effects.status.create({ ...old, sha }, MARKER, { context: 'ci', state: 'success', description: '' }, SIGNAL);
  const comments = await forge.comments({ ...renamed, number: 1 }, SIGNAL);
  const checks = await forge.checks({ ...renamed, sha }, SIGNAL);
  assert.deepEqual(
    [comments.items.map(({ body }) => body), checks.items.map(({ name }) => name)],
    [[withMarker('Second', MARKER)], ['ci']],
  );
});
