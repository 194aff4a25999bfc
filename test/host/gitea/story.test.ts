import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { after, before, test } from 'node:test';
import type { LLMock } from '@copilotkit/aimock';
import type { Browser, Page } from 'playwright-core';
import { parseRemarkId } from '../../../protocols/marker.ts';
import { ANSWER, FILES } from '../../e2e/issue-story.ts';
import { QUESTION } from '../../e2e/scripted-generals.ts';
import { openBrowser } from '../../support/browser.ts';
import { type GiteaAccount, type GiteaServer, startGitea } from '../../support/gitea/server.ts';
import { needTool } from '../need.ts';
import { FINDING, FIX_NOTE, PATH, REPLY, scriptSettled, startStoryModel } from './story-model.ts';
import { StoryNode } from './story-node.ts';

const PICTURE = resolve(import.meta.dirname, '../../../docs/pictures/review.png');
const WRITES = {
  comment: /^POST .*\/issues\/1\/comments$/,
  label: /^POST .*\/issues\/1\/labels$/,
  reaction: /^POST .*\/reactions$/,
  push: /^POST .*\/git-receive-pack$/,
  pull: /^POST .*\/pulls$/,
  review: /^POST .*\/reviews$/,
  ready: /^PATCH .*\/(?:pulls|issues)\/2$/,
  merge: /^POST .*\/merge$/,
} as const;

interface Entry {
  readonly id: number;
  readonly type: string;
  readonly body: string;
  readonly user: { readonly login: string } | null;
  readonly label: { readonly name: string } | null;
  readonly path?: string;
  readonly position?: number;
}

let gitea: GiteaServer;
let alice: GiteaAccount;
let mesh: GiteaAccount;
let model: LLMock;
let browser: Browser;
let page: Page;

before(
  async () => {
    for (const tool of ['git', 'bwrap', 'chromium'] as const) needTool(tool);
    gitea = await startGitea();
    [alice, mesh] = [await gitea.addAccount('alice'), await gitea.addAccount('mindmesh')];
    await alice.request('POST /orgs', { username: 'acme' });
    model = await startStoryModel();
    browser = await openBrowser();
    page = await browser.newPage({ viewport: { width: 1_200, height: 900 }, deviceScaleFactor: 2 });
    page.setDefaultTimeout(120_000);
    await page.request.post(`${gitea.url}/user/login`, { form: { user_name: alice.login, password: alice.password } });
  },
  { timeout: 400_000 },
);
after(async () => {
  await browser?.close();
  await model?.stop();
  await gitea?.stop();
});

for (const [by, name] of [
  ['webhooks', 'shop'],
  ['polling', 'store'],
] as const) {
  test(`host / Gitea story / by ${by}: from init to a merge, killed at each step, and every effect once`, {
    timeout: 900_000,
  }, async (t) => {
    const repository = `acme/${name}`;
    const api = `/repos/${repository}`;
    await createRepository(name);
    const node = await StoryNode.create(gitea.url);
    t.after(() => node.stop());
    await node.init({ by, repository, token: mesh.token, modelUrl: model.url });
    await node.start();
    if (by === 'polling') await node.polled();
    const step = async (writes: readonly RegExp[], act: () => Promise<unknown>) => {
      await node.killingAt(writes, act);
      await node.settled();
    };
    const post = (path: string, body: object) => () => alice.request(`POST ${api}/${path}`, body);

    await step([WRITES.comment], post('issues', { title: 'A discount for totals', body: 'There should be one.' }));
    await step([WRITES.label], post('issues/1/comments', { body: ANSWER }));
    const approval = await node.until('the request for an approval', async () => {
      const texts = (await listOwn(`${api}/issues/1/comments`)).map(({ body }) => body);
      return /\/mindmesh ok \w+/.exec(texts.join())?.[0];
    });
    await step([WRITES.reaction, WRITES.pull, WRITES.review], post('issues/1/comments', { body: approval }));
    const summary = await node.until('the summary', async () =>
      (await listOwn(`${api}/issues/2/comments`)).find(({ body }) => body.includes(FINDING.title)),
    );
    const link = /\]\((http[^)]+)\)/.exec(summary.body)?.[1] ?? '';
    assert.equal((await page.request.get(link)).status(), 200, link);
    const [remark] = await listLineComments(api);
    scriptSettled(model, parseRemarkId(remark?.body ?? '') ?? '');
    await step([WRITES.push, WRITES.review], () => replyInThread(repository));
    await node.until('the remark to be resolved', async () =>
      (await listLineComments(api))[0]?.body.includes('Resolved'),
    );
    const { head } = await alice.request<{ head: { sha: string } }>(`GET ${api}/pulls/2`);
    await step([WRITES.ready], post(`statuses/${head.sha}`, { context: 'tests', state: 'success' }));
    await step([WRITES.merge], post('pulls/2/reviews', { event: 'APPROVED', commit_id: head.sha }));
    const countEvents = async (wanted: string) =>
      (await node.client.events({ limit: 1_000 })).filter(({ kind }) => kind === wanted).length;
    await node.until('the merge to be reported', () => countEvents('pr_merged'));
    await node.settled();

    await assertIssue(api);
    await assertPullRequest(api);
    for (const kind of ['issue_opened', 'pr_created', 'pr_merged']) assert.equal(await countEvents(kind), 1, kind);
    assert.equal(node.proxy.answers.includes(202), by === 'webhooks');
    assert.deepEqual(
      node.proxy.answers.filter((status) => status >= 300),
      [],
    );
  });
}

