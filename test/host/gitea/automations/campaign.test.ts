import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { FILES } from '../../../e2e/issue-story.ts';
import { blocksOf, fillIn, readExamples, readPage } from '../../../journeys/manual.ts';
import { connect } from '../../../journeys/services.ts';
import { type Running, Terminal } from '../../../journeys/terminal.ts';
import { openBrowser } from '../../../support/browser.ts';
import { startSlackLab } from '../../../support/slack-lab.ts';
import { DashboardPage } from '../../dashboard-page.ts';
import { needTool } from '../../need.ts';
import { followExamples, isDeveloper, readExample } from './model.ts';
import { configure, GUIDE, openTeam, SLOW, WAIT_MS } from './team.ts';

const [TRY = '', APPLY = '', RUN = '', EXPLAIN, APPROVE] = readExamples(GUIDE, '## Change many repositories').commands;
const OUTDATED = ['auth', 'cart', 'mail', 'search', 'shop', 'stock', 'till'];
const CURRENT = ['blog', 'wiki'];
const NAMES = [...OUTDATED, ...CURRENT, 'legacy'];
const PINNED_TEST = `import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
test('the old runtime', () => assert.match(readFileSync('.nvmrc', 'utf8'), /^v20/));
`;

needTool('chromium');
const byName = <T>(get: (name: string) => T) => Object.fromEntries(NAMES.map((name) => [name, get(name)]));
const team = await openTeam(
  byName((name) => ({
    ...FILES,
    '.nvmrc': CURRENT.includes(name) ? 'v24.1.0\n' : 'v20.9.0\n',
    ...(name === 'legacy' && { 'test/runtime.test.js': PINNED_TEST }),
  })),
  followExamples,
);
const { home, listOwn } = team;
const second = await Terminal.open({ after });
const slack = await startSlackLab();
after(() => slack.stop());
let secondNode: Running;
let campaign = '';
// The second node dies in the middle of a build, and never returns.
await team.prepare(second, 'second', async (asked) => {
  if (isDeveloper(asked) && asked.text.includes('Write the change and its tests')) await secondNode.kill('SIGKILL');
  return followExamples(asked);
});

const start = async () => (await home.json<{ eventId: string }>(RUN)).eventId;
const listAll = async (path: string) => (await Promise.all(NAMES.map((name) => listOwn(`${name}/${path}`)))).flat();

/** Waits until no repository has work left, and checks the state of each. */
async function awaitTable(id: string, outdated: string, legacy: string) {
  const table = await team.awaitCampaign(id);
  assert.deepEqual(
    Object.fromEntries(table.rows.map(({ repository, state }) => [repository.split('/').at(-1), state])),
    { ...byName((name) => (CURRENT.includes(name) ? 'nothing-to-do' : outdated)), legacy },
    JSON.stringify(table.rows, null, 1),
  );
  return table;
}

test('journey / campaign / two nodes run the developer', async () => {
  home.write('slack-token', slack.token);
  configure(home, `slack: { baseUrl: "${slack.baseUrl}", token: { file: slack-token } }`);
  configure(home, 'notices: { channels: [{ slack: "#ops" }] }');
  await home.type('mindmesh org init acme');
  await home.run();
  configure(second, `gitea: { url: "${team.gitea.url}", token: { file: gitea-token } }`);
  configure(second, 'definitions: { from: [orchestrators] }\neffects: { comments: on, issues: on, pullRequests: on }');
  const url = `http://127.0.0.1:${home.ports.orchestrator}`;
  const invitation = await home.type(`mindmesh org invite --roles orchestrator,general --generals '*' --url ${url}`);
  await second.type(/mindmesh join \S+/.exec(invitation)?.[0] ?? assert.fail(invitation));
  secondNode = await second.run('mindmesh run', second.ports.general);
  await home.until('two nodes', async () => (await connect(home).peers()).filter(({ live }) => live).length === 2);
});

test('journey / campaign / a trial of the file in the README shows its brief, and opens nothing', async () => {
  for (const page of [GUIDE, 'README.md']) assert.deepEqual(blocksOf(readPage(page), 'md'), [readExample('upgrade')]);
  home.write('generals/upgrade.md', readExample('upgrade'));
  assert.match(await home.type(TRY), /Move to Node 24.*v20\.9\.0/s);
  assert.deepEqual(await listAll('issues'), []);
});

test('journey / campaign / eight briefs wait, and no code is written', SLOW, async () => {
  assert.match(await home.type(APPLY), /10 tasks/);
  campaign = await start();
  await awaitTable(campaign, 'waiting-for-approval', 'waiting-for-approval');
  await team.awaitEvents();
  assert.equal((await listAll('issues')).length, 8);
  for (const name of NAMES) assert.equal((await team.alice.request<[]>(`GET /repos/acme/${name}/branches`)).length, 1);
});

test('journey / campaign / one approval leads to seven tested drafts, although a node is killed', SLOW, async () => {
  const { approvalCode = '' } = await awaitTable(campaign, 'waiting-for-approval', 'waiting-for-approval');
  await home.type(fillIn(APPROVE, { CAMPAIGN: campaign, CODE: approvalCode }));
  await awaitTable(campaign, 'draft', 'failed');
  assert.equal(await secondNode.kill('SIGTERM'), 'SIGKILL');
  for (const name of NAMES) {
    const pulls = await listOwn(`${name}/pulls?state=all`);
    assert.equal(pulls.length, OUTDATED.includes(name) ? 1 : 0, name);
    for (const { draft, body, number } of pulls) {
      assert.equal(draft, true);
      assert.match(body, /These tests pass.*\| 1 ran: 1 passed, 0 failed \|\n/s);
      const diff = await team.alice.request<string>(`GET /repos/acme/${name}/pulls/${number}.diff`);
      assert.ok(diff.endsWith('-v20.9.0\n+v24.2.0\n'), diff);
    }
  }
});

test('journey / campaign / the table explains the other three, on the command line and in the chat', async () => {
  const findInChat = () => slack.messages().find(({ text }) => /legacy.*failed/.test(text) && !/building/.test(text));
  const { text } = await home.until('the table in the chat', findInChat, WAIT_MS);
  for (const table of [await home.type(fillIn(EXPLAIN, { CAMPAIGN: campaign })), text]) {
    for (const name of CURRENT) assert.match(table, new RegExp(`${name}.*nothing to do.*uses Node 24 already`));
    assert.match(table, /legacy.*failed.*tests/);
  }
});

test('journey / campaign / the dashboard shows the same table', async () => {
  await using browser = await openBrowser();
  const view = await DashboardPage.open(browser, /http\S+/.exec(await home.type('mindmesh ui'))?.[0] ?? '');
  await view.show('Results', 'Events');
  await view.page.goto(`${view.page.url()}/${encodeURIComponent(campaign)}`);
  await view.page.getByRole('row', { name: /legacy.*failed.*tests/ }).waitFor();
  assert.equal(await view.page.locator('a[href$="pulls/2"]').count(), OUTDATED.length);
  await view.checkLooks('campaign');
  view.checkProblems();
});

test('journey / campaign / a second run opens nothing new', SLOW, async () => {
  const listTexts = async () => (await listAll('issues?state=all')).map(({ body }) => body);
  await team.awaitEvents();
  const before = await listTexts();
  await awaitTable(await start(), 'draft', 'failed');
  await team.awaitEvents();
  assert.equal(before.length, 8 + 7);
  assert.deepEqual(await listTexts(), before);
});
