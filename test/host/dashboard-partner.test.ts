import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadExamplePayload } from '../../daemon/commands/dev/sample.ts';
import { prepareTwoOrgs } from '../../daemon/commands/dev/two-orgs.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { openBrowser } from '../support/browser.ts';
import { postWebhook } from '../support/github.ts';
import { DashboardPage } from './dashboard-page.ts';

const WAIT = { timeout: 120_000 };

test('host / dashboard / a partner is in the picture, and its page counts work and tells an outage', {
  timeout: 480_000,
}, async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-partner-page-'));
  const env = { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' };
  const { acme, globex } = await prepareTwoOrgs({ dir, preferPorts: false, launcher: await releasedDaemon(), env });
  const browser = await openBrowser();
  t.after(async () => {
    await Promise.all([browser.close(), acme.stop(), globex.stop()]);
    await rm(dir, { recursive: true, force: true });
  });
  for (const mesh of [acme, globex]) mesh.startAll();
  await Promise.all([acme.waitUntilReady(), globex.waitUntilReady()]);
  await postWebhook(acme.url('aggregator'), acme.secret, {
    event: 'pull_request',
    payload: await loadExamplePayload(),
  });

  const view = await DashboardPage.open(browser, (await acme.client('orchestrator').signInLink()).url);
  await view.show('Mesh');
  await view.page
    .locator('.branch', { hasText: 'globex partner' })
    .getByText('connected', { exact: true })
    .waitFor(WAIT);
  await view.checkLooks('mesh-partner');
  await view.page.getByRole('link', { name: 'globex', exact: true }).click();
  await view.card('for us').getByText('1', { exact: true }).waitFor(WAIT);
  assert.match(await view.card('Our work for').innerText(), /Tasks\s+0/);
  await globex.stop();
  await view.page.getByText('not connected', { exact: true }).waitFor(WAIT);
  await view.checkLooks('partner');
  view.checkProblems();
});
