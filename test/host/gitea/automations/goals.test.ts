// A team's first automations, from their triggers to a real Gitea: each result says whether the team's goal was met.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { FILES } from '../../../e2e/issue-story.ts';
import { blocksOf, readPage } from '../../../journeys/manual.ts';
import { connect } from '../../../journeys/services.ts';
import type { Asked, Said } from '../../../support/model-servers/model-server.ts';
import { startSlackLab } from '../../../support/slack-lab.ts';
import { call, followExamples, isDeveloper, propose, quote, readExample } from './model.ts';
import { configure, type Item, openTeam, SLOW, WAIT_MS } from './team.ts';

const API = '/repos/acme/shop';
const CI_PATH = '.gitea/workflows/ci.yml';
const CI = `on: push

jobs:
  test:
    runs-on: ubuntu-latest
    strategy:
      matrix:
        node: [20.x]
    steps:
      # Ask @alice, see #1.
      - run: npm test --token=\${{ secrets.NPM_TOKEN }} <input

      - run: npm run lint
`;
const WITH_TIMEOUT = CI.replace('    strategy:', '    timeout-minutes: 15\n$&');
const WITH_NODE_24 = CI.replace('20.x', '24.x');

const TIMEOUTS = `---
when: { events: manual, repositories: [acme/shop] }
output: pull-request
---
Give every CI job a timeout.
`;
const formatDigest = (cron: string) => `---
when: { schedule: "${cron}", repositories: [acme/shop] }
output: issue
tools: [list_issues]
---
Write a digest of this week's issues.
`;

/** Returns one hunk that has the whole workflow as its context. */
function formatDiff(changed: string): string {
  const [before, next] = [CI.trimEnd().split('\n'), changed.trimEnd().split('\n')];
  const lines = next.flatMap((line, at) => {
    if (before.includes(line)) return ` ${line}`;
    return before.length === next.length ? [`-${before[at]}`, `+${line}`] : `+${line}`;
  });
  const head = [`--- a/${CI_PATH}`, `+++ b/${CI_PATH}`, `@@ -1,${before.length} +1,${next.length} @@`];
  return ['Change the workflow:', '', '```diff', ...head, ...lines, '```'].join('\n');
}

function think(asked: Asked): Said {
  const { text, isToldResults } = asked;
  if (isDeveloper(asked)) return followExamples(asked);
  if (text.includes('Give every CI job a timeout'))
    return isToldResults
      ? propose('Add CI timeouts', '', text.includes('runs-on') ? formatDiff(WITH_TIMEOUT) : undefined)
      : call('read_file', { path: CI_PATH });
  if (text.includes('We are moving to Node 24')) {
    if (!isToldResults) return call('grep', { pattern: '20.' });
    const edit = `In \`.nvmrc\`, replace \`${quote(/(v20\.\d+\.0)/, asked)}\` with \`v24.2.0\`.`;
    return propose('Move to Node 24', edit, text.includes('[20.x]') ? formatDiff(WITH_NODE_24) : undefined);
  }
  if (text.includes('Write a digest')) {
    if (!isToldResults) return call('list_issues', {});
    const title = quote(/(Empty basket \w+)/, asked);
    return propose('This week', `- ${title} (#1), reported by @alice.\n- Nothing fixes #1 yet, unlike acme/till#1.`);
  }
  return followExamples(asked);
}

const settings = 'baseBranch: develop\nbranchPrefix: bot/\n';
const { home, alice, prompts, listOwn, awaitEvents, awaitCampaign } = await openTeam(
  {
    shop: { ...FILES, '.nvmrc': 'v20.9.0\n', [CI_PATH]: CI, '.mindmesh.yaml': settings },
    till: { ...FILES, '.nvmrc': 'v20.9.0\n' },
  },
  think,
);
const slack = await startSlackLab();
after(() => slack.stop());
let upgrade = '';

