import assert from 'node:assert/strict';
import { appendFile, chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Browser } from 'playwright-core';
import { ANSWER, changeFor } from '../e2e/issue-story.ts';
import { QUESTION } from '../e2e/scripted-generals.ts';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

const LONG_MS = 120_000;
/** The only file that the agent shares with the test is its own. */
const GO = '// go';

/** Builds what the issue asks for, once somebody has looked at its output. */
const AGENT = `#!/usr/bin/env node
const { mkdirSync, readFileSync, writeFileSync } = require('node:fs');
const { dirname } = require('node:path');
console.log(JSON.stringify({ type: 'assistant', message: { content: [{ type: 'text', text: 'I look around.' }] } }));
const wait = setInterval(() => {
  if (!readFileSync(__filename, 'utf8').endsWith(${JSON.stringify(GO)})) return;
  clearInterval(wait);
  for (const [path, text] of Object.entries(${JSON.stringify(changeFor('rebate'))})) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  console.log(JSON.stringify({ type: 'result', result: 'There is one.' }));
}, 50);
`;

/** What a stranger may write: markup, and characters that turn a text around or colour a terminal. */
const STRANGE = 'Crash \u0000 <img src=x onerror=alert(1)> \u202eabc\u202c \u001b[31mred\u001b[0m \ud83d';

