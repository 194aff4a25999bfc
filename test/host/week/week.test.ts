import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import type { Browser } from 'playwright-core';
import { runCli } from '../../../daemon/commands/cli/cli.ts';
import { toEventDisplayState } from '../../../protocols/display/alert-text.ts';
import type { StoryMesh } from '../../e2e/story-mesh.ts';
import { type ApiServer, startApiServer } from '../../support/alerting/api-server.ts';
import { openBrowser } from '../../support/browser.ts';
import { postWebhook } from '../../support/github.ts';
import { showLargeMesh } from '../../support/large-mesh.ts';
import { waitFor } from '../../support/wait-for.ts';
import { fakeTerminal } from '../../unit/daemon/commands/cli/fake-terminal.ts';
import { DashboardPage } from '../dashboard-page.ts';
import { clickTwice } from '../double-click.ts';
import { needTool } from '../need.ts';
import { ENDED, FIRING, Production } from './incidents.ts';
import { ASKED, LESSON } from './model.ts';
import { checkEveryPage } from './pages.ts';
import { DEFECTS, INJECTED, MARKUP, UNREVIEWED } from './pulls.ts';
import { playWeek, startWeek } from './week.ts';

const LONG = { timeout: 560_000 };

describe('host / the dashboard after a week', { timeout: 1_800_000 }, () => {
  let dir: string;
  let cluster: ApiServer;
  let story: StoryMesh;
  let subjects: ReadonlyMap<string, string>;
  let browser: Browser;
  let view: DashboardPage;

  const client = () => story.mesh.client('orchestrator');
  const subject = (title: string) => subjects.get(title) ?? assert.fail(title);
  const follow = (name: string) => view.page.getByRole('link', { name }).first().click();
  const see = (text: string | RegExp) => view.page.getByText(text).first().waitFor();
  const awaitRows = (...expected: string[]) =>
    waitFor(`the rows ${expected}`, async () => {
      assert.deepEqual((await view.page.locator('.row .title').allInnerTexts()).sort(), expected.sort());
      return true;
    });
  const mindmesh = async (...argv: string[]) => {
    const terminal = fakeTerminal({ env: { MINDMESH_SOCKET: story.mesh.sockets.orchestrator ?? '' } });
    await runCli(argv, terminal);
    return terminal.out() + terminal.err();
  };

  before(async () => {
    for (const tool of ['git', 'bwrap', 'chromium'] as const) needTool(tool);
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-week-'));
    const production = new Production();
    cluster = await startApiServer(production.respond);
    story = await startWeek(dir, cluster.kubeconfig);
    browser = await openBrowser();
    subjects = await playWeek(story, { dir, production });
    view = await DashboardPage.open(browser, (await client().signInLink()).url);
  }, LONG);
  afterEach(() => view.checkProblems());
  after(async () => {
    await browser?.close();
    await story?.stop();
    await cluster?.stop();
    await rm(dir, { recursive: true, force: true });
  });

  it('the overview counts what was found, fixed, built and left undone, over the chosen range', async () => {
    await view.card('Pull requests opened').getByRole('img', { name: '1 opened' }).waitFor();
    await view.checkLooks('overview');
    await view.picture('overview', 1_205);
    // Past midnight, seven days would lack the first one.
    await follow('30 days');
    await see('Only the cost covers the whole range');
    await view.checkLooks('overview-30');
    await view.card('Findings').getByText('50% fixed (5 of 10)').waitFor();
    await view
      .card('Reviews')
      .getByText(/complete, 1 partial/)
      .waitFor();
    await view
      .card('Cost')
      .getByText(/month: \d+% of \$5/)
      .waitFor();
    await view.card('Needs attention').getByText('1 serious finding').waitFor();
    assert.equal(await view.card('Findings').locator('.bars > div').count(), 30);
  });

  it('every page is readable', LONG, () => checkEveryPage(view, 'full'));

  it('a pull request shows its findings with their code; command line and MCP tell the same', async (t) => {
    await view.show('Results');
    await view.checkLooks('results');
    await follow(INJECTED);
    const { title, code } = DEFECTS.injection;
    assert.equal((await view.card(title).locator('[aria-current]').innerText()).trim(), code);
    await view.card(title).locator('strong', { hasText: 'anybody can read all orders' }).waitFor();
    await view.checkLooks('pull-request');
    await view.picture('pull-request', 900);
    await follow('PR created');
    await view.page.getByRole('button', { name: 'Replay' }).waitFor();
    await view.checkLooks('event');

    const mcp = new Client({ name: 'test', version: '1' });
    const requestInit = { headers: { authorization: `Bearer ${story.mesh.token}` } };
    await mcp.connect(
      new StreamableHTTPClientTransport(new URL('/mcp', story.mesh.url('orchestrator')), { requestInit }),
    );
    t.after(() => mcp.close());
    const told = await mcp.callTool({ name: 'explain', arguments: { id: subject(INJECTED) } });
    for (const text of [JSON.stringify(told), await mindmesh('explain', subject(INJECTED))])
      assert.match(text, /critical.*SQL injection.*SELECT \* FROM orders.*code-review-general/s);
    const found = await mcp.callTool({ name: 'events', arguments: { search: 'sql injection' } });
    assert.ok(JSON.stringify(found).includes(subject(INJECTED)));
    assert.match(await mindmesh('explain', 'acme/shop#999'), /no event about acme\/shop#999/);
  });

  it('a review that was not done looks so, and says why', async () => {
    await view.show('Results');
    await view.page.getByRole('link', { name: UNREVIEWED }).getByText('not done').click();
    await see('the model gave no usable answer');
    await view.checkLooks('not-done');
  });

  it('an incident that fires shows its cause, its suspect, its alerts, and who asked whom', async () => {
    await view.show('Overview');
    await follow('HighErrorRate');
    await view.page.locator('.diagnosis').getByText(FIRING.diagnosis).waitFor();
    await view.page.locator('.diagnosis').getByText('7 % of checkouts fail').waitFor();
    await view.checkLooks('incident');
    await view.picture('incident', 1_015);
    await see('Retry failed payments');
    for (const name of Object.keys(FIRING.alerts)) await see(name);
    await view.page.getByRole('heading', { name: 'Timeline' }).click();
    await see(ASKED);
    await view.checkLooks('incident-timeline');
    const alerts = await client().events({ kind: 'needs_attention' });
    assert.ok(
      alerts.some((line) => toEventDisplayState(line) === 'grouped'),
      JSON.stringify(alerts),
    );
    await view.show('Overview');
    await follow('Alerts investigated');
    await view.checkLooks('alerts');
    await follow('KubeDeploymentReplicasMismatch');
    await see(FIRING.diagnosis);
    await view.checkLooks('incident-grouped');
  });

  it('an incident that has ended says how long it fired', async () => {
    await view.show('Incidents');
    await follow('InvoicesDown');
    await view.page.locator('.diagnosis').getByText(ENDED.diagnosis).waitFor();
    await view.checkLooks('incident-ended');
    await see(/2[34] min/);
  });

  it('a cluster answers the question of an operator', async () => {
    await view.page.goto(new URL('/ui/ask', view.page.url()).href);
    await view.page.getByRole('textbox').fill(ASKED);
    await view.press('Ask');
    await see('payments are retried since this morning');
    await view.checkLooks('answer');
  });

  it('an issue shows the pull request that was built', async () => {
    await view.show('Overview');
    await follow('Pull requests opened');
    await follow('A rebate for totals');
    await view.page.locator('.timeline a[href*="/pull/"]').first().waitFor();
    assert.equal(await view.page.locator('.finding').count(), 0, 'an answered question is no finding');
    await view.checkLooks('issue');
  });

  it('markup in titles, code and findings stays text', async () => {
    await view.show('Results');
    await follow(`Banner ${MARKUP}`);
    const text = await view.card('Markup').innerText();
    assert.equal(text.split(MARKUP).length - 1, 3, text);
    assert.doesNotMatch(text, /\u202e/);
    assert.equal(await view.page.locator('main img, main a[href^="javascript"]').count(), 0);
    await view.checkLooks('markup');
  });

  it('a search reaches past hundreds of newer events, which are hidden until asked for', async () => {
    for (let id = 0; id < 260; id++) {
      const payload = {
        action: 'in_progress',
        workflow_job: { id, name: `job-${id}` },
        repository: { full_name: 'acme/shop' },
      };
      await postWebhook(story.mesh.url('aggregator'), story.mesh.secret, { event: 'workflow_job', payload });
    }
    const { page } = view;
    await view.show('Results');
    await page.getByRole('searchbox').first().fill('IDEMPOTENCY key');
    await awaitRows('Renew subscriptions', 'Retry failed payments');
    await page.getByLabel('Person').fill('alice');
    await awaitRows('Renew subscriptions');
    await page.getByLabel('Any time').selectOption('24');
    await see('No matching results.');
    await view.show('Results');
    await page.getByLabel('Any severity').selectOption('critical');
    await page.getByLabel('Any type').selectOption('pull-request');
    await awaitRows(INJECTED);
    assert.ok(
      (await mindmesh('events', '--search', 'idempotency', '--person', 'bob')).includes(
        subject('Retry failed payments'),
      ),
    );

    await view.show('Results', 'Events');
    await see(INJECTED);
    await view.checkLooks('events');
    const housekeeping = page.locator('.row', { hasText: 'workflow progressed' });
    assert.equal(await housekeeping.count(), 0);
    await page.getByLabel('Show routine events').check();
    await housekeeping.first().waitFor();
  });

  it('experiments and lessons are shown, and a lesson can be forgotten', async () => {
    await view.show('Learning');
    await see('Route second-reviewer');
    await view.card(LESSON).waitFor();
    await view.checkLooks('learning');
    await view.press('Forget');
    const forget = view.page.getByRole('dialog').getByRole('button', { name: 'Forget' });
    assert.deepEqual(await clickTwice(forget, 400), ['/v1/lessons/forget']);
    await see('No lessons yet.');
    assert.deepEqual(await client().lessons(), []);
  });

  it('the mesh leads to nodes and generals, and follows a node that leaves', async () => {
    await view.show('Mesh');
    await see('4 nodes, 4 live');
    await view.checkLooks('mesh');
    await follow('reviewers');
    await see('cluster production, region eu');
    await view.checkLooks('node');
    await follow('code-review-general');
    await see(/\$[\d.]+ for \d+ model calls/);
    await view.checkLooks('general');
    await view.show('Mesh');
    story.mesh.child('builders')?.signal('SIGTERM');
    await view.page.locator('.branch', { hasText: 'staging' }).getByText('no link').waitFor({ timeout: 90_000 });
  });

  it('500 nodes fit on two screens, and those that are offline can be picked out', async () => {
    await showLargeMesh(view.page, 500);
    await view.page.reload();
    await see('500 nodes, 490 live');
    await view.checkLooks('mesh-500');
    const { height } = (await view.page.locator('.topology').boundingBox()) ?? assert.fail();
    assert.ok(height < 1_800, `${height} px`);
    await view.press('Show names', view.page.locator('.branch').first());
    await view.page.locator('.tile', { hasText: 'node-49' }).waitFor();
    await view.page.getByRole('searchbox').fill('offline');
    await see('10 found');
    assert.equal(await view.page.locator('.tile.offline').count(), 10);
    await view.page.unrouteAll({ behavior: 'wait' });
  });
});
