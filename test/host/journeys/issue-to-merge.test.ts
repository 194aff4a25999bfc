import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import type { StatusView } from '../../../protocols/api/operator.ts';
import { parseRemarkId } from '../../../protocols/effects/marker.ts';
import { ANSWER } from '../../e2e/issue-story.ts';
import { QUESTION } from '../../e2e/scripted-generals.ts';
import { blocksOf, fillIn, openTutorial, readPage } from '../../journeys/manual.ts';
import type { Running } from '../../journeys/terminal.ts';
import { openBrowser } from '../../support/browser.ts';
import { waitFor } from '../../support/wait-for.ts';
import { needTool } from '../need.ts';
import { DESCRIPTION, FINDING, FIX_NOTE, PATH, REPAIR_NOTE, REPLY, REQUESTED } from './scripted-model.ts';
import { API, type Entry, Shop } from './shop.ts';

const PICTURE = resolve(import.meta.dirname, '../../../docs/pictures/review.png');
const [ISSUE, PULL] = [1, 2];
const APPROVAL = '/mindmesh ok ';
const TITLE = 'A discount for totals';
const SERVER = 'https://git.example.com';
const PAGE = readPage('docs/tutorials/issue-to-merge.md');

interface Pull {
  readonly body: string;
  readonly draft: boolean;
  readonly merged: boolean;
  readonly head: { readonly sha: string };
}

for (const tool of ['bwrap', 'chromium', 'curl'] as const) needTool(tool);
const shop = await Shop.open('admin', { isEmpty: true });
const { terminal, model, alice } = shop;
const tutorial = openTutorial('issue-to-merge');

const post = (path: string, body: object) => alice.request(`POST ${API}/${path}`, body);
const readPull = () => alice.request<Pull>(`GET ${API}/pulls/${PULL}`);
/** Returns a text that the tutorial has the reader type or read on the forge. */
const findText = (part: string) =>
  blocksOf(PAGE, 'text').find((text) => text.includes(part)) ?? assert.fail(`the tutorial has no text with ${part}`);
let node: Running;

test('journey / issue to merge / the sandbox works, and the repository is pushed', async () => {
  assert.match(await terminal.type(tutorial.take('bwrap')), /The sandbox works/);
  const author = 'export GIT_{AUTHOR,COMMITTER}_NAME=alice GIT_{AUTHOR,COMMITTER}_EMAIL=alice@example.com';
  const remote = shop.giteaUrl.replace('//', `//${alice.login}:${encodeURIComponent(alice.password)}@`);
  await terminal.type(`${author}\n${fillIn(tutorial.take('git -C shop push'), { [SERVER]: remote })}`);
  // Gitea processes a push in the background.
  await terminal.until('the first commit', async () => !(await alice.request<{ empty: boolean }>(`GET ${API}`)).empty);
});

test('journey / issue to merge / init adds a webhook and allows all effects', async () => {
  const init = fillIn(tutorial.take('mindmesh init'), { [SERVER]: shop.giteaUrl });
  // The webhook saves the wait for each poll.
  await shop.init(`--webhook-url ${shop.webhookUrl}`, init);
  shop.configure(tutorial.take('autoMerge'));
  node = await terminal.run(tutorial.take('mindmesh run'));
  await shop.awaitPolling();
});

test('journey / issue to merge / a vague issue gets a question, and then a request for approval', async () => {
  assert.ok(PAGE.includes(`**${TITLE}**`));
  await post('issues', { title: TITLE, body: findText('There should be') });
  const { body } = await shop.awaitComment(ISSUE, QUESTION);
  for (const line of findText(QUESTION).split('\n')) assert.ok(body.includes(line), line);
  await shop.awaitEvents();
  await post(`issues/${ISSUE}/comments`, { body: findText(ANSWER) });
  await shop.awaitComment(ISSUE, APPROVAL);
  // The label follows the comment.
  await shop.awaitEvents();
});

test('journey / issue to merge / the approved issue is built in the sandbox, where the node is killed', async () => {
  const request = await shop.awaitComment(ISSUE, APPROVAL);
  const build = model.pauseAt('build');
  await post(`issues/${ISSUE}/comments`, { body: new RegExp(`${APPROVAL}\\w+`).exec(request.body)?.[0] });
  await terminal.until('the first change to fail its test in the sandbox', () => build.isReached);
  await terminal.type(tutorial.take('mindmesh events'));
  await node.kill('SIGKILL');
  build.resume();
  node = await terminal.run();
});

test('journey / issue to merge / the draft shows its tests, and is reviewed', async () => {
  const { draft, body } = await terminal.until('the pull request', readPull);
  assert.equal(draft, true);
  for (const text of [body, PAGE])
    assert.match(text, /`npm test` \| 1 ran: 1 passed, 0 failed \| 2 ran: 2 passed, 0 failed/);
  await shop.awaitComment(PULL, FINDING.title);
});

test('journey / issue to merge / a reply to the remark leads to a fix', async () => {
  const [remark] = await shop.listLineComments(PULL);
  model.settle(parseRemarkId(remark?.body ?? '') ?? assert.fail('the remark has no id'), REQUESTED);
  await replyInThread();
  await terminal.until('the remark to be fixed and resolved', async () => {
    const [first, ...replies] = await shop.listLineComments(PULL);
    return first?.body.includes('Resolved') && replies.some(({ body }) => body.includes(FIX_NOTE));
  });
});

