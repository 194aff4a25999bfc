import assert from 'node:assert/strict';
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { DAY_MS } from '../../protocols/time.ts';
import { FILES } from '../e2e/issue-story.ts';
import { NODE, testNode } from '../e2e/mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { completeChat } from '../support/model-servers/chat.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

const WAIT_MS = 60_000;
const FINDING = { severity: 'critical', title: 'The total is wrong', detail: 'It is always 1.', line: 1 };

test('host / dashboard / a finding is shown after 40 days, and one that has expired as unknown', async (t) => {
  needTool('chromium');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-old-'));
  t.after(() => rm(dir, { recursive: true, force: true }));
  const setClock = async (daysAgo: number) => {
    await writeFile(join(dir, 'next'), String(daysAgo * DAY_MS));
    await rename(join(dir, 'next'), join(dir, 'clock'));
  };
  await setClock(40);
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/shop', files: FILES }] });
  t.after(() => lab.stop());
  const model = await startModelServer(
    ({ body }, mind) => completeChat({ body, mind }),
    ({ text }) => {
      const findings = [{ ...FINDING, where: text.includes('cart.js') ? 'cart.js' : 'refund.js' }];
      return { value: { summary: 'Read.', findings, recommendations: [], confidence: 0.9 } };
    },
  );
  t.after(() => model.close());
  const { mesh, end } = await testNode({
    generals: ['code-review-general'],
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
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  const [client, alice] = [mesh.client(NODE), lab.as('alice')];
  const open = async (name: string) => {
    await alice.push({ branch: name, files: { [`${name}.js`]: `export const ${name} = 1;\n` }, message: name });
    const number = await alice.openPull({ head: name, title: `Add the ${name}`, body: 'Adds a constant.' });
    const hasFinding = async () =>
      (await client.subjects({ unfixed: 'true' })).some(({ subject }) => subject === `acme/shop#${number}`);
    await waitFor(`the review of ${name}`, hasFinding, WAIT_MS);
    return number;
  };
  await open('cart');
  const reopened = await open('refund');
  await alice.editPull(reopened, { state: 'closed' });
  await lab.deliveries.idle();
  await waitFor('all events to settle', async () => (await mesh.status(NODE)).events.open === 0, WAIT_MS);
  // The tasks of the generals that this node does not run would keep their events.
  for (const id of new Set((await client.deadLetters()).map(({ eventId }) => eventId))) await client.drop({ id });
  await setClock(0);
  const hasExpired = async () => (await client.events({ subject: `acme/shop#${reopened}` })).length === 0;
  await waitFor('the closed pull request to expire', hasExpired, WAIT_MS);
  await alice.editPull(reopened, { state: 'open' });

  const browser = await openBrowser();
  t.after(() => browser.close());
  const view = await DashboardPage.open(browser, (await client.signInLink()).url);
  const attention = view.card('Needs attention');
  await attention.getByText('1 serious finding in open pull requests').waitFor();
  await attention.getByText('1 pull request with unknown findings').click();
  const row = (title: string) => view.page.getByRole('link', { name: title });
  assert.match(await row('Add the cart').innerText(), /1 critical/);
  assert.match(await row('Add the refund').innerText(), /findings unknown/);
  await view.checkLooks('old-findings');
  await row('Add the refund').click();
  await view.card('The findings are unknown, because a review has expired here').waitFor();
  await view.checkLooks('expired-findings');
  await view.page.goBack();
  await row('Add the cart').click();
  await view.page.getByText(FINDING.title).waitFor();
  await view.page.getByRole('link', { name: /^view on / }).waitFor();
  await view.checkLooks('carried-findings');
  view.checkProblems();
});
