import assert from 'node:assert/strict';
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Browser } from 'playwright-core';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { FILES } from '../e2e/issue-story.ts';
import { NODE, testNode } from '../e2e/mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { completeChat } from '../support/model-servers/chat.ts';
import { type ModelServer, startModelServer } from '../support/model-servers/model-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

const WAIT_MS = 60_000;
const LONG = { timeout: 400_000 };
const TABS = ['organisation', 'general', 'repository', 'pull request', 'asker', 'model', 'day'];
const ANSWER = { summary: 'All is well.', findings: [], recommendations: [], confidence: 0.9 };
/** A call costs whole cents, so that rounded rows add up. */
const PRICED = { name: 'priced', context: 128_000, prices: { input: 10_000, output: 10_000 } };

describe('host / dashboard / cost on a store of 40 days', { timeout: 900_000 }, () => {
  let dir: string;
  let lab: GitHubLab;
  let model: ModelServer;
  let mesh: DevMesh;
  let end: () => Promise<void>;
  let browser: Browser;
  let view: DashboardPage;

  const client = () => mesh.client(NODE);
  const follow = (name: string) => view.page.locator('.tabs').getByRole('link', { name, exact: true }).click();
  const row = (name: RegExp) => view.page.getByRole('row', { name });
  const setClock = async (daysAgo: number) => {
    await writeFile(join(dir, 'next'), String(daysAgo * DAY_MS));
    await rename(join(dir, 'next'), join(dir, 'clock'));
  };
  const mindmesh = async (...argv: string[]) => {
    const terminal = fakeTerminal({ env: { MINDMESH_SOCKET: mesh.sockets[NODE] ?? '' } });
    await runCli(argv, terminal);
    return terminal.out();
  };
  const awaitLine = (by: 'asker' | 'pull-request', wanted: string) =>
    waitFor(
      `the usage of ${wanted}`,
      async () => (await client().usage({ by })).lines.some(({ name }) => name.startsWith(wanted)),
      WAIT_MS,
    );
  const awaitRest = () =>
    waitFor('all events to settle', async () => (await mesh.status(NODE)).events.open === 0, WAIT_MS);
  const work = async (by: string) => {
    await client().ask({ question: 'Is all well?', by });
    await awaitLine('asker', by);
    await lab.as('alice').push({ branch: by, files: { [`${by}.js`]: 'export const a = 1;\n' }, message: by });
    const number = await lab.as('alice').openPull({ head: by, title: by, body: 'Adds a constant.' });
    await awaitLine('pull-request', `acme/shop#${number}`);
    await lab.as('alice').merge(number);
    await lab.deliveries.idle();
    await awaitRest();
  };
  const restartWith = async (name: string) => {
    await mesh.kill(NODE);
    const { config } = nodeFilePaths(mesh.node(NODE).dir);
    const settings = JSON.parse(await readFile(config, 'utf8'));
    Object.assign(settings.node, { retention: '7d' });
    await writeFile(config, JSON.stringify({ ...settings, model: { ...settings.model, name } }));
    mesh.start(NODE);
    await mesh.waitUntilReady();
  };

  before(async () => {
    needTool('chromium');
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-cost-'));
    await setClock(40);
    lab = await startGitHubLab({ repositories: [{ name: 'acme/shop', files: FILES }] });
    model = await startModelServer(
      ({ body }, mind) => completeChat({ body, mind }),
      () => ({ value: ANSWER }),
    );
    ({ mesh, end } = await testNode({
      generals: ['triage-general', 'code-review-general'],
      withoutCredentials: true,
      env: {
        OPENAI_API_KEY: 'key',
        OPENAI_BASE_URL: model.url,
        OWN: ACCOUNTS['mesh-bot'].token,
        CLOCK_FILE: join(dir, 'clock'),
        NODE_OPTIONS: `--import ${import.meta.resolve('./week/shifted-clock.ts')}`,
      },
      overrides: {
        // The node looks for expired events four times per retention.
        node: { retention: '20s' },
        routing: { deadline: '20s', waitingDeadline: '2s' },
        github: { baseUrl: lab.url, throttle: false, token: { env: 'OWN' } },
        model: { name: PRICED.name, catalog: [PRICED] },
      },
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
    await work('ada');
    await setClock(20);
    await work('bob');
    await setClock(0);
    await awaitLine('asker', '(unknown)');
    await restartWith(PRICED.name);
    await work('eve');
    browser = await openBrowser();
    view = await DashboardPage.open(browser, (await client().signInLink()).url);
  }, LONG);
  after(async () => {
    await browser?.close();
    await end?.();
    await lab?.stop();
    await model?.close();
    await rm(dir, { recursive: true, force: true });
  });

  it("the overview's link keeps the range and the repository", async () => {
    await follow('3 days');
    await view.page.getByLabel('All repositories').selectOption('acme/shop');
    await view.page.locator('a[href$="cost?days=3&repository=acme%2Fshop"]').click();
    await row(/^code-review-general/).waitFor();
    assert.equal(await row(/^triage-general/).count(), 0);
    assert.equal(await view.page.getByLabel('Range').locator('[aria-current]').innerText(), '3 days');
  });

  it('every tab adds up to the sum of mindmesh usage, for each range and repository', async () => {
    const sums = new Set<string>();
    for (const repository of ['acme/shop', '']) {
      await view.page.getByLabel('All repositories').selectOption(repository);
      for (const [range, since] of [
        ['Today', '24h'],
        ['7 days', '7d'],
        ['30 days', '30d'],
        ['90 days', '90d'],
      ] as const) {
        await follow(range);
        const filter = repository === '' ? [] : ['--repository', repository];
        const { total } = JSON.parse(await mindmesh('usage', '--since', since, ...filter, '-o', 'json'));
        sums.add(`${repository} ${total.costNanoUsd}`);
        for (const tab of TABS) {
          await follow(`by ${tab}`);
          await view.page.getByRole('columnheader', { name: tab }).waitFor();
          const rows = await view.page.locator('tbody td:nth-child(2)').allInnerTexts();
          const headline = await view.page.locator('main strong').first().innerText();
          const toCents = (amount: string) => Math.round(100 * Number(amount.slice(1)));
          assert.deepEqual(
            [toCents(headline), rows.reduce((sum, amount) => sum + toCents(amount), 0)],
            [total.costNanoUsd / 1e7, total.costNanoUsd / 1e7],
            `${range} of ${repository || 'all'} by ${tab}`,
          );
        }
      }
    }
    // The work of three days lies in three different ranges.
    assert.equal(sums.size, 6);
  });

  it('a pull request has the same sum on its page, and an empty range blames no model', async () => {
    await follow('by pull request');
    const amount = await row(/^acme\/shop#1 /)
      .getByRole('cell')
      .nth(1)
      .innerText();
    const cost = view.page.url();
    await view.page.goto(new URL(`results/${encodeURIComponent('acme/shop#1')}`, cost).href);
    await view.page.locator('.byline').getByText(`${amount} for`).waitFor();
    await view.page.goto(new URL('cost?hours=24&repository=acme/blog', cost).href);
    await view.page.getByText(/^No model calls for acme\/blog since .* 00:00 UTC\.$/).waitFor();
    assert.equal(await view.page.getByLabel('Range').locator('[aria-current]').innerText(), 'Today');
    assert.equal(await view.page.getByText('model.apiKey').count(), 0);
    await view.page.goto(cost);
  });

  it('askers who are no longer known have their own row, and both odd rows are explained', async () => {
    await follow('by asker');
    for (const name of [/^eve/, /^\(unknown\)/, /^\(none\)/]) await row(name).waitFor();
    for (const note of ['(none) is work that no question started', '(unknown) is work for events that have expired']) {
      await view.page.getByText(note).waitFor();
      assert.ok((await mindmesh('usage', '--by', 'asker')).includes(note));
    }
    await view.checkLooks('cost-asker');
    view.checkProblems();
  });

  it('a failed request shows no rows of another tab, and a failed refresh is reported until it succeeds', async () => {
    const failure = { status: 500, json: { detail: 'the disk failed' } };
    await view.page.route('**/v1/usage?by=model*', (route) => route.fulfill(failure));
    await follow('by model');
    await view.page.getByRole('alert').getByText('the disk failed').waitFor();
    assert.equal(await view.page.getByRole('row').count(), 0);
    await view.page.unrouteAll();
    await row(/priced/).waitFor();

    await view.page.route('**/v1/usage?by=model*', (route) => route.fulfill(failure));
    await client().ask({ question: 'And now?' });
    const warning = view.page.getByRole('alert').getByText(/may be out of date.*the disk failed/);
    await warning.waitFor();
    await row(/priced/).waitFor();
    await view.page.unrouteAll();
    await warning.waitFor({ state: 'detached' });
  });

  it('a model without a price never shows as free', async () => {
    await awaitRest();
    await restartWith('homemade');
    await client().ask({ question: 'Is all well?', by: 'joe' });
    await awaitLine('asker', 'joe');
    await view.context.close();
    view = await DashboardPage.open(browser, (await client().signInLink()).url);
    await view.show('Cost', 'by model');
    await row(/homemade no price/).waitFor();
    await row(/priced \$\d/).waitFor();
    await view.page.getByText(/^over \$[\d.]+ since/).waitFor();
    await view.page.getByText(/^Today, in all repositories: over \$/).waitFor();
    await follow('by general');
    await row(/^triage-general over \$/).waitFor();
    assert.match(await mindmesh('usage'), /^triage-general .* over \$.*^all .* over \$/ms);
    await view.checkLooks('cost-unpriced');
    view.checkProblems();
  });
});
