import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { NODE, testNode } from '../e2e/mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { exampleWebhooks, postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { needTool } from './need.ts';

const ISSUES = 60;
const HEBREW = 'שגיאה בגרסה 2.0\u200f (API)\u200e';
const ARABIC = 'خطأ في الإصدار\u061c 2';

needTool('chromium');
const { mesh, end } = await testNode({ generals: ['triage-general'] });
mesh.startAll();
await mesh.waitUntilReady();
const client = mesh.client(NODE);
const example = Object(
  exampleWebhooks().find(({ event, payload }) => event === 'issues' && Object(payload).action === 'opened')?.payload,
);
const titles = [HEBREW, ARABIC, 'admin\u200f 1-2', 'קובץ \u202egpj.exe'];
for (let number = 1; number <= ISSUES; number += 1) {
  const issue = { ...example.issue, id: number, number, title: titles[ISSUES - number] ?? `Crash ${number}` };
  await postWebhook(mesh.url(NODE), mesh.secret, { event: 'issues', payload: { ...example, issue } });
}
const browser = await openBrowser();
const view = await DashboardPage.open(browser, (await client.signInLink()).url);
const { page } = view;
after(async () => {
  await browser.close();
  await end();
});

const rows = page.locator('main .row');
const awaitRows = (count: number) => waitFor(`${count} rows`, async () => (await rows.count()) === count);
const awaitTitle = (title: RegExp) => waitFor(`the title ${title}`, async () => title.test(await page.title()));

test('host / dashboard / navigation / Back, the breadcrumb and a reload restore the filters, rows and position', async () => {
  await view.show('Results');
  await page.getByLabel('Search titles').fill('crash');
  await page.getByText(HEBREW).waitFor({ state: 'detached' });
  await view.press('Show more');
  await awaitRows(ISSUES - titles.length);
  await rows.last().scrollIntoViewIfNeeded();
  const position = Number(await page.evaluate('scrollY'));
  assert.ok(position > 2_000);
  await rows.last().click();
  await awaitTitle(/^Crash \d+ · mindmesh$/);
  const awaitPlace = async () => {
    await awaitRows(ISSUES - titles.length);
    await waitFor('the position', async () => (await page.evaluate('scrollY')) === position);
    await awaitTitle(/^Results · mindmesh$/);
  };
  await page.goBack();
  await awaitPlace();

  await page.goForward();
  await page.locator('article').getByRole('link', { name: 'Results' }).click();
  await awaitPlace();
  await page.reload();
  await awaitPlace();
  assert.equal(await page.getByLabel('Search titles').inputValue(), 'crash');
});

test('host / dashboard / navigation / spaces around a login are ignored', async () => {
  const person = `${example.sender.login} `;
  const response = page.waitForResponse(/\/v1\/subjects\?.*person=/);
  await page.getByLabel('Person').fill(person);
  assert.notDeepEqual(await (await response).json(), []);
  await rows.first().waitFor();
  assert.equal(await page.getByLabel('Person').inputValue(), person);
  assert.equal((await client.events({ person, limit: 1 })).length, 1);
});

test('host / dashboard / navigation / only right-to-left text keeps direction marks, and none keeps overrides', async () => {
  await view.show('Results');
  await page.getByText(HEBREW).waitFor();
  const shown = await page.locator('.row .title').allTextContents();
  for (const title of [HEBREW, ARABIC, 'admin\ufffd 1-2', 'קובץ \ufffdgpj.exe'])
    assert.ok(shown.includes(title), title);
});

test('host / dashboard / navigation / Skip to content moves the focus past the menu', async () => {
  await page.reload();
  await rows.first().waitFor();
  for (const key of ['Tab', 'Enter', 'Tab']) await page.keyboard.press(key);
  assert.equal(await page.locator('main :focus').innerText(), 'By subject');
  assert.doesNotMatch(page.url(), /#/);
});

test('host / dashboard / navigation / a table shows an arrow while it hides columns', async () => {
  await view.show('Mesh');
  const table = page.locator('.wide', { hasText: 'triage-general' });
  const arrow = table.locator('.more-columns');
  await table.waitFor();
  assert.equal(await arrow.count(), 0);
  await page.setViewportSize({ width: 390, height: 800 });
  await arrow.waitFor();
  const { x = 0, width = 0 } = (await arrow.boundingBox()) ?? {};
  assert.ok(x > 300 && x + width <= 390, `the arrow is at ${x} px`);
  await view.checkLooks('mesh-table');
  await page.setViewportSize({ width: 390, height: 800 });
  await table.hover();
  await page.mouse.wheel(1_000, 0);
  await arrow.waitFor({ state: 'detached' });
  view.checkProblems();
});
