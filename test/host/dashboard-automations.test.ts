import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { FILES } from '../e2e/issue-story.ts';
import { connect } from '../journeys/services.ts';
import { openBrowser } from '../support/browser.ts';
import type { Asked, Said } from '../support/model-servers/model-server.ts';
import { DashboardPage } from './dashboard-page.ts';
import { clickTwice } from './double-click.ts';
import { followExamples, isDeveloper, readExample } from './gitea/automations/model.ts';
import { openTeam, SLOW, WAIT_MS } from './gitea/automations/team.ts';
import { needTool } from './need.ts';

const QUESTION = 'Should the <b>legacy</b> runtime stay supported?';
/** By the last digits of the version, the model tells the repositories apart. */
const VERSIONS = {
  blog: 'v24.1.0',
  legacy: 'v20.1.0',
  mail: 'v20.2.0',
  news: 'v20.4.0',
  shop: 'v20.9.0',
  till: 'v20.3.0',
};
const developerAsked = Promise.withResolvers<void>();
const developerMayAnswer = Promise.withResolvers<void>();

async function answer(asked: Asked): Promise<Said> {
  const said = followExamples(asked);
  const value = Object(Object(said).value);
  if (!isDeveloper(asked)) {
    const manual = value.proposal && asked.text.includes(VERSIONS.shop) && 'Add 24.x to the matrix of the CI workflow.';
    return manual ? { value: { ...value, proposal: { ...value.proposal, manual } } } : said;
  }
  if (asked.text.includes(VERSIONS.till)) {
    developerAsked.resolve();
    await developerMayAnswer.promise;
  }
  if (!asked.text.includes(VERSIONS.legacy)) return said;
  return { value: { ...value, decline: { kind: 'question', text: QUESTION } } };
}

needTool('chromium');
const { home, alice, gitea } = await openTeam(
  Object.fromEntries(Object.entries(VERSIONS).map(([name, version]) => [name, { ...FILES, '.nvmrc': `${version}\n` }])),
  answer,
);
const browser = await openBrowser();
after(() => browser.close());
let view: DashboardPage;

const signIn = async (role?: 'viewer' | 'operator') =>
  DashboardPage.open(browser, (await connect(home).signInLink(role)).url);
const row = (text: RegExp, on = view) => on.page.getByRole('row', { name: text });
const awaitRow = (text: RegExp) => row(text).waitFor({ timeout: WAIT_MS });
const confirmTwice = async (name: string, gapMs: number) =>
  assert.equal((await clickTwice(view.page.getByRole('dialog').getByRole('button', { name }), gapMs)).length, 1);
const visit = (path: string) => view.page.goto(new URL(`/ui/${path}`, view.page.url()).href);

