import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { FILES } from '../../../e2e/issue-story.ts';
import { connect } from '../../../journeys/services.ts';
import { openBrowser } from '../../../support/browser.ts';
import { DashboardPage } from '../../dashboard-page.ts';
import { needTool } from '../../need.ts';
import { followExamples, readExample } from './model.ts';
import { configure, type Item, openTeam, SLOW, WAIT_MS } from './team.ts';

const AGENT = `#!/bin/sh
echo 'Run npm test.' > TESTING.md
echo '{"type":"result","result":"Explained the tests."}'
`;
const REASON = 'Not before the release, @alice.\n/mindmesh ok <img src=x>';

needTool('chromium');
const files = { ...FILES, '.nvmrc': 'v20.9.0\n' };
const team = await openTeam({ shop: files, till: files }, followExamples);
const { home, alice, gitea, listOwn } = team;
const agents = await mkdtemp('/var/tmp/mindmesh-decisions-');
const browser = await openBrowser();
after(() => Promise.all([browser.close(), rm(agents, { recursive: true })]));
let view: DashboardPage;

const listComments = async (name: string) => (await listOwn(`${name}/issues/1/comments`)).map(({ body }) => body);
const awaitComment = (name: string, pattern: RegExp) =>
  home.until(String(pattern), async () => (await listComments(name)).find((body) => pattern.test(body)), WAIT_MS);
const awaitPull = (name: string, branch: RegExp) =>
  home.until(
    'a pull request',
    async () => (await listOwn(`${name}/pulls`)).find(({ head }) => branch.test(head?.ref ?? '')),
    WAIT_MS,
  );
const listLabels = () => alice.request<unknown[]>('GET /repos/acme/shop/issues/1/labels');

test('gitea / decisions / two proposals wait', SLOW, async () => {
  await chmod(agents, 0o711);
  await writeFile(join(agents, 'test-agent'), AGENT, { mode: 0o755 });
  home.env.PATH = `${agents}:${home.env.PATH}`;
  home.write('job-secrets/github-pat-mesh-bot/token', alice.token);
  configure(home, 'jobs: { host: node, agent: test-agent, secretsDir: job-secrets }');
  configure(home, 'runs: [{ repository: "**", from: [merges], githubUser: mesh-bot }]');
  await home.run();
  home.write('generals/upgrade.md', readExample('upgrade'));
  await home.type('mindmesh apply generals');
  const { eventId } = await home.json<{ eventId: string }>('mindmesh generals run upgrade');
  await team.awaitCampaign(eventId);
  const { id } = await alice.request<{ id: number }>('POST /repos/acme/shop/labels', {
    name: 'ready-for-dev',
    color: '#00aa00',
  });
  await alice.request('POST /repos/acme/shop/issues/1/labels', { labels: [id] });
  view = await DashboardPage.open(browser, /http\S+/.exec(await home.type('mindmesh ui'))?.[0] ?? '');
  await view.show('Results', 'Events');
  await view.page.goto(`${view.page.url()}/${encodeURIComponent(eventId)}`);
});

test('gitea / decisions / Decline is posted once, with its reason as text, and removes the label', SLOW, async () => {
  await view.press('Decline', view.page.getByRole('row', { name: /acme\/shop/ }));
  await view.confirm('Decline', REASON);
  const posted = await awaitComment('shop', /denied/);
  assert.match(
    posted,
    /^An operator of mindmesh denied the development of this issue\. Reason: Not before the release/,
  );
  assert.match(posted, /no longer works/);
  assert.doesNotMatch(posted, /(?<![`\\])@alice|^\/mindmesh|(?<![`\\])<img/m);
  await home.until('the label to be removed', async () => (await listLabels()).length === 0, WAIT_MS);
  const denied = (await connect(home).approvals({ all: true })).find(({ state }) => state === 'denied');
  const { timeline } = await connect(home).subject({ subject: denied?.subject ?? '' });
  assert.match(timeline.find(({ label }) => label === 'development denied')?.text ?? '', /^Not before the release/);
  await connect(home).approve({
    subject: denied?.subject ?? '',
    hash: denied?.textHash,
    verdict: 'denied',
    reason: REASON,
  });
  await team.awaitEvents();
});

test('gitea / decisions / the command of a declined proposal builds it only with the word anyway', SLOW, async () => {
  const { body } = await alice.request<Item>('GET /repos/acme/shop/issues/1');
  const command = /\/mindmesh ok \w+/.exec(body)?.[0] ?? assert.fail(body);
  await alice.request('POST /repos/acme/shop/issues/1/comments', { body: command });
  const refusal = await awaitComment('shop', /^Nothing was approved/);
  assert.ok(refusal.includes('Not before the release') && refusal.includes(`\`${command} anyway\``), refusal);
  await team.awaitEvents();
  assert.equal((await listComments('shop')).length, 2);
  assert.deepEqual(await listOwn('shop/pulls'), []);
  await alice.request('POST /repos/acme/shop/issues/1/comments', { body: `${command} anyway` });
  await awaitPull('shop', /./);
});

test('gitea / decisions / Approve is posted once, and builds', SLOW, async () => {
  await view.show('Waiting for you');
  await view.press('Approve', view.card('acme/till'));
  await awaitComment('till', /^An operator of mindmesh approved/);
  await awaitPull('till', /./);
  assert.equal((await listComments('till')).filter((body) => body.includes('An operator')).length, 1);
});

test('gitea / schedule / the form refuses a missing repository, and a task becomes a pull request', SLOW, async () => {
  const { page } = view;
  await view.show('Work');
  await page.getByRole('link', { name: 'Schedule a task' }).first().click();
  const shown = await page.locator('datalist option[value$="shop"]').getAttribute('value');
  assert.equal(shown, '127.0.0.1/acme/shop');
  await page.getByLabel('Task').fill('Say how to run the tests\n\nIn TESTING.md.');
  for (const typed of ['acme/shpo', `${gitea.url}/acme/shpo`]) {
    await page.getByLabel('Repository').fill(typed);
    await page
      .locator('form')
      .getByRole('alert')
      .filter({ hasText: `no repository ${typed}` })
      .getByText('mindmesh repositories')
      .waitFor();
  }
  await view.checkLooks('schedule-refused');
  await page.getByLabel('Repository').fill(`${shown} `);
  await page.getByRole('button', { name: 'Schedule' }).dblclick();
  await page.waitForURL(/events\/run/);
  const { number } = await awaitPull('shop', /^feature\/issue-\d{6}/);
  assert.match(await alice.request<string>(`GET /repos/acme/shop/pulls/${number}.diff`), /\+Run npm test\./);
  assert.equal((await connect(home).events({ kind: 'run_requested' })).length, 1);
});

test(
  'gitea / schedule / a repository that has sent no event is found, whatever its owner is called',
  SLOW,
  async () => {
    await alice.request('POST /orgs', { username: 'my_org' });
    await alice.request('POST /orgs/my_org/repos', { name: 'docs', auto_init: true });
    await alice.request('PUT /repos/my_org/docs/collaborators/mindmesh', { permission: 'write' });
    const { repository } = await connect(home).schedule({
      org: 'acme',
      task: 'Say how to test',
      repository: 'my_org/docs',
    });
    assert.equal(repository, '127.0.0.1/my_org/docs');
    const countPulls = async () => (await alice.request<Item[]>('GET /repos/my_org/docs/pulls')).length;
    await home.until('a pull request', async () => (await countPulls()) === 1, WAIT_MS);
  },
);
