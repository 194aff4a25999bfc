import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { hasBeenTold } from '../e2e/scripted-generals.ts';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';
import { processesWith } from './processes-with.ts';

const WAIT_MS = 90_000;
const SLOW = { timeout: 5 * WAIT_MS };
const MARK = `56${process.pid}.5`;
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 };
const CLEAR = { needs_clarification: false, questions: [], refined_description: 'Clear.' };

for (const tool of ['git', 'bwrap', 'chromium'] as const) needTool(tool);
const agents = await mkdtemp('/var/tmp/mindmesh-actions-');
await chmod(agents, 0o711);
await writeFile(join(agents, 'story-agent'), `#!/bin/sh\necho I work.\nexec sleep ${MARK}\n`, { mode: 0o755 });
const story = await StoryMesh.start({
  as: 'app',
  names: ['rebate'],
  agents,
  overrides: { routing: { waitingDeadline: '1s' } },
});
const browser = await openBrowser();
/** The model answers a held request when this is resolved. */
let gate = Promise.withResolvers<void>();
after(async () => {
  gate.resolve();
  await browser.close();
  await story.stop();
  await rm(agents, { recursive: true, force: true });
});

/** The held requests since the last `hold`. */
let requests: string[] = [];
for (const [systemMessage, answer] of [
  ['You are general-purpose-general', ANSWER],
  ['You are a product owner analysing an issue', CLEAR],
] as const) {
  story.model.prependFixture({
    match: { systemMessage, predicate: hasBeenTold(/Take your time/) },
    response: async ({ messages }) => {
      requests.push(JSON.stringify(messages));
      await gate.promise;
      return { content: JSON.stringify(answer) };
    },
  });
}

function hold(): void {
  gate.resolve();
  gate = Promise.withResolvers();
  requests = [];
}

const { mesh } = story;
const client = mesh.client('orchestrator');
const url = `http://127.0.0.1:${mesh.node('orchestrator').dashboardPort}`;
const view = await DashboardPage.open(browser, (await client.signInLink()).url);
const until: typeof waitFor = (what, ask) => waitFor(what, ask, WAIT_MS);
const taskOf = async (id: string) => (await client.explain(id)).tasks[0];
const untilState = (id: string, state: string) => until(state, async () => (await taskOf(id))?.state === state);
const untilAgents = (count: number) => until(`${count} agents`, async () => (await processesWith(MARK)) === count);
const untilRequest = () => until('a request to the model', () => requests.length > 0);

async function cli(...args: string[]) {
  const terminal = fakeTerminal({ env: { USER: 'ada' } });
  const code = await runCli([...args, '--socket', mesh.node('orchestrator').socket], terminal);
  return { code, text: terminal.out() + terminal.err() };
}

async function assertRefused(args: string[], reason: RegExp): Promise<void> {
  const { code, text } = await cli(...args);
  assert.equal(code, 1, text);
  assert.match(text.replaceAll(/\s+/g, ' '), reason);
}

/** Checks what the command line and each of these pages offer. */
async function assertOffered(id: string, pages: readonly string[], orders: string, buttons: readonly string[]) {
  assert.match((await cli('sessions', 'show', id)).text, new RegExp(`^ *actions +${orders}$`, 'm'));
  for (const path of pages) {
    await view.page.goto(`${url}/ui/${path}`);
    const offered = view.page.locator('main .acts').filter({ hasText: 'Cancel' }).getByRole('button');
    await offered.first().waitFor();
    assert.deepEqual(await offered.allInnerTexts(), buttons, path);
  }
}

const listPages = (id: string, slot: string) => [`events/${id}`, `sessions/${encodeURIComponent(`${id} ${slot}`)}`];

async function setStatus(general: string, status: 'active' | 'inactive'): Promise<void> {
  const response = await fetch(`${url}/generals/test/${general}/status`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${mesh.token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ status }),
  });
  assert.equal(response.status, 200);
}

