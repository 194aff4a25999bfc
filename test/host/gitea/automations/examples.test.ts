// The examples, from their triggers to a real Gitea. All are applied together, so each could start the others.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { FILES } from '../../../e2e/issue-story.ts';
import { fillIn, readExamples } from '../../../journeys/manual.ts';
import { connect } from '../../../journeys/services.ts';
import type { Running } from '../../../journeys/terminal.ts';
import { followExamples, readExample } from './model.ts';
import { configure, GUIDE, type Item, openTeam, SLOW, WAIT_MS } from './team.ts';

const API = '/repos/acme/shop';
const ON_GITEA = { 'acme/*': '127.0.0.1/acme/*' };
const shop = {
  ...FILES,
  '.nvmrc': 'v20.9.0\n',
  'README.md': 'An order has at most 10 items.\n',
  'src/limit.js': 'export const limit = 10;\n',
};
const { home, alice, gitea, prompts, listOwn, awaitEvents } = await openTeam({ shop }, followExamples);
const stranger = await gitea.addAccount('mallory');
let node: Running;
let pull = 0;

const post = (path: string, body: object, who = alice) => who.request<Item>(`POST ${API}/${path}`, body);
const countPrompts = (words: string) => prompts.filter((prompt) => prompt.includes(words)).length;
/** Gitea refuses while it checks the pull request. */
const merge = (number: number) =>
  home.until('the merge', () => post(`pulls/${number}/merge`, { Do: 'merge' }).then(() => true));

function awaitOwn(path: string, words: string): Promise<Item> {
  const find = async () =>
    (await listOwn(`shop/${path}`)).find(({ title, body }) => `${title} ${body}`.includes(words));
  return home.until(`"${words}" in ${path}`, find, WAIT_MS);
}

async function awaitDraft(brief: number, line: string): Promise<Item> {
  const draft = await awaitOwn('pulls', `Closes #${brief}\n`);
  assert.match(draft.body, /These tests pass/);
  const diff = await alice.request<string>(`GET ${API}/pulls/${draft.number}.diff`);
  assert.ok(diff.endsWith(`\n+${line}\n`), diff);
  return draft;
}

/** Checks that only a member's approval of a brief leads to a draft with this line. */
async function approve(title: string, line: string): Promise<Item> {
  const { number, body: text } = await awaitOwn('issues?type=issues', title);
  const [body] = /\/mindmesh ok \w+/.exec(text) ?? [];
  await post(`issues/${number}/comments`, { body }, stranger);
  await awaitEvents();
  assert.doesNotMatch(JSON.stringify(await alice.request(`GET ${API}/branches`)), new RegExp(`feature/${number}-`));
  await post(`issues/${number}/comments`, { body });
  return awaitDraft(number, line);
}

test('automations / seven short files are applied', async () => {
  const files = readdirSync(join(import.meta.dirname, '../../../../examples/automations'));
  assert.equal(files.length, 7);
  for (const file of files) {
    const text = readExample(file.replace('.md', ''));
    assert.ok(text.split('\n').length <= 25, file);
    home.write(`generals/${file}`, text);
  }
  node = await home.run();
  await home.type('mindmesh apply generals');
});

test('automations / duplicates names the earlier issue, and is otherwise silent', async () => {
  const first = await post('issues', { title: 'Empty basket crashes', body: 'It shows an error.' });
  await home.until('the search index', async () => (await alice.request<[]>(`GET ${API}/issues?q=basket`)).length);
  await home.until('the search', () => countPrompts('was reported before') === 2);
  const { number } = await post('issues', { title: 'Error without items', body: 'It failed once more.' }, stranger);
  await awaitOwn(`issues/${number}/comments`, 'Empty basket crashes');
  await awaitEvents();
  assert.doesNotMatch(JSON.stringify(await listOwn(`shop/issues/${first.number}/comments`)), /Possible duplicates/);
});

test('automations / test-plan answers each command of a member, and none of a stranger', async () => {
  const files = [{ operation: 'upload', path: 'src/limit.js', content: btoa('export const limit = 70;\n') }];
  await post('contents', { files, new_branch: 'limit', message: 'Raise the limit' });
  pull = (await post('pulls', { head: 'limit', base: 'main', title: 'Allow larger orders' })).number;
  await post(`issues/${pull}/comments`, { body: '/mindmesh test-plan' }, stranger);
  for (const focus of ['on a small phone', 'on a slow phone']) {
    await post(`issues/${pull}/comments`, { body: `/mindmesh test-plan ${focus}` });
    await awaitOwn(`issues/${pull}/comments`, `Order 70 items ${focus}`);
  }
  await awaitEvents();
  assert.equal(countPrompts('Write a plan for testing'), 2);
});

test('automations / update-docs turns a merge into a draft', SLOW, async () => {
  await merge(pull);
  await approve('Document the limit', 'An order has at most 70 items.');
});

test('automations / fix-ci turns a failure into a draft, whose merge starts no other general', SLOW, async () => {
  const { commit } = await alice.request<{ commit: { id: string } }>(`GET ${API}/branches/main`);
  await post(`statuses/${commit.id}`, { context: 'load', state: 'failure', description: 'expected 50, got 70 items' });
  const { number } = await approve('Fix the limit', 'export const limit = 50;');
  await alice.request(`PATCH ${API}/pulls/${number}`, { title: 'Fix the limit' });
  await merge(number);
  await home.until('both merges', async () => (await connect(home).events({ kind: 'pr_merged' })).length === 2);
  await awaitEvents();
  assert.equal(countPrompts('A pull request was merged'), 1);
});

test('automations / release-notes opens an issue from the commits', async () => {
  await post('releases', { tag_name: 'v1.1.0', target_commitish: 'main', name: 'v1.1.0' });
  assert.match((await awaitOwn('issues?type=issues', 'Release notes for v1.1.0')).body, /Raise the limit/);
});

test('automations / upgrade starts on its schedule, and a waiver replaces the approval', SLOW, async () => {
  // The minute may end before the file is applied. After the restart, the schedule catches up.
  const cron = `${new Date(Date.now() + 80_000).getUTCMinutes()} * * * *`;
  home.write('generals/upgrade.md', fillIn(readExample('upgrade'), { '0 6 * * MON': cron }));
  const printed = await home.type('mindmesh apply generals');
  const digest = /upgrade.*\b([0-9a-f]{40})\b/.exec(printed)?.[1] ?? assert.fail(printed);
  await node.kill('SIGINT');
  configure(home, fillIn(readExamples(GUIDE, '## Skip the approval').yaml[0], ON_GITEA).replace(/\w{40}/, digest));
  await home.run();
  const { number } = await awaitOwn('issues?type=issues', 'Move to Node 24');
  assert.doesNotMatch((await awaitDraft(number, 'v24.2.0')).body, /approved text/);
  assert.doesNotMatch(await home.type('mindmesh approvals ls --all'), new RegExp(`#${number} .*approved`));
});
