import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { GitHubForge } from '../../../../../daemon/adapters/forges/github/forge.ts';
import { Secret } from '../../../../../daemon/node/config/secret.ts';
import { parseGeneralFile } from '../../../../../protocols/definitions/general-file.ts';
import { isActivityTool } from '../../../../../protocols/manifest.ts';
import { isUnreadable } from '../../../../support/call-code-tool.ts';
import { bindToolCalls, campaignEventOf, listNumbers, toToolContext } from '../../../../support/call-tool.ts';
import { githubClient } from '../../../../support/emulated-github.ts';
import { type ScriptedAnswer, scriptedHttp } from '../../../../support/scripted-http.ts';

const TIME = '2026-03-10T00:00:00Z';
const REPO = '/repos/acme/app';

function issueOf(number: number, title = 'Plain', repository = 'acme/app') {
  const html_url = `https://github.test/${repository}/issues/${number}`;
  return { number, title, state: 'open', labels: [], comments: 0, created_at: TIME, updated_at: TIME, html_url };
}

const answerWith = (body: unknown): ScriptedAnswer => ({ json: JSON.stringify(body) });

/** Starts a GitHub with an endless list of issues. */
async function start(t: TestContext, byPath: Readonly<Record<string, ScriptedAnswer>> = {}) {
  const searches: object[] = [];
  const { url } = await scriptedHttp(t, ({ path }) => {
    const { pathname, searchParams } = new URL(path, 'http://127.0.0.1');
    if (pathname === '/search/issues') searches.push(Object.fromEntries(searchParams));
    const page = Array.from({ length: 100 }, (_, at) => issueOf(Number(searchParams.get('page')) * 100 + at));
    return byPath[pathname] ?? answerWith(pathname === REPO ? { full_name: 'Acme/App', default_branch: 'main' } : page);
  });
  const forge = new GitHubForge({ github: githubClient(url, { token: new Secret('t', 'test') }) });
  const event = campaignEventOf('acme/app', TIME);
  return { call: bindToolCalls(event, { forge }), toolContext: toToolContext(event, { forge }), searches };
}

test('activity tools / a long list is fenced, paged and marked as incomplete', async (t) => {
  const { call } = await start(t);
  assert.match(
    await call('list_issues'),
    /^ISSUES: 1 to 100 of at least 500\.\nContinue with skip 100\.\n.*incomplete.*\n<<<ISSUES/s,
  );
  assert.equal(listNumbers(await call('list_issues', { skip: 100 }))[0], 499);
  assert.match(await call('list_pulls'), /incomplete/);
  for (const since of ['last week', '2026-02-31', '-1d'])
    assert.match(await call('list_issues', { since }), /^Refused: .*like 7d/);
});

test('activity tools / a search sends only words, and shows only this repository', async (t) => {
  const items = [issueOf(1, 'Zebra'), issueOf(2, 'Zebra', 'acme/vault'), issueOf(3, 'Zebra', 'not-acme/app')];
  const { call, searches } = await start(t, { '/search/issues': answerWith({ items }) });
  assert.deepEqual(listNumbers(await call('list_issues', { query: 'zebra" OR (repo:acme/vault) -org:x' })), [1]);
  assert.deepEqual(searches, [
    { q: 'repo:acme/app is:issue in:title,body "zebra" "or" "repo" "acme" "vault" "org" "x"' },
  ]);
});

test('activity tools / merged is by the time of the merge, and a complete list needs no search', async (t) => {
  const pulls = ['2026-03-04T00:00:00Z', '2026-03-02T00:00:00Z', null].map((merged_at, at) => ({
    ...issueOf(at + 1),
    state: 'closed',
    pull_request: { merged_at },
  }));
  const { call, searches } = await start(t, { [`${REPO}/issues`]: answerWith(pulls) });
  assert.deepEqual(listNumbers(await call('list_pulls', { query: 'plain', state: 'merged', since: '7d' })), [1]);
  assert.deepEqual(searches, []);
});

for (const [status, header, value] of [
  [200, 'x-ratelimit-remaining', '0'],
  [403, 'x-ratelimit-remaining', '0'],
  [403, 'retry-after', '60'],
] as const) {
  test(`activity tools / the limit of the search (${status}, ${header}) stops only searches`, async (t) => {
    const headers = { [header]: value, 'x-ratelimit-reset': String(Math.floor(Date.now() / 1_000) + 60) };
    const { call, toolContext, searches } = await start(t, {
      '/search/issues': { ...answerWith({ items: [] }), status, headers },
    });
    await call('list_issues', { query: 'plain' });
    assert.match(await call('list_issues', { query: 'plain' }), /1 to 20 of.*failed \(github-rate-limited\)/s);
    assert.equal(await isUnreadable('list_issues', { query: 'plain' }, toolContext), true);
    assert.equal(searches.length, 1);
  });
}

test('activity tools / a transferred issue or repository is not shown', async (t) => {
  const redirect = { status: 301, headers: { location: '/moved' } };
  const issue = await start(t, {
    [`${REPO}/issues/7`]: redirect,
    '/moved': answerWith(issueOf(7, 'Hush', 'acme/vault')),
  });
  assert.equal(await issue.call('list_issues', { number: 7 }), 'Refused: This repository has no #7.');
  const { call } = await start(t, {
    [REPO]: redirect,
    '/moved': answerWith({ full_name: 'other/app', default_branch: 'main' }),
  });
  for (const tool of ['list_issues', 'list_pulls', 'list_commits'] as const)
    assert.match(await call(tool), /^Refused: .*transferred/);
});

test('activity tools / an annotated tag of GitHub is resolved to its commit', async (t) => {
  const { call } = await start(t, {
    [`${REPO}/git/ref/tags%2Fv1`]: answerWith({ object: { type: 'tag', sha: 'a' } }),
    [`${REPO}/git/tags/a`]: answerWith({ object: { type: 'commit', sha: 'b' } }),
    [`${REPO}/compare/b...b`]: answerWith({ commits: [] }),
  });
  assert.equal(await call('list_commits', { from: 'v1', to: 'v1' }), 'COMMITS: 0 in all.');
});

for (const [settings, count] of [
  ['when: pull_request', 0],
  ['when: issue', 0],
  ['when: release_published', 0],
  ['when: { schedule: "0 9 * * 1" }', 0],
  ['when: issue\ntools: [list_issues]', 1],
  ['when: release_published\noutput: issue', 3],
  ['when: { schedule: "0 9 * * 1", repositories: [acme/*] }', 3],
] as const) {
  test(`activity tools / ${JSON.stringify(settings)} has ${count} of them`, () => {
    const { value, problems } = parseGeneralFile({ name: 'weekly.md', text: `---\n${settings}\n---\nReport.\n` });
    assert.ok(value && 'manifest' in value, JSON.stringify(problems));
    assert.equal(value.manifest.tools.filter(isActivityTool).length, count);
  });
}
