import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import type { Browser } from 'playwright-core';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { testMesh } from '../e2e/mesh.ts';
import { notification } from '../support/alerts.ts';
import { openBrowser } from '../support/browser.ts';
import { type ModelServer, startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

function node(name: string, role: DevNode['role'], cluster: string, generals: readonly string[] = []): DevNode {
  return { name, role, cluster, region: 'test', generals, preferredPort: 0 };
}

const NODES = [
  node('aggregator', 'aggregator', 'us'),
  node('orchestrator', 'orchestrator', 'us'),
  node('ohio', 'general', 'us', ['triage-general', 'security-general']),
  node('paris', 'general', 'eu', ['triage-general']),
];

describe('host / dashboard / routes and questions', { timeout: 600_000 }, () => {
  let model: ModelServer;
  let mesh: DevMesh;
  let end: () => Promise<void>;
  let browser: Browser;
  let view: DashboardPage;
  /** The model answers once this resolves. */
  let gate = Promise.resolve();

  const client = () => mesh.client('orchestrator');
  const listNames = () => view.page.locator('.routes h3').allInnerTexts();

  before(async () => {
    needTool('chromium');
    model = await startModelServer(openAi, async ({ text }) => {
      await gate;
      const summary = text.includes('in the cluster "eu".') ? 'Postgres is out of memory.' : 'All is well.';
      return { value: { summary, findings: [], recommendations: [], confidence: 0.9 } };
    });
    ({ mesh, end } = await testMesh({
      nodes: NODES,
      env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
      overrides: {
        model: { name: 'gpt-5.6-luna' },
        routes: [{ name: 'watch-alerts', match: { kind: 'needs_attention' }, generals: ['security'] }],
      },
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
    browser = await openBrowser();
    view = await DashboardPage.open(browser, (await client().signInLink()).url);
  });
  afterEach(() => view.checkProblems());
  after(async () => {
    await browser?.close();
    await end?.();
    await model?.close();
  });

  it('the page lists every route in force, and counts an event as it arrives', async () => {
    await view.show('Mesh', 'Routes');
    const own = view.page.locator('.routes li', { hasText: 'watch-alerts' });
    await view.page.getByText(/^\d+ built-in routes matched no event/).click();
    await own.getByText('0 events').waitFor();
    assert.match(
      await own.innerText(),
      /when\s+kind=needs_attention\s+means\s+alert or failure that needs attention\s+to\s+security-general/,
    );
    assert.deepEqual(
      await listNames(),
      (await client().routes()).map(({ name }) => name),
    );
    await fetch(`${mesh.url('aggregator')}/webhook/alertmanager`, {
      method: 'POST',
      headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
      body: JSON.stringify(notification([{ summary: 'Checkouts fail', startsAt: new Date().toISOString() }])),
    });
    await own.getByText('1 event', { exact: true }).waitFor();
    await view.page.getByText(/^\d+ built-in routes matched no event/).click();
    await view.checkLooks('routes');
    await view.page.getByRole('searchbox').fill('watch-');
    await view.page.getByRole('heading', { name: 'Built-in routes' }).waitFor({ state: 'detached' });
    assert.deepEqual(await listNames(), ['watch-alerts']);
  });

  it('the search of Mesh filters the generals, and the page of a general shows what it gets', async () => {
    await view.show('Mesh');
    const rows = view.page.getByRole('row', { name: /-general/ });
    await rows.nth(2).waitFor();
    await view.page.getByRole('searchbox').fill('security ');
    await rows.nth(1).waitFor({ state: 'detached' });
    await rows.getByRole('link', { name: 'security-general' }).click();
    await view.page.getByRole('heading', { name: 'watch-alerts' }).waitFor();
    const names = await listNames();
    assert.deepEqual(
      ['pr-created', 'new-commits', 'pull-request-opened'].map((name) => names.includes(name)),
      [true, true, false],
    );
    await view.checkLooks('general-routes');
  });

  it('an operator asks a cluster, keeps the question after a refusal, and sees the answer arrive', async () => {
    const opened = Promise.withResolvers<void>();
    gate = opened.promise;
    await view.show('Mesh', 'Ask a cluster');
    await view.page.getByLabel('Question').fill('Why is checkout slow?');
    await view.page.getByRole('combobox', { name: 'Cluster' }).selectOption('eu');
    await view.page.getByRole('combobox', { name: 'General' }).selectOption('security-general');
    await view.press('Ask');
    await view.page.getByRole('alert').getByText('no general "security-general" runs there').waitFor();
    assert.throws(() => view.checkProblems(), /v1\/ask/);
    await view.checkLooks('ask');
    await view.page.getByRole('combobox', { name: 'General' }).selectOption('');
    await view.press('Ask');
    await view.said('Asked triage-general in eu.');
    const question = view.card('Why is checkout slow?');
    await question.getByText('running').waitFor();
    opened.resolve();
    await question.getByText('Postgres is out of memory.').waitFor();
    await view.page.reload();
    await question.getByText('Postgres is out of memory.').waitFor();
    await view.checkLooks('ask-answer');
  });

  it('all clusters answer a question to all, and a viewer cannot ask', async () => {
    await view.show('Mesh', 'Ask a cluster');
    await view.page.getByLabel('Question').fill('Is the database up?');
    await view.page.getByRole('combobox', { name: 'Cluster' }).selectOption('All clusters');
    await view.press('Ask');
    await view
      .card(/in eu.*out of memory/)
      .getByText('All is well.')
      .waitFor();
    const viewer = await DashboardPage.open(browser, (await client().signInLink('viewer')).url);
    await viewer.show('Mesh', 'Ask a cluster');
    assert.ok(await viewer.page.getByRole('button', { name: 'Ask', exact: true }).isDisabled());
    await viewer.context.close();
  });

  it('a shared URL and explain name the cluster that was down', async () => {
    await mesh.kill('paris');
    const isDown = async () =>
      (await client().generals()).some(({ cluster, status }) => cluster === 'eu' && status === 'inactive');
    await waitFor('the cluster to be down', isDown, 60_000);
    const { eventId } = await client().ask({ question: 'Is the cache up?', clusters: ['*'] });
    const reason = 'triage-general in eu cannot be asked, because none of its nodes is live';
    for (const path of ['ask', 'events', 'results']) {
      await view.page.goto(view.page.url().replace(/\/ui\/.*/, `/ui/${path}/${encodeURIComponent(eventId)}`));
      await view.page.getByText(reason).waitFor();
    }
    const terminal = fakeTerminal({ env: { MINDMESH_SOCKET: mesh.sockets.orchestrator ?? '' } });
    await runCli(['explain', eventId], terminal);
    assert.match(terminal.out(), /not asked +triage-general in eu cannot be asked/);
  });
});