const post = (path: string, body: object) => alice.request<Item>(`POST ${API}/${path}`, body);
const start = async (name: string) => (await home.json<{ eventId: string }>(`mindmesh generals run ${name}`)).eventId;
const countPrompts = (words: string) => prompts.filter((prompt) => prompt.includes(words)).length;
const listRows = async (id: string) =>
  (await awaitCampaign(id)).rows
    .toSorted((a, b) => a.repository.localeCompare(b.repository))
    .map(({ state, needsPerson = false }) => [state, needsPerson]);

function awaitIssue(name: string, title: string): Promise<Item> {
  const find = async () => (await listOwn(`${name}/issues?type=issues`)).find((each) => each.title === title);
  return home.until(`the issue "${title}"`, find, WAIT_MS);
}

/** Returns the workflow after a person has applied the diff in an issue. */
function applyDiff({ body }: Item): Promise<string> {
  home.write(`clone/${CI_PATH}`, CI);
  home.write('change.diff', /^```diff\n(.*?)^```$/ms.exec(body)?.[1] ?? assert.fail(body));
  return home.type(`cd clone && git apply ../change.diff && cat ${CI_PATH}`);
}

test('goals / triage labels a new issue, and replies', SLOW, async () => {
  home.write('slack-token', slack.token);
  configure(home, `slack: { baseUrl: "${slack.baseUrl}", token: { file: slack-token } }`);
  configure(home, 'notices: { channels: [{ slack: "#ops" }] }');
  const files = [{ operation: 'upload', path: '.nvmrc', content: btoa('v20.11.0\n') }];
  await post('contents', { files, new_branch: 'develop', message: 'Update Node' });
  home.write('generals/issue-triage.md', readExample('issue-triage'));
  await home.run();
  await home.type('mindmesh apply generals');
  await post('issues', { title: 'Empty basket crashes', body: 'It shows an error.' });
  await home.until('the label', async () => (await alice.request<[]>(`GET ${API}/issues/1/labels`)).length);
  await awaitEvents();
  const labels = await alice.request<{ name: string }[]>(`GET ${API}/issues/1/labels`);
  const replies = (await listOwn('shop/issues/1/comments')).filter(({ body }) => body.includes('Which version'));
  assert.deepEqual([labels.some(({ name }) => name === 'bug'), replies.length], [true, 1]);
});

test('goals / CI timeouts are a diff for a person, and the table links it', SLOW, async () => {
  // The other tests run while the digest waits for its time.
  const due = new Date(Date.now() + 120_000);
  home.write('generals/digest.md', formatDigest(`${due.getUTCMinutes()} ${due.getUTCHours()} * * ${due.getUTCDay()}`));
  home.write('generals/timeouts.md', TIMEOUTS);
  home.write('generals/upgrade.md', blocksOf(readPage('README.md'), 'md').join());
  await home.type('mindmesh apply generals');
  const id = await start('timeouts');
  const { state, approvalCode, rows } = await awaitCampaign(id);
  assert.deepEqual([state, approvalCode, await listRows(id)], ['incomplete', undefined, [['issue', true]]]);
  const issue = await awaitIssue('shop', 'Add CI timeouts');
  assert.equal(await applyDiff(issue), WITH_TIMEOUT);
  assert.doesNotMatch(issue.body, /\/mindmesh ok/);
  assert.equal(rows[0]?.url, issue.html_url);
  assert.match(await home.type(`mindmesh explain ${id}`), /acme\/shop .*a person/);
  await home.until('the link in the chat', () => slack.messages().some(({ links }) => links.includes(issue.html_url)));
  await post(`issues/${issue.number}/comments`, { body: '/mindmesh ok' });
  await awaitEvents();
  assert.equal(countPrompts('You write code'), 0);
  await alice.request(`PATCH ${API}/issues/${issue.number}`, { state: 'closed' });
  await home.until('the closed row', async () => (await listRows(id))[0]?.[0] === 'closed');
});

