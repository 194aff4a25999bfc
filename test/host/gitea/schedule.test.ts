import assert from 'node:assert/strict';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { FILES } from '../../e2e/issue-story.ts';
import { connect } from '../../journeys/services.ts';
import type { Running } from '../../journeys/terminal.ts';
import { openBrowser } from '../../support/browser.ts';
import { DashboardPage } from '../dashboard-page.ts';
import { needTool } from '../need.ts';
import { followExamples } from './automations/model.ts';
import { configure, openTeam, SLOW, WAIT_MS } from './automations/team.ts';

/** Takes the name of the default agent. It commits what it was told, and repeats the first line in its summary. */
const AGENT = `#!/bin/sh
{ echo "$@"; cat - task/task.md; } > TOLD.md
head -n 1 CLAUDE.md | tee -a TOLD.md
`;
const EXCLUDED = { '.mindmesh.yaml': 'reviews: { paths: ["!rates.csv"] }\n', 'rates.csv': '1,2\n' };
const TITLE = 'Say how to run the tests';

needTool('chromium');
const team = await openTeam({ shop: FILES, vault: { ...FILES, ...EXCLUDED } }, followExamples);
const { home, alice, gitea, listOwn } = team;
const agents = await mkdtemp('/var/tmp/mindmesh-schedule-');
const browser = await openBrowser();
after(() => Promise.all([browser.close(), rm(agents, { recursive: true })]));
let node: Running | undefined;
let view: DashboardPage;

const request = { org: 'acme', task: TITLE, repository: 'acme/shop' };
const readTold = (ref: string) => alice.request<string>(`GET /repos/acme/shop/raw/TOLD.md?ref=${ref}`);

/** Restarts the node, and fills in the form. */
async function openForm(): Promise<void> {
  await node?.kill('SIGTERM');
  node = await home.run();
  view = await DashboardPage.open(browser, /http\S+/.exec(await home.type('mindmesh ui'))?.[0] ?? '');
  await view.show('Work');
  await view.page.getByRole('link', { name: 'Schedule a task' }).first().click();
  await view.page.getByLabel('Repository').fill(`${gitea.url}/acme/shop`);
  await view.page.getByLabel('Task').fill(`${TITLE}\n\nOne line is enough.`);
}

const findRefusal = (text: string) => view.page.locator('form').getByRole('alert').filter({ hasText: text });

test('gitea / schedule / after init, the form refuses with steps that lead to a pull request', SLOW, async () => {
  // Like root's home, where npm installs with nvm.
  await chmod(agents, 0o700);
  await writeFile(join(agents, 'pi'), AGENT, { mode: 0o755 });
  home.env.PATH = `${agents}:${home.env.PATH}`;
  await openForm();
  const steps = await findRefusal('has no credential').innerText();
  const [, dir, file = ''] = await findRefusal('has no credential').locator('code').allInnerTexts();
  assert.match(steps, /set jobs\.secretsDir to \S+ in mindmesh\.yaml of the node home, .* restart the node/);
  assert.ok(await view.page.getByRole('button', { name: 'Schedule' }).isDisabled());
  await view.checkLooks('schedule-without-credential');
  await assert.rejects(connect(home).schedule(request), { fix: /jobs\.secretsDir/ });
  const command = `mindmesh task code 1 --service shop --repo ${gitea.url}/acme/shop --repository-url ${gitea.url}/acme/shop --github-user mindmesh`;
  assert.match(await home.type(command, 1), /jobs\.secretsDir/);

  configure(home, `jobs: { secretsDir: ${dir} }`);
  home.write(file, 'made-up\n');
  await openForm();
  await findRefusal('the forge rejects the token').getByText(join(home.dir, file)).waitFor();
  assert.deepEqual(await connect(home).events({ kind: 'run_requested' }), []);
  home.write(file, `${alice.token}\n`);
  await view.press('Check again');
  await view.page.getByText('mindmesh will open a draft pull request').waitFor();

  await view.page.getByLabel('Task').fill(' ');
  await view.press('Schedule');
  assert.doesNotMatch(await findRefusal('Correct that field').innerText(), /GET|API/);
  await view.page.getByLabel('Task').fill(`${TITLE}\n\nOne line is enough.`);
  await view.press('Schedule');
  const pull = await home.until('a pull request', async () => (await listOwn('shop/pulls'))[0], WAIT_MS);
  assert.equal(pull.title.replace('WIP: ', ''), TITLE);
  const commits = await alice.request<{ commit: { message: string } }[]>(`GET /repos/acme/shop/pulls/1/commits`);
  assert.deepEqual(
    commits.map(({ commit }) => commit.message.split('\n')[0]),
    [TITLE],
  );
  const [invented = ''] = /\d{6}/.exec(pull.head?.ref ?? '') ?? [];
  for (const text of [pull.body, await readTold(pull.head?.ref ?? '')]) assert.ok(!text.includes(invented), text);
  assert.deepEqual(await listOwn('shop/issues?type=issues'), []);
});

test('gitea / schedule / a coding agent answers requests on the pull request, and knows its task', SLOW, async () => {
  const [{ head } = assert.fail()] = await listOwn('shop/pulls');
  for (const [index, body] of ['/mindmesh fix Mention the linter.', 'Please mention the formatter.'].entries()) {
    await alice.request('POST /repos/acme/shop/issues/1/comments', { body });
    const listAnswers = async () =>
      (await listOwn('shop/issues/1/comments')).filter((each) => /In `\w{7}`/.test(each.body));
    await home.until('an answer', async () => (await listAnswers()).length > index, WAIT_MS);
    const told = await readTold(head?.ref ?? '');
    assert.ok(told.includes(body.split(' ').at(-1) ?? '') && told.includes('One line is enough.'), told);
    const [run = assert.fail()] = await connect(home).runs({ all: true });
    assert.ok(run.title?.includes(TITLE), run.title);
    assert.equal((await connect(home).explain(run.eventId)).taskText, body);
  }
  assert.equal((await listOwn('shop/pulls')).length, 1);
});

test('gitea / schedule / a task is refused for a repository with an excluded file', SLOW, async () => {
  await assert.rejects(connect(home).schedule({ ...request, repository: 'acme/vault' }), /such as rates\.csv/);
});

test('gitea / schedule / without effects.pullRequests, the form announces only a branch', SLOW, async () => {
  const config = await readFile(join(home.dir, 'mindmesh.yaml'), 'utf8');
  home.write('mindmesh.yaml', config.replace(/pullRequests: "?on"?/, 'pullRequests: off'));
  await openForm();
  await view.page.getByRole('status').filter({ hasText: 'there will be no pull request' }).waitFor();
  assert.match((await connect(home).schedule(request)).warning ?? '', /effects\.pullRequests/);
});

test(
  'gitea / schedule / while the forge is down, a task is accepted, and what was not checked is named',
  SLOW,
  async () => {
    await gitea.stop();
    const { warning = '' } = await connect(home).schedule(request);
    assert.match(warning, /Not checked: the credential of the coding agent/);
  },
);
