import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { ExplainView, StatusView } from '../../../protocols/api/operator.ts';
import type { SubjectView } from '../../../protocols/api/results.ts';
import { parseRemarkId } from '../../../protocols/effects/marker.ts';
import type { Running } from '../../journeys/terminal.ts';
import { openBrowser } from '../../support/browser.ts';
import { DashboardPage } from '../dashboard-page.ts';
import { needTool } from '../need.ts';
import { CODE, FINDING, PATH } from './scripted-model.ts';
import { API, REPOSITORY, Shop } from './shop.ts';

const TITLE = 'Add a discount';
const QUESTION = 'Does a fraction matter';
const ANSWER = 'Yes, the payment is refused.';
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
  await awaitCheck(PULL, 'success');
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
  assert.deepEqual(checks.map((text) => text.trim().split(/\s/)[0]).sort(), ['mindmesh']);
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
  // The node was killed during the first attempt.
  await dashboard.page.locator('.span > summary').getByText('2 attempts').first().waitFor();
  await dashboard.checkLooks('pull-request-attempts');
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

test('journey / review / branch protection refuses the merge with a critical finding, and allows it after the fix', async () => {
  const { alice } = shop;
  const rule = { rule_name: 'main', enable_status_check: true, status_check_contexts: ['mindmesh'] };
  await alice.request(`POST ${API}/branch_protections`, { ...rule, block_admin_merge_override: true });
  model.find({ ...FINDING, severity: 'critical' });
  const number = await shop.openPull('Lower the prices');
  const merge = () => alice.request(`POST ${API}/pulls/${number}/merge`, { Do: 'merge' });
  await awaitCheck(number, 'failure');
  await terminal.until('Gitea to refuse the merge because of the check', () =>
    merge().then(
      () => assert.fail('it was merged'),
      (error: Error) => /status checks/.test(error.message),
    ),
  );

  const [remark] = await terminal.until('the remark', async () => {
    const remarks = await shop.listLineComments(number);
    return remarks.length > 0 ? remarks : undefined;
  });
  model.settle(parseRemarkId(remark?.body ?? '') ?? assert.fail('the remark has no id'));
  const branch = 'lower-the-prices';
  const { sha } = await alice.request<{ sha: string }>(`GET ${API}/contents/${PATH}?ref=${branch}`);
  const content = btoa(CODE.replace(DEFECTIVE_LINE, FINDING.replacement.trim()));
  await alice.request(`PUT ${API}/contents/${PATH}`, { branch, sha, content, message: 'Round the discount' });
  await awaitCheck(number, 'success');
  await terminal.until('Gitea to look for conflicts', () => readPull(number).then(({ mergeable }) => mergeable));
  await merge();
  assert.equal((await readPull(number)).merged, true);
});

test('journey / review / the overview shows what reviews and fixes cost, and keeps a finding that was merged', async () => {
  const { alice } = shop;
  await alice.request(`DELETE ${API}/branch_protections/main`);
  const path = 'src/voucher.js';
  model.find({ ...FINDING, severity: 'high', where: path });
  model.answer(QUESTION, ANSWER);
  const number = await shop.openPull('Add a voucher', path);
  await awaitCheck(number, 'failure');
  await alice.request(`POST ${API}/issues/${number}/comments`, { body: `/mindmesh ask ${QUESTION}` });
  await shop.awaitComment(number, ANSWER);
  await terminal.until('Gitea to look for conflicts', () => readPull(number).then(({ mergeable }) => mergeable));
  await alice.request(`POST ${API}/pulls/${number}/merge`, { Do: 'merge' });

  const dashboard = await DashboardPage.open(browser, (await terminal.type('mindmesh ui')).trim());
  const { page } = dashboard;
  const merged = page.getByRole('link', { name: '1 serious finding merged unfixed' });
  await merged.waitFor();
  await page.getByRole('link', { name: '24 hours' }).click();
  await page.getByLabel('All repositories').selectOption(REPOSITORY);
  assert.deepEqual(Object.fromEntries(new URL(page.url()).searchParams), { hours: '24', repository: REPOSITORY });
  // Three pull requests, one of them with two heads.
  await dashboard.card(/^Reviews4 complete/).waitFor();
  assert.deepEqual(await page.locator('.chart h2').allInnerTexts(), [
    'Reviews',
    'Findings',
    'Time to review',
    'Cost',
    'Cost per review',
    'Cost per fixed finding',
  ]);
  assert.equal(await dashboard.card('Cost per review').locator('.bars > div').count(), 24);
  await dashboard.card(/^Cost per fixed finding[\d,]+ tokens/).waitFor();
  await dashboard.card(/^Costno price/).waitFor();
  await dashboard.checkLooks('overview-hours');

  await page.goto(page.url().replace('hours=24', 'hours=2'));
  assert.equal(await page.locator('.range [aria-current]').innerText(), '2 hours');

  await merged.click();
  await page.getByRole('link', { name: 'Add a voucher' }).click();
  await page.getByRole('row', { name: /complete no price for [\d,]+ tokens/ }).waitFor();
  await page.getByRole('row', { name: /^Answers, expired events and other work no price for [\d,]+ tokens/ }).waitFor();
  await dashboard.card('Merged with 1 serious finding open').waitFor();
  assert.equal(await dashboard.card(FINDING.title).locator('.state').innerText(), 'open');
  await dashboard.checkLooks('pull-request-merged');

  await page.goto(page.url().replace(/\/ui\/.*/, '/ui/cost?by=repository&repository=acme/shop'));
  await page.getByRole('row', { name: `${REPOSITORY} no price` }).waitFor();

  await dashboard.show('Repositories');
  await merged.waitFor();
  await dashboard.checkLooks('repositories-findings');
  assert.match(await terminal.type('mindmesh repositories'), /\/shop +polled .* 1 merged unfixed\n/);
  assert.match(await terminal.type(`mindmesh explain ${REPOSITORY}#${number}`), /findings +1 high, merged unfixed\n/);
  dashboard.checkProblems();
});

function readPull(number: number) {
  return shop.alice.request<{ head: { sha: string }; mergeable: boolean; merged: boolean }>(
    `GET ${API}/pulls/${number}`,
  );
}

async function awaitCheck(number: number, wanted: string): Promise<void> {
  await terminal.until(`the check of #${number} to be ${wanted}`, async () => {
    const route = `GET ${API}/commits/${(await readPull(number)).head.sha}/status`;
    const { statuses } = await shop.alice.request<{ statuses: { context: string; status: string }[] | null }>(route);
    return statuses?.some(({ context, status }) => context === 'mindmesh' && status === wanted);
  });
}
