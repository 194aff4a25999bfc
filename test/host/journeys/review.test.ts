import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { ExplainView, StatusView } from '../../../protocols/api/operator.ts';
import type { SubjectView } from '../../../protocols/api/results.ts';
import type { Running } from '../../journeys/terminal.ts';
import { openBrowser } from '../../support/browser.ts';
import { DashboardPage } from '../dashboard-page.ts';
import { needTool } from '../need.ts';
import { CODE, FINDING, PATH } from './scripted-model.ts';
import { REPOSITORY, Shop } from './shop.ts';

const TITLE = 'Add a discount';
const DEFECTIVE_LINE = CODE.split('\n')[FINDING.line - 1]?.trim() ?? '';

needTool('chromium');
const shop = await Shop.open('write');
const { terminal, model } = shop;
const browser = await openBrowser();
after(() => browser.close());

/** The first of the repository. */
const PULL = 1;
let node: Running;

test('journey / review / init connects a repository at Gitea, and the node polls it', async () => {
  await shop.init('--poll-interval 1s');
  node = await terminal.run();
  await shop.awaitPolling();
});

test('journey / review / a pull request is answered, although the node is killed during its review', async () => {
  const review = model.pauseAt('review');
  await shop.openPull(TITLE);
  await terminal.until('the review to begin', () => review.isReached);
  await node.kill('SIGKILL');
  review.resume();
  await terminal.run();
  await shop.awaitComment(PULL, FINDING.title);
  // Exits with 0 once the first pull request is answered.
  await terminal.type('mindmesh init --timeout 1m');
  await shop.awaitEvents();
});

test('journey / review / Gitea shows the summary and the remark once, and the check', async () => {
  const page = await shop.signIn(browser);
  await page.goto(`${shop.giteaUrl}/acme/shop/pulls/${PULL}`);
  const summaries = page.locator('.timeline-item.comment .render-content', { hasText: FINDING.title });
  const threads = page.locator('.conversation-holder');
  assert.deepEqual([await summaries.count(), await threads.count()], [1, 1]);
  assert.equal(await threads.locator('.render-content').count(), 1);
  for (const text of [PATH, DEFECTIVE_LINE, FINDING.title, FINDING.replacement.trim()])
    assert.ok((await threads.innerText()).includes(text), text);
  const checks = await page.locator('.pull-merge-box .commit-status-item .status-context').allInnerTexts();
  assert.equal(checks.filter((text) => text.startsWith('quality-assurance-general')).length, 1, checks.join());
  const link = (await summaries.getByRole('link', { name: PATH }).getAttribute('href')) ?? '';
  await page.goto(link);
  assert.equal((await page.locator('tr.active .lines-code').innerText()).trim(), DEFECTIVE_LINE);
});

test('journey / review / the dashboard shows the finding with its code', async () => {
  const dashboard = await DashboardPage.open(browser, (await terminal.type('mindmesh ui')).trim());
  await dashboard.show('Results');
  await dashboard.page.getByRole('link', { name: TITLE }).click();
  assert.equal((await dashboard.card(FINDING.title).locator('[aria-current]').innerText()).trim(), DEFECTIVE_LINE);
  assert.equal(await dashboard.page.locator('.finding').count(), 1);
  dashboard.checkProblems();
});

test('journey / review / explain and status agree', async () => {
  const subject = await terminal.json<SubjectView>(`mindmesh explain '${REPOSITORY}#${PULL}'`);
  assert.deepEqual(
    [subject.state, subject.findings.map(({ title, state, path, line }) => [title, state, path, line])],
    ['done', [[FINDING.title, 'open', PATH, FINDING.line]]],
  );
  const [opened, ...duplicates] = (await shop.awaitEvents()).filter(({ kind }) => kind === 'pr_created');
  assert.deepEqual(duplicates, []);
  const { tasks } = await terminal.json<ExplainView>(`mindmesh explain ${opened?.eventId}`);
  assert.deepEqual([...new Set(tasks.map(({ state }) => state))], ['done']);
  const status = await terminal.json<StatusView>('mindmesh status');
  assert.deepEqual([status.ready, status.events.open, status.concerns], [true, 0, []]);
});
