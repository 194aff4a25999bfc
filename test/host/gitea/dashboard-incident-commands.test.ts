import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBrowser } from '../../support/browser.ts';
import { startIncidentMesh } from '../../support/incident-mesh.ts';
import { DashboardPage } from '../dashboard-page.ts';
import { clickTwice } from '../double-click.ts';
import { needTool } from '../need.ts';

test('host / gitea / dashboard / the commands of an incident open a revert and an issue, and are then no longer offered', async (t) => {
  needTool('git');
  needTool('chromium');
  const { mesh, gitea, startIncident } = await startIncidentMesh(t);
  const browser = await openBrowser();
  t.after(() => browser.close());
  const { pullRequest } = await startIncident('cart');
  const view = await DashboardPage.open(browser, (await mesh.client('orchestrator').signInLink()).url);
  await view.page.locator('.open-incidents').getByText('Fails_cart in cart/cart').click();
  // Only one text above the timeline may match.
  await view.page
    .locator('.incident > .markdown')
    .getByText(`pull request ${gitea.repository}#${pullRequest} “Add cart”`)
    .waitFor();
  for (const [command, result] of [
    ['Propose a revert', `/pulls/${pullRequest + 1} reverts #${pullRequest}`],
    ['Open an issue', `/issues/${pullRequest + 2}`],
  ] as const) {
    await view.press(command);
    const sent = await clickTwice(view.page.getByRole('dialog').getByRole('button', { name: command }), 400);
    assert.equal(sent.length, 1, sent.join());
    await view.card(result).waitFor();
    await view.page.getByRole('button', { name: command }).waitFor({ state: 'detached' });
  }
  await view.checkLooks('incident-commands');
  view.checkProblems();
});
