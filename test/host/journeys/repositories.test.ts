import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { after, test } from 'node:test';
import { findPageDirectory } from '../../../daemon/web/dashboard/page-directory.ts';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { bundlePage } from '../../../scripts/build/bundle/page.ts';
import { OrgNode } from '../../e2e/org-node.ts';
import { openBrowser } from '../../support/browser.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { waitFor } from '../../support/wait-for.ts';
import { DashboardPage } from '../dashboard-page.ts';
import { needTool } from '../need.ts';

const TITLE = 'Refund within a week';
const QUESTION = 'Is seven days *enough* for a refund?\n\n/mindmesh why';

for (const tool of ['git', 'chromium'] as const) needTool(tool);
// These nodes run from the sources, and a new clone has no built page.
if (!existsSync(findPageDirectory())) await bundlePage(findPageDirectory());
const [worker, aggregator] = [await OrgNode.create({ after }, 'worker'), await OrgNode.create({ after }, 'poller')];
const lab = await startGitHubLab({
  repositories: ['acme/app', 'acme/quiet'].map((name) => ({ name, files: { 'README.md': '# App\n' } })),
});
after(() => lab.stop());
const github = { baseUrl: lab.url, token: { file: 'token' }, throttle: false };
await worker.configure({
  node: { roles: ['orchestrator', 'general'] },
  github,
  effects: { comments: 'on', offline: 'off' },
});
await aggregator.configure({
  node: { roles: ['aggregator'] },
  mesh: { join: [`127.0.0.1:${worker.ports.mesh}`] },
  github,
  ingest: { poll: { repositories: ['acme/app', 'acme/quiet', 'acme/typo'], interval: '500ms' } },
});
for (const node of [worker, aggregator]) {
  await node.write('token', ACCOUNTS['mesh-bot'].token);
  await node.start();
}
const browser = await openBrowser();
after(() => browser.close());
const view = await DashboardPage.open(browser, (await worker.cli('ui')).out.trim());
const { page } = view;
const alice = lab.as('alice');
const row = (name: string) => page.locator('.repositories > li', { hasText: name });

test('journey / repositories / the dashboard shows the polls of another node, and open pull requests', async () => {
  await view.show('Repositories');
  await row('acme/app')
    .getByText(/^Last poll .* by poller\. No event yet\.$/)
    .waitFor();
  await alice.push({ branch: 'refunds', files: { 'src/refund.js': 'export const days = 7;\n' } });
  await alice.openPull({ head: 'refunds', title: TITLE });
  // The node has no model.
  await row('acme/app').getByRole('link', { name: '1 failed permanently' }).waitFor();
  await row('acme/typo').getByText('poll failed').waitFor();
  await view.card(/cannot poll acme\/typo.*ingest\.poll\.repositories/).waitFor();
  await row('acme/quiet').getByText('No known open pull requests').waitFor();
  assert.deepEqual(await page.locator('.repositories h2 a').allInnerTexts(), ['acme/typo', 'acme/app', 'acme/quiet']);
  await view.checkLooks('repositories');
  await row('acme/app').getByRole('link', { name: '1 failed permanently' }).click();
  await page.getByRole('link', { name: TITLE }).waitFor();
  await view.checkLooks('results-by-review');
  view.checkProblems();
});

test('journey / repositories / the timeline has a question with its answer, and retries have their own label', async () => {
  await alice.review(1, { event: 'COMMENT', comments: [{ path: 'src/refund.js', line: 1, body: QUESTION }] });
  await page.getByRole('link', { name: TITLE }).click();
  const entry = page.locator('.timeline > li', { has: page.locator('blockquote em', { hasText: 'enough' }) });
  await entry.locator('.span .markdown', { hasText: 'no model is configured' }).waitFor();
  await waitFor('the empty review', async () => {
    const events: EventLine[] = JSON.parse((await worker.cli('events', '-o', 'json')).out);
    return events.some(({ kind, state }) => kind === 'review_submitted' && state === 'done');
  });
  await view.press('Retry now');
  await page.getByRole('link', { name: 'review retried' }).first().waitFor();
  assert.equal(await page.getByRole('link', { name: /review submitted|reply in a thread/ }).count(), 0);
  await view.checkLooks('timeline');

  await view.show('Results', 'Events');
  await page.locator('.row', { hasText: 'review retried' }).first().waitFor();
  assert.equal(await page.locator('.row', { hasText: 'PR created' }).count(), 1);
  await view.checkLooks('events-retried');
  view.checkProblems();
});
