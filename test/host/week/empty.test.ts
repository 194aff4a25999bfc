import { test } from 'node:test';
import { NODE, testNode } from '../../e2e/mesh.ts';
import { openBrowser } from '../../support/browser.ts';
import { DashboardPage } from '../dashboard-page.ts';
import { needTool } from '../need.ts';
import { checkEveryPage } from './pages.ts';

test('host / the dashboard before its first event / every page is readable', { timeout: 560_000 }, async (t) => {
  needTool('chromium');
  const { mesh, end } = await testNode({ env: { GITHUB_TOKEN: '' } });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const browser = await openBrowser();
  t.after(() => browser.close());
  const view = await DashboardPage.open(browser, (await mesh.client(NODE).signInLink()).url);
  await view.show('Overview');
  await checkEveryPage(view, 'empty');
  view.checkProblems();
});