test('goals / the upgrade becomes a draft for `develop`, and its CI matrix stays for a person', SLOW, async () => {
  upgrade = await start('upgrade');
  assert.deepEqual(await listRows(upgrade), [
    ['waiting-for-approval', true],
    ['waiting-for-approval', false],
  ]);
  const issue = await awaitIssue('shop', 'Move to Node 24');
  assert.equal(await applyDiff(issue), WITH_NODE_24);
  await post(`issues/${issue.number}/comments`, { body: /`(\/mindmesh ok \w+)`/.exec(issue.body)?.[1] });
  const draft = await home.until('the draft', async () => (await listOwn('shop/pulls'))[0], WAIT_MS);
  assert.deepEqual([draft.base?.ref, draft.head?.ref], ['develop', `bot/${issue.number}-move-to-node-24`]);
  const diff = await alice.request<string>(`GET ${API}/pulls/${draft.number}.diff`);
  assert.deepEqual(diff.match(/^[-+].*/gm), ['--- a/.nvmrc', '+++ b/.nvmrc', '-v20.11.0', '+v24.2.0']);
  assert.ok(!prompts.some((prompt) => prompt.includes('You write code') && prompt.includes('24.x')));
  assert.deepEqual((await listRows(upgrade))[0], ['draft', true]);

  await awaitEvents();
  await alice.request(`PATCH ${API}/pulls/${draft.number}`, { title: issue.title });
  // Gitea refuses while it checks the pull request.
  await home.until('the merge', () => post(`pulls/${draft.number}/merge`, { Do: 'merge' }).then(() => true));
  await home.until('the merged row', async () => (await listRows(upgrade))[0]?.[0] === 'merged');
  await awaitEvents();
  assert.deepEqual((await listRows(upgrade))[0], ['merged', true]);
  assert.equal((await alice.request<Item>(`GET ${API}/issues/${issue.number}`)).state, 'open');
});

test('goals / an edited proposal is not built on its old code, and a declined one is not repeated', SLOW, async () => {
  const { number, body } = await awaitIssue('till', 'Move to Node 24');
  const path = `/repos/acme/till/issues/${number}`;
  const builds = countPrompts('You write code');
  await alice.request(`PATCH ${path}`, { body: body.replace('v24.2.0', 'v25.0.0') });
  await home.until('the new code', async () => (await listOwn(`till/issues/${number}/comments`)).length === 1);
  await alice.request(`POST ${path}/comments`, { body: /`(\/mindmesh ok \w+)`/.exec(body)?.[1] });
  await home.until('the refusal', async () => (await listOwn(`till/issues/${number}/comments`)).length === 2);
  await alice.request(`PATCH ${path}`, { body, state: 'closed' });
  await home.until('the closed row', async () => (await listRows(upgrade))[1]?.[0] === 'closed');
  assert.deepEqual(await listRows(await start('upgrade acme/till')), [['closed', false]]);
  assert.deepEqual([(await listOwn('till/issues?state=all')).length, countPrompts('You write code')], [1, builds]);
});

test('goals / a weekly digest links the issues of its repository, and nothing else', SLOW, async () => {
  const { body } = await awaitIssue('shop', 'This week');
  const html = await alice.request<string>(`POST ${API}/markup`, { Mode: 'comment', Text: body });
  assert.match(html, /Empty basket crashes/);
  const links = [...html.matchAll(/href="(?:http:\/\/[^/]+)?([^"]+)"/g)].map(([, path]) => path);
  assert.deepEqual(links, ['/acme/shop/issues/1', '/acme/shop/issues/1'], html);
});

test('goals / the issues of the mesh start no triage', async () => {
  const opened = () => connect(home).events({ kind: 'issue_opened' });
  await home.until('the events of all issues', async () => (await opened()).length === 5);
  await awaitEvents();
  const stories = await Promise.all((await opened()).map(({ eventId }) => connect(home).explain(eventId)));
  assert.equal(stories.filter(({ tasks }) => tasks.length > 0).length, 1);
  assert.equal(countPrompts('Triage this new issue'), 1);
});