test('host / dashboard / automations / the page says how to get one, and then lists their triggers', async () => {
  await home.run();
  view = await signIn();
  await view.show('Automations');
  await view.page.getByText('mindmesh apply DIR').waitFor();
  await view.checkLooks('automations-empty');
  for (const name of ['upgrade', 'duplicates', 'fix-ci', 'test-plan'])
    home.write(`generals/${name}.md`, readExample(name));
  await home.type('mindmesh apply generals');
  await view.page.reload();
  await view.card(/At 06:00, only on Monday.*Next run\s*in .*Last run\s*none/).waitFor();
  await view.card('the comment /mindmesh test-plan').waitFor();
  await view.card('CI failed on main').waitFor();
  assert.equal(await view.page.getByRole('button', { name: 'Run', exact: true }).count(), 1);
  await alice.request('POST /repos/acme/blog/issues', { title: 'The feed is empty' });
  await view.card(/issue opened.*Last run.*done.*acme\/blog#1/).waitFor();
});

test('host / dashboard / automations / Run starts a campaign, and each role sees only its buttons', SLOW, async () => {
  await view.press('Run');
  await view.checkLooks('automations-run');
  await confirmTwice('Run', 800);
  await view.page.getByText('5 waiting for approval, 1 nothing to do').waitFor({ timeout: WAIT_MS });
  await row(/shop.*needs a person/).waitFor();
  await view.checkLooks('automations-pending');
  for (const [role, buttons] of [
    ['viewer', []],
    ['operator', ['Approve', 'Decline', 'Approve all']],
  ] as const) {
    const other = await signIn(role);
    await other.show('Automations');
    await row(/shop/, other).waitFor();
    assert.deepEqual([...new Set(await other.page.locator('main button').allInnerTexts())], buttons);
    await other.context.close();
  }
});

test('host / dashboard / automations / a run on one repository hides no earlier proposal', SLOW, async () => {
  await connect(home).runGeneral({ general: 'upgrade', repositories: ['acme/mail'] });
  await view.page.getByText('1 repository: 1 waiting for approval').waitFor({ timeout: WAIT_MS });
  await view.page.getByRole('link', { name: '5 waiting for approval, 4 of them not in the table below' }).waitFor();
  await connect(home).runGeneral({ general: 'upgrade', repositories: [] });
  await view.page.getByText('5 waiting for approval, 1 nothing to do').waitFor({ timeout: WAIT_MS });
});

test('host / dashboard / automations / proposals come first, are listed once, and can be declined', SLOW, async () => {
  assert.match(await view.page.locator('main .card').first().innerText(), /waiting for approval/);
  await view.show('Overview');
  await view.page
    .locator('.row', { hasText: 'news#1' })
    .getByText('waiting for approval')
    .waitFor({ timeout: WAIT_MS });
  assert.equal(await view.page.locator('.row', { hasText: 'news' }).count(), 1);
  await view.checkLooks('overview-proposals');
  await view.show('Automations');
  await view.press('Decline', row(/news/));
  await view.checkLooks('automations-decline');
  await confirmTwice('Decline', 50);
  await awaitRow(/news.*denied/);
});

test('host / dashboard / automations / an approval shows the question and links its issue', SLOW, async () => {
  await view.press('Approve', row(/legacy/));
  await view.page.getByRole('dialog').getByText(VERSIONS.legacy).waitFor();
  // A colleague declines while the dialog is open, and a double click does not overrule them.
  await connect(home).approve({ subject: 'acme/legacy#1', verdict: 'denied', by: 'bob', reason: 'Not now.' });
  await confirmTwice('Approve', 400);
  await view.page
    .getByRole('dialog')
    .getByText(/was denied by bob.*Not now/)
    .waitFor();
  await view.page.getByRole('dialog').getByText(VERSIONS.legacy).waitFor();
  assert.throws(() => view.checkProblems(), /409.*v1\/approvals/);
  await confirmTwice('Approve anyway', 400);
  await awaitRow(/legacy.*failed/);
  await view.show('Waiting for you');
  const card = view.card(QUESTION);
  await card.getByText(VERSIONS.legacy).waitFor();
  const link = card.getByRole('link', { name: 'acme/legacy#1' });
  assert.equal(await link.getAttribute('href'), `${gitea.url}/acme/legacy/issues/1`);
  await view.checkLooks('approval-question');
});

test('host / dashboard / automations / Approve all shows each text, and builds the rest', SLOW, async () => {
  await view.show('Automations');
  await view.press('Approve all');
  for (const name of ['mail', 'shop', 'till'] as const)
    await view.page.getByRole('dialog').getByText(VERSIONS[name]).waitFor();
  await view.checkLooks('automations-approve');
  await confirmTwice('Approve all', 200);
  await developerAsked.promise;
  const sessions = await connect(home).sessions({ general: 'developer-general' });
  const { eventId } = sessions.find(({ subject }) => subject.endsWith('till#1')) ?? assert.fail();
  await connect(home).orderSession({ id: eventId, order: 'cancel' });
  developerMayAnswer.resolve();
  for (const name of ['mail', 'shop']) await awaitRow(new RegExp(`${name}.*draft.*View pull request`));
  await awaitRow(/till.*cancelled.*cancelled by/);
  await view.checkLooks('automations-built');
});

test('host / dashboard / work / the last pull request has its own title, not the type of an event', async () => {
  await view.show('Work');
  const card = view.card('Last pull request');
  const [repository, number] = (await card.getByRole('link').first().innerText()).split('#');
  const pull = await alice.request(`GET /repos/${repository?.split('/').slice(-2).join('/')}/pulls/${number}`);
  await card.getByText(Object(pull).title).waitFor();
  await card.getByRole('link', { name: 'view event' }).click();
  await view.page.getByRole('heading', { level: 1, name: repository }).waitFor();
});

test('host / dashboard / results / a failed repository is not done, and a cancelled build is not dead', async () => {
  await view.show('Results');
  const listed = (text: string) => view.page.locator('.row', { hasText: text });
  await listed('legacy@generals/upgrade').getByText('failed', { exact: true }).waitFor();
  await listed('till#1').getByText('cancelled', { exact: true }).waitFor();
  await view.checkLooks('results');
  await view.show('Results', 'Events');
  const cancelled = listed('till#1').getByText('cancelled', { exact: true });
  await cancelled.waitFor();
  await view.checkLooks('results-events');
  await cancelled.click();
  await view.page.getByRole('heading', { level: 1, name: 'cancelled' }).waitFor();
  assert.equal(await view.page.getByRole('button', { name: 'Retry' }).count(), 0);
  // The list renders only the rows near the viewport.
  await visit('events?kind=other');
  await listed('legacy@generals/upgrade').first().getByText('checked', { exact: true }).waitFor();
});

test('host / dashboard / results / released URLs keep their filters, below one menu entry', async () => {
  const { page } = view;
  const shown = page.locator('.row .about');
  for (const [path, about] of Object.entries({
    'results?type=issue&status=open&q=feed&hours=24': /^open issue by alice ·\s+\S+blog#1$/,
    'events?kind=issue_opened&person=alice&q=feed&all=true': /^issue opened · \S+blog#1 · alice$/,
  })) {
    await visit(path);
    await shown.first().waitFor();
    assert.match((await shown.allInnerTexts()).join('\n'), about);
    assert.ok(page.url().endsWith(path));
    assert.equal(await page.locator('.menu [aria-current]').innerText(), 'Results');
  }
  await page.getByRole('link', { name: 'By subject' }).click();
  await page.waitForURL(/results\?q=feed&person=alice&all=true$/);
  await page.getByText('1 result', { exact: true }).waitFor();
  await view.checkLooks('results-filtered');
  view.checkProblems();
});
