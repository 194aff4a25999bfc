import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createGitHubAddresses } from '../../../../../../daemon/adapters/forges/github/addresses.ts';
import { writeBranch } from '../../../../../../daemon/adapters/forges/github/effects/branch.ts';
import { mergePull } from '../../../../../../daemon/adapters/forges/github/effects/merge.ts';
import { openPull } from '../../../../../../daemon/adapters/forges/github/effects/pull-request.ts';
import { ReviewEffect } from '../../../../../../daemon/adapters/forges/github/effects/review.ts';
import { toOwnAccount } from '../../../../../../daemon/adapters/forges/github/own-login.ts';
import { CheckStatusEffect } from '../../../../../../daemon/adapters/forges/shared/effects/check-status.ts';
import { toExactAdapter } from '../../../../../../daemon/adapters/forges/shared/effects/exact.ts';
import { setStatus } from '../../../../../../daemon/adapters/forges/shared/effects/status.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { hasCode, MeshError } from '../../../../../../protocols/errors.ts';
import { keyNumber } from '../../../../../contract/converging.suite.ts';
import { githubClient } from '../../../../../support/emulated-github.ts';
import { type Asked, type ScriptedAnswer, scriptedHttp } from '../../../../../support/scripted-http.ts';

const SIGNAL = new AbortController().signal;
const MARKER = { hops: 1, key: keyNumber(1) };
const SHA = 'a'.repeat(40);
const repository = 'acme/app';

async function github(t: TestContext, answer: (asked: Asked) => ScriptedAnswer) {
  const { url, asked } = await scriptedHttp(t, answer);
  const parts = { github: githubClient(url, { token: new Secret('t', 'test') }), self: async () => 'mesh-bot' };
  const written = () => asked.filter(({ method }) => method !== 'GET').map(({ body }) => Object(body));
  return { parts, written };
}

const refusal = (message: string, status = 422) => ({ status, json: JSON.stringify({ message }) });

/** https://docs.github.com/rest/pulls/pulls#create-a-pull-request · https://github.com/SWE-agent/SWE-agent/issues/179 */
test('github / pull requests / opens a normal one where drafts are not supported, and says so', async (t) => {
  const { parts, written } = await github(t, ({ method, body }) => {
    if (method === 'GET') return { json: '[]' };
    if (Object(body).draft) return refusal('Draft pull requests are not supported in this repository.');
    return { status: 201, json: '{"number":5,"state":"open"}' };
  });
  const target = { repository, head: 'feature/7', base: 'main' };
  const pull = { title: 'Add x', text: 'What it does.', draft: true };
  const made = await toExactAdapter(openPull, parts).create(target, MARKER, pull, SIGNAL);
  assert.deepEqual(made, { outcome: 'created', ref: { id: '5' } });
  const [first, second] = written();
  assert.deepEqual([first.draft, second.draft], [true, false]);
  assert.match(second.body, /^This repository does not support draft pull requests.*\n\nWhat it does\./);
});

const TITLES = [
  { id: 'a long title', title: `Task 3: ${'Pay out nightly '.repeat(20)}`, made: /^Task 3: (Pay out nightly )+.*…$/ },
  { id: 'a title of several lines', title: ' Add\n  x ', made: /^Add x$/ },
  { id: 'a title of wide characters', title: '🔐'.repeat(300), made: /^(🔐){255}…$/u },
];
for (const { id, title, made } of TITLES) {
  test(`github / pull requests / adapts ${id} to what GitHub accepts`, async (t) => {
    const { parts, written } = await github(t, ({ method }) => ({
      json: method === 'GET' ? '[]' : '{"number":5,"state":"open"}',
    }));
    const target = { repository, head: 'feature/7', base: 'main' };
    await toExactAdapter(openPull, parts).create(target, MARKER, { title, text: '' }, SIGNAL);
    assert.match(written()[0].title, made);
    assert.ok([...written()[0].title].length <= 256);
  });
}

/** https://github.com/ouzi-dev/commit-status-updater/issues/527 */
const WIDE = /[\u{10000}-\u{10FFFF}]/u;
test('github / statuses / removes characters that GitHub refuses in descriptions', async (t) => {
  const { parts, written } = await github(t, ({ method, body }) => {
    if (method === 'GET') return { json: '[]' };
    if (WIDE.test(JSON.stringify(body))) return refusal("description doesn't accept 4-byte Unicode");
    return { status: 201, json: '{"id":1,"context":"c","state":"success"}' };
  });
  const at = { repository, sha: SHA };
  const title = 'high: 🔐 a token in the log ✓ 👩‍💻';
  const check = { name: 'security', conclusion: 'failure', title, summary: '' };
  await new CheckStatusEffect(createGitHubAddresses('https://github.com'), toOwnAccount(parts)).write(
    at,
    MARKER,
    check,
    SIGNAL,
  );
  await toExactAdapter(setStatus, toOwnAccount(parts)).create(
    at,
    MARKER,
    { context: 'c', state: 'success', description: title },
    SIGNAL,
  );
  const said = 'high: a token in the log ✓';
  assert.deepEqual(
    written().map(({ description }) => description),
    [said, said],
  );
});