async function createRepository(name: string): Promise<void> {
  await alice.request('POST /orgs/acme/repos', { name, auto_init: true, private: true });
  const files = Object.entries(FILES).map(([path, text]) => ({ operation: 'create', path, content: btoa(text) }));
  await alice.request(`POST /repos/acme/${name}/contents`, { files, message: 'Add totals' });
  await alice.request(`PUT /repos/acme/${name}/collaborators/${mesh.login}`, { permission: 'admin' });
}

/** Only the web page can reply. `UPDATE=1` writes the picture of the thread. */
async function replyInThread(repository: string): Promise<void> {
  await page.goto(`${gitea.url}/${repository}/pulls/2`);
  const thread = page.locator('.conversation-holder');
  await thread.locator('.comment-form-reply').click();
  await thread.locator('textarea').fill(REPLY);
  await thread.locator('.btn-reply').click();
  await thread.locator('.render-content', { hasText: REPLY }).waitFor();
  await thread.screenshot(process.env.UPDATE === undefined ? {} : { path: PICTURE });
}

async function listOwn(path: string): Promise<Entry[]> {
  return (await alice.request<Entry[]>(`GET ${path}`)).filter(({ user }) => user?.login === mesh.login);
}

async function listLineComments(api: string): Promise<Entry[]> {
  const reviews = await alice.request<Entry[]>(`GET ${api}/pulls/2/reviews`);
  const lists = reviews.map(({ id }) => alice.request<Entry[]>(`GET ${api}/pulls/2/reviews/${id}/comments`));
  return (await Promise.all(lists)).flat().sort((a, b) => a.id - b.id);
}

async function assertIssue(api: string): Promise<void> {
  assertTexts(await listOwn(`${api}/issues/1/comments`), [QUESTION, '/mindmesh ok ']);
  const timeline = await listOwn(`${api}/issues/1/timeline`);
  const labelling = timeline.flatMap(({ label, body }) => (label ? `${body === '1' ? '+' : '-'}${label.name}` : []));
  assert.deepEqual(labelling.sort(), ['+needs-clarification', '+ready-for-dev', '-needs-clarification']);
  assert.equal((await alice.request<{ state: string }>(`GET ${api}/issues/1`)).state, 'closed');
}

async function assertPullRequest(api: string): Promise<void> {
  assert.equal((await alice.request<unknown[]>(`GET ${api}/pulls?state=all`)).length, 1);
  const commits = await alice.request<{ sha: string }[]>(`GET ${api}/pulls/2/commits`);
  assert.equal(commits.length, 2);
  const thread = await listLineComments(api);
  assertTexts(thread, [FINDING.title, REPLY, FIX_NOTE]);
  for (const { path, position } of thread) assert.deepEqual([path, position], [PATH, FINDING.line]);
  const timeline = await listOwn(`${api}/issues/2/timeline`);
  const written = timeline.map(({ type }) => type).filter((type) => !type.endsWith('_ref'));
  assert.equal(
    written.sort().join(' '),
    'change_title comment merge_pull pull_push pull_push review review review_request',
  );
  for (const { sha } of commits) {
    const statuses = await alice.request<{ context: string; status: string }[]>(`GET ${api}/statuses/${sha}`);
    const own = statuses.filter(({ context, status }) => context !== 'tests' && status !== 'pending');
    assert.deepEqual(
      own.map(({ status }) => status),
      ['success'],
    );
  }
  assert.match(await alice.request<string>(`GET ${api}/raw/${PATH}`), /return Math\.floor\(total\(prices\) \* 0\.9\);/);
}

/** Checks that there are exactly these texts, in this order. */
function assertTexts(entries: readonly Entry[], expected: readonly string[]): void {
  const found = entries.map(({ body }, i) => (body.includes(expected[i] ?? '\0') ? expected[i] : body));
  assert.deepEqual(found, expected);
}
