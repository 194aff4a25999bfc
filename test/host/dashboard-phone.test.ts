import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Locator } from 'playwright-core';
import { NODE, testNode } from '../e2e/mesh.ts';
import { notification } from '../support/alerts.ts';
import { openBrowser } from '../support/browser.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { completeChat } from '../support/model-servers/chat.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

const PHONE = { width: 390, height: 844 };
const REPOSITORY = 'acme-platform-engineering/customer-billing-reconciliation-service-for-europe';
const ANSWER = { summary: 'All is well.', findings: [], recommendations: [], confidence: 0.9 };
const PRICED = { name: 'priced', context: 128_000, prices: { input: 10, output: 10 } };

needTool('chromium');
const ended = Promise.withResolvers<void>();
const model = await startModelServer(
  async ({ body }, mind) => {
    if (JSON.stringify(body).includes('Takes long')) await ended.promise;
    return completeChat({ body, mind });
  },
  () => ({ value: ANSWER }),
);
const { mesh, end } = await testNode({
  generals: ['triage-general'],
  env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
  overrides: { model: { name: PRICED.name, catalog: [PRICED] } },
});
mesh.startAll();
await mesh.waitUntilReady();
const client = mesh.client(NODE);
const example = Object(
  exampleWebhooks().find(({ event, payload }) => event === 'issues' && Object(payload).action === 'opened')?.payload,
);
const openIssue = (number: number, title: string) => {
  const [issue, repository] = [
    { ...example.issue, id: number, number, title },
    { ...example.repository, full_name: REPOSITORY },
  ];
  return postWebhook(mesh.url(NODE), mesh.secret, { event: 'issues', payload: { ...example, issue, repository } });
};
const browser = await openBrowser();
const view = await DashboardPage.open(browser, (await client.signInLink()).url);
const { page } = view;
after(async () => {
  ended.resolve();
  await browser.close();
  await end();
  await model.close();
});

async function show(path: string): Promise<void> {
  await page.setViewportSize(PHONE);
  await page.getByRole('navigation', { name: 'Views' }).waitFor();
  await page.goto(page.url().replace(/\/ui\/.*/, `/ui/${path}`));
}

async function measure(locator: Locator) {
  const { x, y, width } = (await locator.boundingBox()) ?? assert.fail('not visible');
  return { left: x, right: x + width, top: y };
}

test('host / dashboard / phone / Cost shows the amount beside a long name', async () => {
  await openIssue(1, 'A crash');
  await waitFor('a model call', async () => (await client.usage({})).total.calls > 0);
  await show('cost?by=repository');
  const { right } = await measure(page.getByRole('row', { name: REPOSITORY }).getByRole('cell', { name: /^\$/ }));
  assert.ok(right <= PHONE.width, `the amount ends at ${right} px`);
  await view.checkLooks('phone-cost');
});

test('host / dashboard / phone / the firing alerts start in the upper half, and their filters open', async () => {
  await fetch(`${mesh.url(NODE)}/webhook/alertmanager`, {
    method: 'POST',
    headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
    body: JSON.stringify(notification([{ summary: 'Checkouts fail', startsAt: new Date().toISOString() }])),
  });
  for (const path of ['incidents', 'results?type=alert&status=firing']) {
    await show(path);
    const { top } = await measure(page.locator('.row').first());
    assert.ok(top < PHONE.height / 2, `${path} starts at ${top} px`);
    await view.checkLooks(`phone-${path.split('?')[0]}`);
  }
  await page.setViewportSize(PHONE);
  await view.press('Filters (2)');
  await page.getByLabel('Any status').selectOption('resolved');
  await page.getByText('No matching results.').waitFor();
});

test('host / dashboard / phone / a row of Work shows the end of its repository, and its number', async () => {
  await openIssue(4711, 'Takes long');
  await show('work');
  const title = page.locator('.row .title', { hasText: '#4711' }).first();
  const [room, name] = [await measure(title), await measure(title.locator('bdi'))];
  assert.ok(name.left < room.left && name.right <= room.right + 1, JSON.stringify({ room, name }));
  await view.checkLooks('phone-work');
  view.checkProblems();
});
