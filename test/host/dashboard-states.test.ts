import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { tasksRendering } from '../../daemon/commands/cli/commands/work/tasks-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { renderTask } from '../../daemon/commands/cli/views/task.ts';
import { AGENTS, NODE, testInstall } from '../e2e/mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { Refusal, startModelServer } from '../support/model-servers/model-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

const SLOW = { timeout: 180_000 };
const GENERAL = 'triage-general';

needTool('chromium');
/** Undefined: the model never answers. */
let refusal: Refusal | undefined;
const model = await startModelServer(
  () => (refusal ? Promise.reject(refusal) : new Promise(() => {})),
  () => assert.fail(),
);
const { mesh, end } = await testInstall({
  generals: [GENERAL],
  env: { OPENAI_BASE_URL: model.url, OPENAI_API_KEY: 'test' },
});
mesh.startAll();
await mesh.waitUntilReady();
const client = mesh.client(NODE);
const browser = await openBrowser();
const view = await DashboardPage.open(browser, (await client.signInLink()).url);
const { page } = view;
after(async () => {
  await browser.close();
  await model.close();
  await end();
});

const openEvent = (id: string) => page.goto(new URL(`/ui/events/${encodeURIComponent(id)}`, page.url()).href);
const awaitState = (state: string) => page.locator('main .state').getByText(state, { exact: true }).first().waitFor();

/** The state of the only open task, in each list that has it and on the command line. */
async function checkState(eventId: string, state: string): Promise<void> {
  for (const [name, tab] of [['Work'], ['Work', 'Agent sessions'], ['Results'], ['Results', 'Events']] as const) {
    await view.show(name, tab);
    await awaitState(state);
  }
  await openEvent(eventId);
  await awaitState(state);
  const display = { paint: PLAIN, width: 200, wide: false, now: Date.now() };
  const [task = assert.fail()] = (await client.explain(eventId)).tasks;
  assert.match(renderTask(task, {}, display), new RegExp(`^${GENERAL}\\S* ${state}`));
  assert.match(tasksRendering.table(await client.tasks({ state }), display), new RegExp(`${state} +${GENERAL}`));
}

test('host / dashboard / states / a task waits for its model, and a rejected key is named', SLOW, async () => {
  refusal = new Refusal(503, { error: { message: 'The servers are overloaded.' } });
  const { eventId } = await client.ask({ question: 'Why is the shop slow?' });
  await waitFor('the failure', async () => (await client.tasks({ state: 'failed' })).length === 1, 60_000);
  await checkState(eventId, 'waiting');
  await view.show('Health');
  await view.card('The servers are overloaded.').waitFor();

  refusal = new Refusal(401, { error: { message: 'Incorrect API key provided.' } });
  await waitFor('the next attempt', async () => (await client.explain(eventId)).settled, 120_000);
  await openEvent(eventId);
  await page.getByText(/Incomplete, because .*Incorrect API key provided/).waitFor();
  await page.getByRole('link', { name: (await client.explain(eventId)).subject, exact: true }).click();
  await page.getByText(/the model was not available: .*Incorrect API key provided/).waitFor();
  await view.show('Health');
  await view.card('rejects the key').waitFor();
  assert.doesNotMatch(JSON.stringify((await mesh.client(AGENTS).status()).concerns), /overloaded/);
});

test('host / dashboard / states / a paused task is paused everywhere, and a crash shows at once', SLOW, async () => {
  refusal = undefined;
  const { eventId } = await client.ask({ question: 'Why is the till slow?' });
  await openEvent(eventId);
  await awaitState('running');
  await view.press('Pause');
  await awaitState('paused');
  await checkState(eventId, 'paused');
  await view.press('Resume');
  await awaitState('running');

  await view.show('Work');
  await mesh.kill(AGENTS);
  await page.getByText(`${AGENTS} is offline`).waitFor();
  await awaitState('waiting');
  // Both differ after three missed heartbeats.
  const [peers, { concerns }] = await Promise.all([client.peers(), client.status()]);
  assert.equal(peers.find(({ name }) => name === AGENTS)?.state, 'suspect');
  assert.ok(concerns.some(({ problem }) => problem.startsWith(`lost the connection to node ${AGENTS}: `)));
  await view.show('Mesh');
  await page
    .locator('.tile', { hasText: 'connection refused' })
    .getByText(/^(suspect|offline)$/)
    .waitFor();
  await view.show('Health');
  await view.card(`node ${AGENTS}`).first().waitFor();

  mesh.start(AGENTS);
  await openEvent(eventId);
  await page.getByText(/Attempt 1 on general.*interrupted: its node stopped/).waitFor({ timeout: 60_000 });
  await view.checkLooks('interrupted');
  await view.show('Mesh');
  await page.locator('.tile', { hasText: AGENTS }).getByText('online').waitFor();
  await client.orderSession({ id: eventId, order: 'cancel' });
  view.checkProblems();
});
