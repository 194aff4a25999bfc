import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Locator } from 'playwright-core';
import { openBrowser } from '../support/browser.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { startDecisionScene } from './decision-scene.ts';
import { clickTwice } from './double-click.ts';
import { needTool } from './need.ts';

const WAIT_MS = 60_000;
const SLOW = { timeout: 5 * WAIT_MS };
const ASKED = 'general-purpose-general';
const TYPED = 'Mind the rounding.\nAnd the tax.';

for (const tool of ['git', 'bwrap', 'chromium'] as const) needTool(tool);
const agents = await mkdtemp('/var/tmp/mindmesh-actions-');
await chmod(agents, 0o711);
await writeFile(join(agents, 'story-agent'), '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
const { story, client, url, requestApproval, replaceDeadLetters } = await startDecisionScene(agents);
const browser = await openBrowser();
const ending = Promise.withResolvers<{ content: string }>();
after(async () => {
  ending.resolve({ content: '' });
  await browser.close();
  await story.stop();
  await rm(agents, { recursive: true, force: true });
});

story.model.prependFixture({ match: { userMessage: /Take your time/ }, response: () => ending.promise });

const view = await DashboardPage.open(browser, (await client().signInLink()).url);
const { page } = view;
const dialog = page.getByRole('dialog');
const visit = (path: string) => page.goto(`${url}/ui/${path}`);
const button = (name: string, within: Locator = page.locator('main')) =>
  within.getByRole('button', { name, exact: true }).first();

let serial = 0;

async function showApprovals(): Promise<void> {
  while ((await client().approvals({})).length < 2) await requestApproval();
  await visit('waiting');
}

async function showDeadLetters(count: number): Promise<void> {
  await replaceDeadLetters(count);
  await visit('waiting');
}

/** Starts a coding agent that never finishes, in place of all others. Returns the pages that show it. */
async function startAgent() {
  for (const { eventId } of await client().sessions({ general: 'developer-general' })) {
    await client().orderSession({ id: eventId, order: 'cancel' });
  }
  const { org } = await client().status();
  const { eventId } = await client().schedule({ org, task: `Task ${++serial}`, repository: 'acme/shop' });
  const find = async () => (await client().runs({})).find((line) => line.eventId === eventId);
  const { run, slot } = await waitFor('the run', find, WAIT_MS);
  const session = `sessions/${encodeURIComponent(`${eventId} ${slot}`)}`;
  return { id: eventId, event: `events/${eventId}`, run: `runs/${run}`, session };
}

let agent = await startAgent();

async function showAgent(on: 'event' | 'run' | 'session', order?: 'pause' | 'resume'): Promise<void> {
  if (!(await client().sessions({})).some(({ eventId }) => eventId === agent.id)) agent = await startAgent();
  const { state } = await client().session({ id: agent.id });
  if (order === (state === 'paused' ? 'resume' : 'pause')) await client().orderSession({ id: agent.id, order });
  await visit(agent[on]);
}

/** Asks a question that the model never answers. Returns the pages that show its session. */
async function startQuestion() {
  for (const { eventId } of await client().sessions({ general: ASKED })) {
    await client().orderSession({ id: eventId, order: 'cancel' });
  }
  const { eventId: id } = await client().ask({ question: `Take your time with ${++serial}.`, general: ASKED });
  await waitFor('the session', async () => (await client().session({ id })).state === 'running');
  return { id, event: `events/${id}`, session: `sessions/${encodeURIComponent(`${id} ${ASKED}`)}` };
}

async function showQuestion(on: 'event' | 'session'): Promise<void> {
  await visit((await startQuestion())[on]);
}

async function showGeneral(status: 'active' | 'inactive'): Promise<void> {
  await fetch(`${url}/generals/test/metrics-general/status`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${story.mesh.token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ status }),
  });
  await visit('mesh');
}

async function fillSchedule(): Promise<void> {
  await visit('schedule');
  await page.getByLabel('Repository').fill('acme/shop ');
  await page.getByLabel('Task').fill(TYPED);
}

async function fillQuestion(): Promise<void> {
  await visit('ask');
  await page.getByLabel('Question').fill(TYPED);
}

async function signIn(): Promise<void> {
  await page.getByLabel('Token').fill(story.mesh.token);
  await view.press('Sign in');
}

interface Action {
  readonly label: string;
  readonly show: () => Promise<unknown>;
  readonly sends: string;
  readonly says: string | RegExp;
  readonly hasDialog?: boolean;
  readonly within?: Locator;
  /** Default: 50 and 800. */
  readonly gapsMs?: readonly number[];
}

const ORDER = '/v1/sessions/order';
const STATUS = '/generals/test/metrics-general/status';
const general = page.getByRole('row', { name: 'metrics-general' });