test('journey / issue to merge / the description is updated, and the summary names whose request was read', async () => {
  await shop.awaitComment(PULL, findText('taken into account').trim());
  await shop.awaitEvents();
  const { body, head } = await readPull();
  assert.ok(body.startsWith(`${DESCRIPTION}\n\nCloses #${ISSUE}\n`), body);
  assert.ok(body.includes(`\`${head.sha.slice(0, 7)}\`:** Round the discount down (requested by alice)`), body);
});

test('journey / issue to merge / a repair keeps what was requested', async () => {
  model.keepRequested();
  await post(`statuses/${(await readPull()).head.sha}`, { context: 'tests', state: 'failure' });
  const { body } = await shop.awaitComment(PULL, REPAIR_NOTE);
  assert.match(body, /Automatic repair 1 .* Requests by alice were taken into account/);
  await shop.awaitEvents();
});

test('journey / issue to merge / a passed check and an approval lead to the merge', async () => {
  const { sha } = (await readPull()).head;
  await post('branch_protections', {
    rule_name: 'main',
    enable_status_check: true,
    status_check_contexts: ['mindmesh'],
  });
  const user = `--user '${alice.login}:${alice.password}'`;
  await terminal.type(fillIn(tutorial.take('curl'), { [SERVER]: shop.giteaUrl, '--user alice': user }));
  await terminal.until('the draft to become ready', async () => !(await readPull()).draft);
  await post(`pulls/${PULL}/reviews`, { event: 'APPROVED', commit_id: sha });
  await terminal.until('the merge', async () => (await readPull()).merged);
});

test('journey / issue to merge / everything was written once', async () => {
  const events = await terminal.until('the merge to be reported', async () => {
    const all = await shop.awaitEvents();
    return all.some(({ kind }) => kind === 'pr_merged') ? all : undefined;
  });

  await assertIssue();
  await assertPullRequest();
  for (const wanted of ['issue_opened', 'pr_created', 'pr_merged'])
    assert.equal(events.filter(({ kind }) => kind === wanted).length, 1, wanted);
  // A refused webhook would be listed.
  assert.deepEqual((await terminal.json<StatusView>('mindmesh status')).concerns, []);
});

test('journey / issue to merge / the clean-up is the last command of the tutorial', async () => {
  await node.kill('SIGINT');
  await terminal.type(tutorial.take('rm -rf'));
  assert.doesNotMatch(await terminal.type('ls -A'), /mindmesh|shop/);
  tutorial.assertAllTaken();
});

/** Only the web page can reply. `UPDATE=1` writes the picture of the thread. */
async function replyInThread(): Promise<void> {
  await using browser = await openBrowser();
  const page = await shop.signIn(browser);
  await page.goto(`${shop.giteaUrl}/acme/shop/pulls/${PULL}`);
  const thread = page.locator('.conversation-holder');
  await thread.locator('.comment-form-reply').click();
  await thread.locator('textarea').fill(findText(REPLY));
  await thread.locator('.btn-reply').click();
  await thread.locator('.render-content', { hasText: REPLY }).waitFor();
  await thread.screenshot(process.env.UPDATE === undefined ? {} : { path: PICTURE });
}

async function assertIssue(): Promise<void> {
  assertTexts(await shop.listOwn(`issues/${ISSUE}/comments`), [QUESTION, APPROVAL, 'Opened the draft pull request']);
  await waitFor(
    'the closed issue has no label',
    async () => (await shop.alice.request<unknown[]>(`GET ${API}/issues/${ISSUE}/labels`)).length === 0,
    60_000,
  );
  const timeline = await shop.listOwn(`issues/${ISSUE}/timeline`);
  const labelling = timeline.flatMap(({ label, body }) => (label ? `${body === '1' ? '+' : '-'}${label.name}` : []));
  assert.deepEqual(labelling.sort(), [
    '+needs-clarification',
    '+ready-for-dev',
    '-needs-clarification',
    '-ready-for-dev',
  ]);
  assert.equal((await shop.alice.request<{ state: string }>(`GET ${API}/issues/${ISSUE}`)).state, 'closed');
}

async function assertPullRequest(): Promise<void> {
  const read = <T>(path: string) => shop.alice.request<T>(`GET ${API}/${path}`);
  assert.equal((await read<unknown[]>('pulls?state=all')).length, 1);
  const commits = await read<{ sha: string }[]>(`pulls/${PULL}/commits`);
  assert.equal(commits.length, 2);
  const thread = await shop.listLineComments(PULL);
  assertTexts(thread, [FINDING.title, REPLY, FIX_NOTE]);
  for (const { path, position } of thread) assert.deepEqual([path, position], [PATH, FINDING.line]);
  const timeline = await shop.listOwn(`issues/${PULL}/timeline`);
  const written = timeline.map(({ type }) => type).filter((type) => !type.endsWith('_ref'));
  assert.equal(
    written.sort().join(' '),
    'change_title comment comment merge_pull pull_push pull_push review review review_request',
  );
  for (const { sha } of commits) {
    const statuses = await read<{ context: string; status: string }[]>(`statuses/${sha}`);
    const own = statuses.filter(({ context }) => context === 'mindmesh' || context.endsWith('-general'));
    assert.deepEqual([...new Set(own.map(({ context }) => context))], ['mindmesh']);
  }
  assert.match(await read<string>(`raw/${PATH}`), /return Math\.floor\(total\(prices\) \* 0\.9\);/);
}

/** Checks that there are exactly these texts, in this order. */
function assertTexts(entries: readonly Entry[], expected: readonly string[]): void {
  const found = entries.map(({ body }, i) => (body.includes(expected[i] ?? '\0') ? expected[i] : body));
  assert.deepEqual(found, expected);
}