let serial = 0;
const GENERAL = {
  name: 'a built-in general',
  general: 'general-purpose-general',
  start: async () => {
    hold();
    const question = `Take your time with question ${++serial}.`;
    return (await client.ask({ question, general: GENERAL.general })).eventId;
  },
  untilWorking: untilRequest,
  untilStopped: async () => hold(),
};
const AGENT = {
  name: 'a coding agent',
  general: 'developer-general',
  start: async () => {
    const { org } = await client.status();
    return (await client.schedule({ org, task: `Task ${++serial}`, repository: 'acme/shop' })).eventId;
  },
  untilWorking: () => untilAgents(1),
  untilStopped: () => untilAgents(0),
};

async function cancel(id: string, { untilStopped }: { untilStopped(): Promise<unknown> }): Promise<void> {
  assert.match((await cli('sessions', 'cancel', id)).text, /cancelled permanently/);
  await until('the cancellation', async () => (await taskOf(id))?.isCancelled);
  await untilStopped();
  await assert.rejects(client.orderSession({ id, order: 'cancel' }), /The task may have ended|session of/);
}

test('host / actions / a built-in general is steered, paused and resumed, also in its final turn', SLOW, async () => {
  const id = await GENERAL.start();
  await untilRequest();
  const pages = listPages(id, GENERAL.general);
  await assertOffered(id, pages, 'pause, cancel, steer', ['Steer', 'Pause', 'Cancel']);
  await assertRefused(['sessions', 'resume', id], /is not paused.*mindmesh explain/);
  assert.match((await cli('sessions', 'steer', id, 'Mind the rounding.')).text, /will read the message/);
  assert.match((await cli('sessions', 'pause', id)).text, /will pause after its current step/);
  await assertRefused(['sessions', 'pause', id], /is already paused/);
  await assertOffered(id, pages, 'resume, cancel, steer', ['Steer', 'Resume', 'Cancel']);
  const onNode = () => mesh.client('general').session({ id });
  await until('the orders on the node', async () => (await onNode()).state === 'paused');
  gate.resolve();
  await until('the end of the step', async () => (await onNode()).turn === 1);
  assert.equal(requests.length, 1);
  await client.orderSession({ id, order: 'resume' });
  await untilState(id, 'done');
  assert.match(requests[1] ?? '', /Mind the rounding/);
});

test('host / actions / a coding agent is suspended and resumed, and takes no message', SLOW, async () => {
  const id = await AGENT.start();
  await assertRefused(['sessions', 'steer', id, 'Too early.'], /coding agent.*\/mindmesh fix TEXT/);
  await untilAgents(1);
  const { run } = await until('the run', async () => (await taskOf(id))?.run);
  const pages = [...listPages(id, AGENT.general), `runs/${run}`];
  await assertOffered(id, pages, 'pause, cancel', ['Suspend', 'Cancel']);
  await assertRefused(['sessions', 'steer', id, 'Mind the rounding.'], /coding agent.*\/mindmesh fix TEXT/);
  assert.deepEqual((await client.session({ id })).words, []);
  await assertRefused(['runs', 'resume', run], /is not paused/);

  const output = view.page.locator('main pre');
  await output.getByText('I work.').waitFor();
  assert.match((await cli('sessions', 'pause', id)).text, /will be suspended now/);
  await untilAgents(0);
  await output.getByText('run: suspended').waitFor();
  assert.doesNotMatch(await output.innerText(), /failed/);
  await assertRefused(['runs', 'suspend', run], /is already paused/);
  await assertOffered(id, pages, 'resume, cancel', ['Resume', 'Cancel']);
  await view.press('Resume');
  await untilAgents(1);
  await cancel(id, AGENT);
});

for (const kind of [GENERAL, AGENT]) {
  test(`host / actions / ${kind.name} is started, cancelled and replayed`, SLOW, async () => {
    const id = await kind.start();
    await kind.untilWorking();
    await cancel(id, kind);
    await assert.rejects(client.retry({ id }));
    const { eventId = assert.fail() } = await client.replay({ id });
    await kind.untilWorking();
    await cancel(eventId, kind);
  });

  test(`host / actions / ${kind.name} is disabled, and its dead letters are dropped and retried`, SLOW, async () => {
    const first = await kind.start();
    await kind.untilWorking();
    await cancel(first, kind);
    const createLetter = async () => {
      await setStatus(kind.general, 'inactive');
      const { eventId = assert.fail() } = await client.replay({ id: first });
      await until('the dead letter', async () =>
        (await client.deadLetters({})).some((each) => each.eventId === eventId),
      );
      await setStatus(kind.general, 'active');
      return eventId;
    };
    for (const drop of [(id: string) => client.drop({ id }), () => client.dropAll({})]) {
      await drop(await createLetter());
      assert.deepEqual(await client.deadLetters({}), []);
    }
    for (const retry of [(id: string) => client.retry({ id }), () => client.retryAll({})]) {
      const id = await createLetter();
      await retry(id);
      await kind.untilWorking();
      await cancel(id, kind);
    }
  });
}