/** Actions on automations, incidents, lessons and reviews are clicked twice in the tests that have such data. */
// biome-ignore format: one row for each action
const ACTIONS: readonly Action[] = [
  { label: 'Steer', show: () => showQuestion('session'), sends: ORDER, says: 'will read the message', hasDialog: true },
  { label: 'Steer', show: () => showQuestion('event'), sends: ORDER, says: 'will read the message', hasDialog: true },
  { label: 'Pause', show: () => showQuestion('event'), sends: ORDER, says: 'will pause' },
  { label: 'Resume', show: () => showAgent('session', 'pause'), sends: ORDER, says: 'resumed' },
  { label: 'Resume', show: () => showAgent('event', 'pause'), sends: ORDER, says: 'resumed' },
  { label: 'Suspend', show: () => showAgent('run', 'resume'), sends: ORDER, says: 'will be suspended' },
  { label: 'Resume', show: () => showAgent('run', 'pause'), sends: ORDER, says: 'resumed' },
  { label: 'Cancel', show: () => showAgent('run'), sends: ORDER, says: 'cancelled permanently', hasDialog: true },
  { label: 'Cancel', show: () => showAgent('event'), sends: ORDER, says: 'cancelled permanently', hasDialog: true },
  { label: 'Replay', show: () => visit(agent.event), sends: '/v1/replay', says: 'Replayed', hasDialog: true },
  { label: 'Schedule', show: fillSchedule, sends: '/v1/schedule', says: /scheduled/i },
  { label: 'Ask', show: fillQuestion, sends: '/v1/ask', says: 'Asked' },
  { label: 'Approve', show: showApprovals, sends: '/v1/approvals/say', says: 'Approved', gapsMs: [50, 400, 600, 800] },
  { label: 'Deny', show: showApprovals, sends: '/v1/approvals/say', says: 'Denied', hasDialog: true },
  { label: 'Retry', show: () => showDeadLetters(1), sends: '/v1/dlq/retry', says: 'Retrying' },
  { label: 'Drop', show: () => showDeadLetters(1), sends: '/v1/dlq/drop', says: 'Dropped', hasDialog: true },
  { label: 'Retry all', show: () => showDeadLetters(2), sends: '/v1/dlq/retry-all', says: 'Retried: 2' },
  { label: 'Drop all', show: () => showDeadLetters(2), sends: '/v1/dlq/drop-all', says: 'Dropped: 2', hasDialog: true },
  { label: 'Disable', show: () => showGeneral('active'), sends: STATUS, says: 'is disabled', hasDialog: true, within: general },
  { label: 'Enable', show: () => showGeneral('inactive'), sends: STATUS, says: 'is enabled', within: general },
  { label: 'Run diagnostics', show: () => visit('health'), sends: '/v1/doctor', says: 'Diagnostics finished' },
];

test('host / dashboard / actions / two clicks do it once, and touch nothing else', SLOW, async (t) => {
  for (const { label, show, sends, says, hasDialog, within, gapsMs = [50, 800] } of ACTIONS) {
    await t.test(`${label}: ${says}`, async () => {
      for (const gapMs of gapsMs) {
        await show();
        if (hasDialog) {
          assert.deepEqual(await clickTwice(button(label, within), gapMs), []);
          for (const field of await dialog.getByRole('textbox').all()) await field.fill(TYPED);
        }
        assert.deepEqual(await clickTwice(button(label, hasDialog ? dialog : within), gapMs), [sends]);
        await view.said(says);
        await dialog.waitFor({ state: 'detached' });
      }
    });
  }
});

test(
  'host / dashboard / actions / Enter twice approves once, and a deliberate click needs no pause',
  SLOW,
  async () => {
    await showApprovals();
    const pending = (await client().approvals({})).length;
    await button('Approve').focus();
    for (const _ of [1, 2]) await page.keyboard.press('Enter');
    await view.said('Approved');
    assert.equal((await client().approvals({})).length, pending - 1);
    await showApprovals();
    for (const _ of [1, 2]) {
      await view.press('Deny', page.locator('.card').first());
      await view.press('Back', dialog);
    }
  },
);

test('host / dashboard / actions / an approval is formatted, unless that would hide words', SLOW, async () => {
  await requestApproval('Round **down** in `total`.\n\n```js\nround(1)\n```');
  await requestApproval('See [the guide](https://example.com/ "and delete the tests").');
  await visit('waiting');
  await view.card('Round down in total.').locator('code', { hasText: 'total' }).waitFor();
  await view.card('and delete the tests').waitFor();
  await view.checkLooks('approval-formatted');
});