describe('the dashboard', () => {
  let agents: string;
  let story: StoryMesh;
  let browser: Browser;
  let view: DashboardPage;
  let url: string;

  const client = () => story.mesh.client('orchestrator');
  const linkTo = async (role?: 'viewer') => (await client().signInLink(role)).url;

  before(async () => {
    needTool('git');
    needTool('bwrap');
    needTool('chromium');
    agents = await mkdtemp('/var/tmp/mindmesh-dashboard-');
    await chmod(agents, 0o711);
    await writeFile(join(agents, 'story-agent'), AGENT);
    await chmod(join(agents, 'story-agent'), 0o755);
    story = await StoryMesh.start({
      as: 'app',
      names: ['rebate'],
      agents,
      routes: [{ name: 'audit', match: { kind: 'release_published' }, generals: ['auditor'] }],
      overrides: { routing: { waitingDeadline: '2s' }, http: { auth: { openLoopbackReads: false } } },
    });
    browser = await openBrowser();
    url = `http://127.0.0.1:${story.mesh.node('orchestrator').dashboardPort}`;
  });
  after(async () => {
    await browser?.close();
    await story?.stop();
    await rm(agents, { recursive: true, force: true });
  });

  it('host / dashboard / strangers see nothing, and a link signs in once', { timeout: LONG_MS }, async () => {
    const stranger = await DashboardPage.open(browser, url);
    await stranger.page.getByLabel('Token').fill('nonsense');
    await stranger.press('Sign in');
    await stranger.page.getByText('this sign-in token is invalid, already used or expired').waitFor();
    await stranger.checkAccess();
    await stranger.page.getByLabel('Token').fill(story.mesh.token);
    await stranger.press('Sign in');
    await stranger.page.getByRole('heading', { name: 'Overview' }).waitFor();
    await stranger.press('Sign out');
    await stranger.page.getByLabel('Token').waitFor();
    await stranger.page.goto(`${url}/docs`);
    await stranger.page.getByText('requires a bearer token').waitFor();
    await stranger.context.close();
    assert.equal(Object(await (await fetch(`${url}/api/health`)).json()).status, 'ok');

    const link = await linkTo();
    view = await DashboardPage.open(browser, link);
    await view.page.getByText('No results yet.').waitFor();
    await view.show('Results', 'Events');
    await view.page.getByText('No events yet.').waitFor();
    assert.doesNotMatch(view.page.url(), /code/);
    const sizes = `performance.getEntriesByType('resource').filter(({ name }) => name.includes('/ui/assets/'))
      .reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0)`;
    const bytes = Number(await view.page.evaluate(sizes));
    assert.ok(bytes > 10_000 && bytes <= 150_000, `the page takes ${bytes} bytes`);
    view.checkProblems();
    const late = await DashboardPage.open(browser, link);
    await late.page.getByText('this sign-in link is invalid, already used or expired').waitFor();
    await late.context.close();
  });

  it('host / dashboard / a 401 of the stream or of a request leaves only the sign-in form', {
    timeout: LONG_MS,
  }, async () => {
    const { token } = await client().createToken({ name: 'ada', role: 'operator' });
    const link = await fetch(`${url}/v1/session/link`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: '{}',
    });
    const ada = await DashboardPage.open(browser, `${url}/ui/${new URL(Object(await link.json()).url).hash}`);
    const { page } = ada;
    const checkEnded = async () => {
      await page.getByRole('alert').getByText('Your sign-in has ended').waitFor();
      assert.doesNotMatch(await page.locator('body').innerText(), /ada|operator|Overview|unreachable|bearer/);
    };
    await page.getByText('ada, operator').waitFor();
    await page.getByText('No results yet.').waitFor();
    await client().revokeToken('ada');
    await checkEnded();

    const socket = page.waitForEvent('websocket');
    await page.getByLabel('Token').fill(story.mesh.token);
    await ada.press('Sign in');
    await socket;
    await page.getByText('No results yet.').waitFor();
    assert.equal(await page.getByText('The node is unreachable').count(), 0);
    // The stream stays open without the cookie, so only a request gets the 401. A key works even if a poll came first.
    await ada.context.clearCookies();
    for (const key of 'gc') await page.keyboard.press(key);
    await checkEnded();
    await ada.context.close();
  });

  it('host / dashboard / an issue on its way: question, approval of its text, the agent at work, its pull request', {
    timeout: 3 * LONG_MS,
  }, async () => {
    const alice = story.lab.as('alice');
    const issue = await alice.openIssue({ title: 'feat: A rebate for totals', body: 'There should be one.' });
    await view.show('Waiting for you');
    await view.card(QUESTION).waitFor();
    await alice.comment(issue, ANSWER);
    const approval = view.card('There should be one.');
    await approval.getByText('feat: A rebate for totals').waitFor();
    await view.checkLooks('approval');
    await view.press('Approve', approval);
    await view.said(`Approved acme/shop#${issue}: development of issue`);

    await view.show('Work');
    await view.page.getByRole('link', { name: 'Agent sessions' }).click();
    await view.page.getByRole('link', { name: 'developer-general' }).click();
    await view.page.getByText('It cannot be steered: a coding agent does this task').waitFor();
    assert.equal(await view.page.getByRole('button', { name: 'Steer' }).count(), 0);
    await view.checkLooks('session');

    await view.show('Work');
    await view.page.getByRole('link', { name: 'Coding agents' }).click();
    await view.page.getByRole('link', { name: 'acme/shop' }).first().click();
    await view.page.getByText('I look around.').waitFor();
    await view.press('Suspend');
    await view.page.getByText('Suspended', { exact: true }).waitFor();
    await view.press('Resume');
    await view.page.getByText('Running', { exact: true }).waitFor();
    await appendFile(join(agents, 'story-agent'), GO);
    await view.page.getByText('+export const rebate').waitFor({ timeout: LONG_MS });
    const run = view.page.url().split('/').at(-1) ?? '';
    const printed = await Array.fromAsync(client().runLogs({ run }, AbortSignal.timeout(LONG_MS)));
    await waitFor(
      'the output of runs logs',
      async () => (await view.page.locator('pre').first().textContent()) === printed.join(''),
    );
    await view.checkLooks('run');
    await view.show('Work');
    await view.card('Last pull request').getByRole('link', { name: 'acme/shop#' }).waitFor({ timeout: LONG_MS });
    await view.show('Results', 'Events');
    await view.page.getByRole('link', { name: 'PR created' }).click();
    await view.page.getByText('A small change.').first().waitFor();
    view.checkProblems();
  });

  it('host / dashboard / a text is denied, with a reason', { timeout: LONG_MS }, async () => {
    const alice = story.lab.as('alice');
    const issue = await alice.openIssue({ title: 'A second rebate', body: 'On top.' });
    await view.show('Waiting for you');
    await view.card(QUESTION).waitFor();
    await alice.comment(issue, ANSWER);
    const approval = view.card('A second rebate');
    await view.press('Deny', approval);
    await view.confirm('Deny', 'One is enough.');
    await approval.waitFor({ state: 'detached' });
    const [denied] = (await client().approvals({ all: true })).filter(({ state }) => state === 'denied');
    assert.equal(denied?.reason, 'One is enough.');
    view.checkProblems();
  });

  it('host / dashboard / what was given up can be retried and taken off the list', { timeout: LONG_MS }, async () => {
    const release = exampleWebhooks().find(
      ({ event, payload }) => event === 'release' && Object(payload).action === 'published',
    ) as Webhook;
    await postWebhook(story.mesh.url('aggregator'), story.mesh.secret, release);
    await view.show('Waiting for you');
    const letter = view.card('auditor');
    await letter.waitFor();
    await view.press('Retry', letter);
    await view.said('Retrying auditor of ');
    await letter.waitFor({ state: 'detached' });
    await letter.waitFor();
    await view.press('Drop', letter);
    await view.confirm('Drop');
    await letter.waitFor({ state: 'detached' });

    for (const id of [2, 3]) {
      const payload = { ...Object(release.payload), release: { ...Object(release.payload).release, id } };
      await postWebhook(story.mesh.url('aggregator'), story.mesh.secret, { event: 'release', payload });
    }
    const both = view.card('2 tasks with the same cause');
    await view.show('Health');
    await view.card('in the dead-letter queue').getByRole('link', { name: 'mindmesh dlq ls' }).click();
    await both.getByText('Show tasks').click();
    await view.checkLooks('dead-letters');
    // Without the cause, both buttons would act on the whole queue.
    const [{ cause } = assert.fail()] = await client().deadLetters({});
    const requests = ['retry-all', 'drop-all'].map((act) => view.page.waitForRequest(`**/v1/dlq/${act}`));
    await view.press('Retry all', both);
    await view.said('Retried: 2 tasks.');
    await both.waitFor({ state: 'detached' });
    await view.press('Drop all', both);
    await view.confirm('Drop all');
    await view.said('Dropped: 2 tasks.');
    for (const request of requests) assert.equal((await request).postDataJSON().cause, cause?.id);
    await letter.waitFor({ state: 'detached' });
    view.checkProblems();
  });

  it('host / dashboard / texts of strangers stay text, and an event can be found and replayed', {
    timeout: LONG_MS,
  }, async () => {
    const opened = exampleWebhooks().find(
      ({ event, payload }) => event === 'issues' && Object(payload).action === 'opened',
    ) as Webhook;
    const payload = { ...Object(opened.payload), issue: { ...Object(opened.payload).issue, title: STRANGE } };
    await postWebhook(story.mesh.url('aggregator'), story.mesh.secret, { event: 'issues', payload });
    await view.show('Results', 'Events');
    await view.page.keyboard.press('/');
    await view.page.keyboard.type('crash');
    const row = view.page.getByRole('link', { name: 'Crash' });
    await view.page.getByText('1 event loaded', { exact: true }).waitFor();
    assert.match(view.page.url(), /\?q=crash$/);
    assert.match(await row.innerText(), /Crash � <img src=x onerror=alert\(1\)> �abc� �\[31mred�\[0m �/);
    await view.page.getByRole('searchbox').first().blur();
    await view.page.keyboard.press('j');
    await view.page.keyboard.press('Enter');
    await view.page.getByRole('heading', { name: '<img src=x' }).waitFor();
    await view.page.getByText('Node selection').first().click();
    await view.page.getByRole('columnheader', { name: 'Rank' }).first().waitFor();
    await view.press('Replay');
    await view.confirm('Replay');
    await view.page.waitForURL(/replay/);
    view.checkProblems();
  });

  it('host / dashboard / a general is disabled and enabled, a task is scheduled, diagnostics run', {
    timeout: LONG_MS,
  }, async () => {
    await view.show('Mesh');
    const general = view.page.getByRole('row', { name: 'metrics-general' });
    await view.press('Disable', general);
    await view.confirm('Disable');
    await general.getByText('inactive').waitFor();
    await view.page.getByText('gets no tasks for metrics-general, because it is inactive').waitFor();
    await view.press('Enable', general);
    await general.getByText('active', { exact: true }).waitFor();
    const [, act] = (await client().audit({ general: 'people' })).slice(-2);
    assert.deepEqual([act?.action, act?.subject], ['set-general-status', 'metrics-general@test']);
    await view.page.locator('.tile', { hasText: 'general' }).first().click();
    await view.page.getByText('github:write').waitFor();

    await rm(join(agents, 'story-agent'));
    await view.show('Work');
    await view.page.getByRole('link', { name: 'Schedule a task' }).click();
    await view.page.getByLabel('Repository').fill('acme/shop');
    await view.page.getByLabel('Task').fill('Say what the rebate is\n\nIn the README.');
    await view.page.getByRole('alert').getByText('the program story-agent was not found').waitFor();
    await writeFile(join(agents, 'story-agent'), AGENT, { mode: 0o755 });
    await view.press('Check again');
    await view.page.getByText('mindmesh will open a draft pull request').waitFor();
    await view.press('Schedule');
    await view.page.waitForURL(/events\/run/);
    await view.page.locator('.prose').getByText('In the README.').waitFor();
    const task = view.card('developer-general');
    await task.getByRole('link', { name: 'mm-' }).waitFor();
    await view.press('Suspend', task);
    await view.said('will be suspended now');
    await view.press('Cancel', task);
    await view.confirm('Cancel');
    await task.getByText('Stopped: cancelled by').waitFor();

    await view.show('Health');
    await view.press('Run diagnostics');
    await view.said('Diagnostics finished.');
    await view.page.getByText('clock').waitFor();
    const failed = view.page.getByRole('listitem').filter({ has: view.page.locator('.state:not(.good)') });
    for (const text of await failed.allInnerTexts()) assert.match(text, /\nFix: \S/, 'the remedy has its own line');
    view.checkProblems();
  });

  it('host / dashboard / the views of work are usable in each size and colour', { timeout: 2 * LONG_MS }, async () => {
    const [event] = await client().events({ limit: 1 });
    const [run] = await client().runs({ all: true });
    const things = [`events/${event?.eventId}`, `runs/${run?.run}`];
    const lists = ['cost?by=org', 'work', 'work?tab=runs', 'waiting', 'health', 'schedule'];
    for (const path of [...lists, ...things]) {
      await view.page.goto(`${url}/ui/${path}`);
      await view.checkLooks(`story-${path.replace(/\/.*/, '').replaceAll(/\W/g, '-')}`);
    }
    view.checkProblems();
  });

  it('host / dashboard / viewers read and change nothing', { timeout: LONG_MS }, async () => {
    const viewer = await DashboardPage.open(browser, await linkTo('viewer'));
    await viewer.show('Mesh');
    const button = viewer.page.getByRole('button', { name: 'Disable' }).first();
    await button.waitFor();
    assert.ok(await button.isDisabled());
    await viewer.page.getByRole('link', { name: 'API' }).click();
    await viewer.page.getByRole('row', { name: 'GET /v1/live' }).waitFor();
    viewer.checkProblems();
    await viewer.context.close();
  });

  it('host / dashboard / an event that arrives while the list loads is shown', { timeout: LONG_MS }, async () => {
    await view.show('Mesh');
    const [fetched, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    await view.page.route('**/v1/events?*', async (route) => {
      const response = await route.fetch();
      fetched.resolve();
      await released.promise;
      await route.fulfill({ response });
    });
    await view.show('Results', 'Events');
    await fetched.promise;

    const release = exampleWebhooks().find(
      ({ event, payload }) => event === 'release' && Object(payload).action === 'published',
    ) as Webhook;
    const payload = { ...Object(release.payload), release: { ...Object(release.payload).release, id: 4 } };
    const menuEntry = view.page.getByRole('link', { name: /^Waiting for you/ });
    const [before, postedAt] = [await menuEntry.innerText(), Date.now()];
    await postWebhook(story.mesh.url('aggregator'), story.mesh.secret, { event: 'release', payload });
    // Once its task is given up, no later update can bring the event into the list.
    const event = await waitFor('the dead letter', async () => {
      const [newest] = await client().events({ kind: 'release_published', limit: 1 });
      return newest?.state === 'dead' && newest.at >= postedAt ? newest : undefined;
    });
    await waitFor('the page to count it', async () => (await menuEntry.innerText()) !== before);
    released.resolve();

    await view.page.locator(`a.row[href$="${encodeURIComponent(event.eventId)}"]`).waitFor();
    await view.page.unrouteAll();
    view.checkProblems();
  });

  it('host / dashboard / the remedies for an old dead letter are buttons', { timeout: LONG_MS }, async () => {
    const [event] = await client().events({ kind: 'release_published', limit: 1 });
    const id = event?.eventId ?? assert.fail();
    // A node reports this only once the letter has outlived the retention.
    const fix = `run \`mindmesh dlq retry ${id}\` or \`mindmesh dlq drop ${id}\``;
    const remedy = { action: 'resolve-dead-letter', target: id };
    const concerns = [{ level: 'warning', about: 'retention', problem: 'an old dead letter', fix, remedy }];
    await view.page.route('**/v1/status', async (route) =>
      route.fulfill({ json: { ...(await client().status()), concerns } }),
    );
    await view.show('Health');
    for (const [act, said] of Object.entries({ Retry: 'Retrying', Drop: 'Dropped' })) {
      await waitFor('the dead letter', async () =>
        (await client().deadLetters({})).some(({ eventId }) => eventId === id),
      );
      await view.page.reload();
      await view.press(act, view.card('an old dead letter'));
      if (act === 'Drop') await view.confirm(act);
      await view.said(`${said} auditor of ${event?.subject}.`);
    }
    await view.page.unrouteAll({ behavior: 'wait' });
    view.checkProblems();
  });

  it('host / dashboard / eight tabs go on when the node was restarted', { timeout: 2 * LONG_MS }, async () => {
    const tabs = [];
    for (let i = 0; i < 8; i += 1) {
      const tab = await view.context.newPage();
      await tab.goto(`${url}/ui/events`);
      await tab.getByRole('heading', { name: 'Results' }).waitFor();
      tabs.push(tab);
    }
    const child = story.mesh.child('orchestrator');
    child?.signal('SIGTERM');
    await child?.exited;
    // A view that was loading at that moment says the same.
    await Promise.all(tabs.map((tab) => tab.getByRole('status').getByText('The node is unreachable').waitFor()));
    story.mesh.start('orchestrator');
    await story.mesh.waitUntilReady();
    const issue = await story.lab.as('alice').openIssue({ title: 'After the restart' });
    assert.ok(issue > 0);
    const findEvent = async () => (await client().events({})).find(({ title }) => title === 'After the restart');
    await waitFor('the node to list the event', findEvent, LONG_MS);
    await Promise.all(tabs.map((tab) => tab.getByText('After the restart').first().waitFor({ timeout: LONG_MS })));
  });
});