async function openHeldIssue() {
  hold();
  const number = await story.lab.as('alice').openIssue({ title: `Rebate ${++serial}`, body: 'Take your time.' });
  await untilRequest();
  return { number, subject: `acme/shop#${number}` };
}

test(
  'host / actions / comments steer a general, and say why they cannot steer the approved coding agent',
  SLOW,
  async () => {
    const { number, subject } = await openHeldIssue();
    const alice = story.lab.as('alice');
    const listComments = () =>
      alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: number });
    const untilReply = (reply: RegExp) =>
      waitFor('the reply', async () => {
        assert.match((await listComments()).map(({ body }) => body).join('\n'), reply);
        return true;
      });
    await alice.comment(number, '/mindmesh resume');
    await untilReply(/^`\/mindmesh resume` was not run: the task is not paused/m);
    await alice.comment(number, '/mindmesh steer Mind the tax.');
    await until('the message', async () => (await mesh.client('general').sessions({})).some(({ said }) => said > 0));
    gate.resolve();
    await until('the next turn', () => requests.some((request) => request.includes('says: Mind the tax.')));

    await until('the approval', async () => (await client.approvals({})).some((line) => line.subject === subject));
    await client.approve({ subject, verdict: 'approved' });
    await untilAgents(1);
    await alice.comment(number, '/mindmesh steer Mind the rounding.\n/mindmesh pause');
    await untilReply(/^`\/mindmesh steer` was not run: a coding agent does this task/m);
    await untilAgents(0);
    await alice.comment(number, '/mindmesh resume');
    await untilAgents(1);
    await alice.comment(number, '/mindmesh cancel');
    await untilAgents(0);
  },
);

test('host / actions / after kill -9 of its node, no view shows a task as running', SLOW, async () => {
  const { subject } = await openHeldIssue();
  const { eventId } = await until('the session', async () =>
    (await client.sessions({ general: 'product-owner-general' })).find((line) => line.subject === subject),
  );
  const commands = [
    ['tasks'],
    ['sessions', 'ls'],
    ['sessions', 'show', eventId, 'product-owner-general'],
    ['explain', eventId],
    ['explain', subject],
    ['events', '--subject', subject],
    ['events', '--search', `Rebate ${serial}`],
  ];
  for (const args of commands) await until(args.join(' '), async () => /running/.test((await cli(...args)).text));
  const findState = (tab: Page, state: string) =>
    tab.locator('main').getByText(state, { exact: true }).filter({ visible: true }).first();
  const paths = ['', 'results', 'events', 'work', 'work?tab=sessions', `results/${encodeURIComponent(subject)}`];
  const tabs = await Array.fromAsync([...paths, ...listPages(eventId, 'product-owner-general')], async (path) => {
    const tab = await view.context.newPage();
    await tab.goto(`${url}/ui/${path}`);
    await findState(tab, 'running').waitFor();
    return tab;
  });

  await mesh.kill('general');
  await until('the node to be missed', async () => (await client.tasks({})).some(({ offline }) => offline));
  for (const args of commands) {
    const { text } = await cli(...args);
    assert.match(text, /waiting/, args.join(' '));
    assert.doesNotMatch(text, /running/, args.join(' '));
  }
  // The pages are not loaded again.
  for (const tab of tabs) {
    await findState(tab, 'running').waitFor({ state: 'detached' });
    await findState(tab, 'waiting').waitFor();
  }

  mesh.start('general');
  for (const args of commands) await until(args.join(' '), async () => /running/.test((await cli(...args)).text));
});