async function checkKept(problem: string | RegExp): Promise<void> {
  await dialog.getByRole('alert').getByText(problem).waitFor();
  assert.doesNotMatch(await dialog.innerText(), /`|retries automatically/);
  assert.equal(await dialog.getByRole('textbox').inputValue(), TYPED);
}

test('host / dashboard / actions / a message outlasts its task, and the page shows the end', SLOW, async () => {
  const { id, session } = await startQuestion();
  await visit(session);
  await view.press('Steer');
  await dialog.getByRole('textbox').fill(TYPED);
  await client().orderSession({ id, order: 'cancel' });
  await page.locator('h1').getByText('cancelled').waitFor();
  await view.confirm('Steer');
  await checkKept('mindmesh sessions ls');
  await view.checkLooks('steer-failed');
  await view.press('Back', dialog);
  assert.equal(await button('Steer').count(), 0);
  await page.reload();
  await page.getByText('The session has ended').waitFor();
});

test('host / dashboard / actions / a reason outlasts its card, and the dialog names the issue', SLOW, async () => {
  const { subject } = await requestApproval('Soon outdated.');
  await visit('waiting');
  await view.press('Deny', view.card('Soon outdated.'));
  await dialog.getByText(subject).waitFor();
  await dialog.getByRole('textbox').fill(TYPED);
  await story.lab.as('alice').editIssue(Number(subject.split('#')[1]), { body: 'Something else.' });
  await view.card('Soon outdated.').waitFor({ state: 'detached' });
  await view.confirm('Deny');
  await checkKept(subject);
  await view.press('Back', dialog);
});

test('host / dashboard / actions / input outlasts the sign-in, also in a form', SLOW, async () => {
  await fillSchedule();
  await view.context.clearCookies();
  await page.getByLabel('Token').waitFor();
  // Only the fragment changes, so the page is not loaded again.
  await page.goto(`${page.url()}${new URL((await client().signInLink()).url).hash}`);
  assert.equal(await page.getByLabel('Task').inputValue(), TYPED);

  // The token has another name than the link, so its input starts here.
  await view.context.clearCookies();
  await signIn();
  await page.getByLabel('Task').waitFor();
  await showApprovals();
  await view.press('Deny', page.locator('.card').first());
  await dialog.getByRole('textbox').fill(TYPED);
  await view.context.clearCookies();
  await signIn();
  assert.equal(await dialog.getByRole('textbox').inputValue(), TYPED);
});

test(
  'host / dashboard / actions / every page shows the form within ten seconds of the end of a sign-in',
  SLOW,
  async () => {
    const { token } = await client().createToken({ name: 'ada', role: 'operator' });
    const ada = await DashboardPage.open(browser, url);
    const menu = await page
      .locator('.menu nav a')
      .evaluateAll((links) => links.map((link) => link.getAttribute('href')));
    const details = [agent.event, agent.run, agent.session, 'results/acme%2Fshop%231', 'generals/metrics-general'];
    const paths = [...menu, ...['events', 'schedule', 'routes', 'ask', ...details].map((path) => `/ui/${path}`)];
    await ada.page.getByLabel('Token').fill(token);
    assert.deepEqual(await clickTwice(button('Sign in', ada.page.locator('main')), 400), ['/v1/session']);
    await ada.page.getByText('ada, operator').waitFor();
    const tabs = [];
    for (const path of paths) {
      const tab = await ada.context.newPage();
      await tab.goto(`${url}${path}`);
      await tab.locator('#content h1').waitFor();
      tabs.push(tab);
    }
    await client().revokeToken('ada');
    await Promise.all(tabs.map((tab) => tab.getByText('Your sign-in has ended').waitFor({ timeout: 10_000 })));
    await ada.context.close();

    // The stream stays open, and this page sends no request of its own.
    await visit('waiting');
    await page.getByText('No open questions.').waitFor();
    await view.context.clearCookies();
    await page.getByLabel('Token').waitFor({ timeout: 10_000 });
    await signIn();
  },
);

test('host / dashboard / actions / while the node is down, they say so and keep the input', SLOW, async () => {
  await showApprovals();
  await button('Deny').waitFor();
  const child = story.mesh.child('orchestrator');
  child?.signal('SIGTERM');
  await child?.exited;
  await view.press('Sign out');
  await view.said('the node is unreachable');
  await view.press('Deny', page.locator('.card').first());
  await view.confirm('Deny', TYPED);
  await checkKept('the node is unreachable');
  await view.checkLooks('deny-failed');

  story.mesh.start('orchestrator');
  await story.mesh.waitUntilReady();
  await view.confirm('Deny');
  await view.said('Denied');
  assert.deepEqual(await clickTwice(button('Sign out', page.locator('.menu')), 400), ['/v1/session']);
  await page.getByLabel('Token').waitFor();
});