/** https://docs.github.com/rest/pulls/pulls#merge-a-pull-request · https://github.com/runatlantis/atlantis/issues/3211 */
const MERGES = [
  {
    id: 'a linear history',
    refused: ['merge'],
    with: 'Merge commits are not allowed on this repository.',
    tried: ['merge', 'squash'],
  },
  {
    id: 'a rule of the branch',
    refused: ['merge', 'squash'],
    with: 'Repository rule violations found\n\nThis branch must not contain merge commits.',
    tried: ['merge', 'squash', 'rebase'],
  },
  {
    id: 'a missing check',
    refused: ['merge'],
    with: 'Required status check "test" is expected.',
    tried: ['merge'],
  },
  {
    id: 'all methods forbidden',
    refused: ['merge', 'squash', 'rebase'],
    with: 'Merge commits are not allowed',
    tried: ['merge', 'squash', 'rebase'],
  },
];
for (const { id, refused, with: message, tried } of MERGES) {
  test(`github / merges / with ${id}: ${tried.join(', then ')}`, async (t) => {
    const { parts, written } = await github(t, ({ method, path, body }) => {
      if (method === 'PUT')
        return refused.includes(Object(body).merge_method) ? refusal(message, 405) : { json: '{"sha":"b"}' };
      if (path.includes('/pulls/')) return { json: `{"state":"open","merged":false,"head":{"sha":"${SHA}"}}` };
      return { json: '{"allow_merge_commit":true,"allow_squash_merge":true,"allow_rebase_merge":true}' };
    });
    const { outcome } = await toExactAdapter(mergePull, parts.github).create(
      { repository, number: 7 },
      MARKER,
      { sha: SHA },
      SIGNAL,
    );
    assert.equal(outcome, refused.length < tried.length ? 'created' : 'conflict');
    assert.deepEqual(
      written().map((each) => each.merge_method),
      tried,
    );
  });
}

/** https://docs.github.com/rest/repos/repos#update-a-repository: `squash_merge_commit_message` */
test('github / merges / removes hidden comments when the description becomes the commit message', async (t) => {
  const body = 'Adds totals.\n\n<!-- mindmesh:hops=1 key=mm-0123456789abcdef0123 -->';
  const { parts, written } = await github(t, ({ method, path }) => {
    if (method === 'PUT') return { json: '{"sha":"b"}' };
    if (path.includes('/pulls/'))
      return { json: JSON.stringify({ state: 'open', merged: false, head: { sha: SHA }, body }) };
    return { json: '{"allow_merge_commit":false,"squash_merge_commit_message":"PR_BODY"}' };
  });
  await toExactAdapter(mergePull, parts.github).create({ repository, number: 7 }, MARKER, { sha: SHA }, SIGNAL);
  assert.deepEqual(written(), [{ sha: SHA, merge_method: 'squash', commit_message: 'Adds totals.' }]);
});

/** https://github.com/reviewdog/reviewdog/issues/434 */
test('github / reviews / are not posted for a commit that a force push removed', async (t) => {
  const errors = ['The commitOID is not part of the pull request'];
  const { parts, written } = await github(t, ({ method }) =>
    method === 'GET' ? { json: '[]' } : { status: 422, json: JSON.stringify({ message: 'Validation Failed', errors }) },
  );
  const review = { sha: SHA, text: 'x', comments: [{ path: 'a', line: 1, text: 'b' }] };
  const writing = new ReviewEffect({ verdicts: false }, parts).write({ repository, number: 7 }, MARKER, review, SIGNAL);
  await assert.rejects(
    writing,
    (error) => hasCode(error, 'github-head-gone') && error.message.includes(`${repository}#7`),
  );
  assert.equal(written().length, 1);
});

/** GitHub answers 403 to an App and 404 to a token: https://github.com/github/docs/pull/4770 */
for (const status of [403, 404]) {
  test(`github / branches / names the missing permission when GitHub refuses workflow files with ${status}`, async (t) => {
    const { parts } = await github(t, ({ method, path }) => {
      if (path.endsWith('/git/trees')) return refusal('Resource not accessible by integration', status);
      if (path.includes('/git/ref/')) return { status: 404 };
      return { json: method === 'GET' ? `{"sha":"${SHA}","tree":{"sha":"${SHA}"},"parents":[]}` : '{}' };
    });
    const commit = (path: string) => ({
      parent: SHA,
      message: 'x',
      author: { name: 'm', email: 'm@x.test' },
      at: '2026-11-21T10:00:00Z',
      files: [{ path, text: 'on: push\n' }],
    });
    const create = (path: string) =>
      toExactAdapter(writeBranch, { ...parts, clones: { withClone: () => assert.fail() }, isSigned: false }).create(
        { repository, branch: 'b' },
        MARKER,
        { expected: null, commit: commit(path) },
        SIGNAL,
      );
    await assert.rejects(create('.github/workflows/ci.yml'), { code: 'github-permission-missing' });
    await assert.rejects(
      create('ci.yml'),
      (error) => error instanceof MeshError && error.code !== 'github-permission-missing',
    );
  });
}
