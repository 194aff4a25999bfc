import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { OrgNode } from '../../e2e/org-node.ts';
import { type GiteaAccount, startGitea } from '../../support/gitea/server.ts';
import { waitFor } from '../../support/wait-for.ts';

const WAIT_MS = 120_000;
const API = '/repos/alice/app';
const ACCEPT = /\/mindmesh accept[ 0-9a-f]+/;
const DEFECT = { severity: 'high', title: 'Runs its input', detail: 'Anybody can run code.', where: 'run.js', line: 1 };

type Files = Readonly<Record<string, string>>;

function writeLock(packages: Readonly<Record<string, object>> = {}): string {
  const tiny = { resolved: 'https://registry.npmjs.org/tiny/-/tiny-1.0.0.tgz' };
  return JSON.stringify({ packages: { 'node_modules/tiny': tiny, ...packages } }, null, 2);
}

function withAlias(host: string): Files {
  const resolved = `https://${host}/string-width/-/string-width-4.2.3.tgz`;
  return { 'package-lock.json': writeLock({ 'node_modules/string-width-cjs': { name: 'string-width', resolved } }) };
}

const BASE: Files = {
  '.mindmesh.yaml': 'reviews:\n  paths: ["!package-lock.json", "!*.snap"]\n',
  '.env': 'DB_PASSWORD=made-up-first-7Hq2\n',
  'package-lock.json': writeLock(),
};
const NEW_KEY: Files = { '.env': 'DB_PASSWORD=made-up-second-9Zx4\n' };

/** Alice owns the repository, Bob is a member, and Eve has a fork. */
async function startTeam(t: TestContext) {
  const node = await OrgNode.create(t, 'reviewer');
  const gitea = await startGitea();
  t.after(() => gitea.stop());
  const model = new LLMock({ port: 0 });
  const prompts: string[] = [];
  model.on({ predicate: () => true }, ({ messages }) => {
    const prompt = JSON.stringify(messages);
    prompts.push(prompt);
    const findings = prompt.includes('eval(input)') ? [DEFECT] : [];
    return { content: JSON.stringify({ summary: 'Read.', findings, recommendations: [], confidence: 1 }) };
  });
  await model.start();
  t.after(() => model.stop());
  const add = (login: string) => gitea.addAccount(login);
  const [alice, bob, eve, mesh] = [await add('alice'), await add('bob'), await add('eve'), await add('mesh')];
  await alice.request('POST /user/repos', { name: 'app', auto_init: true });
  for (const login of ['bob', 'mesh'])
    await alice.request(`PUT ${API}/collaborators/${login}`, { permission: 'write' });

  const commit = async (by: GiteaAccount, api: string, texts: Files, branch: object) => {
    const files = Object.entries(texts).map(([path, text]) => ({ operation: 'upload', path, content: btoa(text) }));
    return (await by.request<{ commit: { sha: string } }>(`POST ${api}/contents`, { files, ...branch })).commit.sha;
  };
  await commit(alice, API, BASE, {});
  await eve.request(`POST ${API}/forks`, {});
  await node.write('token', mesh.token);
  await node.configure({
    node: { roles: ['aggregator', 'orchestrator', 'general'] },
    gitea: { url: gitea.url, token: { file: 'token' } },
    model: { provider: 'openai', baseUrl: `${model.url}/v1`, name: 'test' },
    ingest: { poll: { repositories: ['127.0.0.1/alice/app'], interval: '500ms' } },
    effects: { comments: 'on', checks: 'on' },
  });
  await node.start();
  await waitFor('the first poll', () => existsSync(join(node.dir, 'data/poll')), WAIT_MS);

  const open = async (by: GiteaAccount, branch: string, files: Files) => {
    const api = by === eve ? '/repos/eve/app' : API;
    let head = await commit(by, api, files, { new_branch: branch });
    const created = { title: branch, head: by === eve ? `eve:${branch}` : branch, base: 'main' };
    const { number } = await by.request<{ number: number }>(`POST ${API}/pulls`, created);
    const comments = `${API}/issues/${number}/comments`;
    const awaitMatch = async (read: () => Promise<string>, pattern: RegExp) => {
      const probe = async () => {
        const text = await read();
        return pattern.exec(text)?.[0] ?? assert.fail(text);
      };
      return waitFor(String(pattern), probe, WAIT_MS);
    };
    const readCheck = async () => {
      type Status = { context: string; status: string; description: string };
      const { statuses } = await alice.request<{ statuses: Status[] | null }>(`GET ${API}/commits/${head}/status`);
      const check = statuses?.find(({ context }) => context === 'mindmesh');
      return `${check?.status} ${check?.description}`;
    };
    const readPosted = async () => {
      const all = await alice.request<{ body: string; user: { login: string } }[]>(`GET ${comments}`);
      return all.flatMap(({ body, user }) => (user.login === 'mesh' ? body : [])).join('\n');
    };
    return {
      push: async (more: Files) => {
        head = await commit(by, api, more, { branch });
      },
      comment: (author: GiteaAccount, body: string) => author.request<{ id: number }>(`POST ${comments}`, { body }),
      awaitCheck: (pattern: RegExp) => awaitMatch(readCheck, pattern),
      awaitPosted: (pattern: RegExp) => awaitMatch(readPosted, pattern),
      explain: () => node.text('explain', `127.0.0.1/alice/app#${number}`),
      review: (...args: string[]) =>
        node.cli('review', `${gitea.url}/alice/app/pulls/${number}`, '--config', 'mindmesh.yaml', ...args),
    };
  };
  return { node, alice, bob, eve, open, prompts };
}

test('gitea / unread files', { timeout: 900_000 }, async (t) => {
  const { node, alice, bob, eve, open, prompts } = await startTeam(t);

  await t.test('a member’s new key passes, and every view names its file, also after a push', async () => {
    const pull = await open(bob, 'rotate', NEW_KEY);
    await pull.awaitCheck(/^success Reviewed: no open findings; masked values not read in \.env$/);
    await pull.push({ 'run.js': 'eval(input);\n' });
    await pull.awaitPosted(/Masked values were not read: \.env/);
    await pull.push({ 'run.js': 'print(input);\n' });
    await pull.comment(alice, `/mindmesh override ${await pull.awaitPosted(/F-[0-9a-f]{6}/)} It is removed`);
    await pull.awaitCheck(/^success .*masked values not read in \.env/);
    assert.match(await pull.explain(), /Masked values were not read: \.env/);
    for (const format of ['table', 'json', 'yaml', 'name', 'sarif', 'rdjson', 'codequality']) {
      const { code, text } = await pull.review('-o', format, '--fail-on', 'high');
      assert.equal(code, 0, text);
      assert.match(text, /Masked values were not read: \.env/, format);
    }
  });

  await t.test('the rule judges an excluded lock file of a fork', async () => {
    const pull = await open(eve, 'update', { ...withAlias('registry.npmjs.org'), 'a.js': 'one();\n' });
    await pull.awaitCheck(/^success Reviewed: no open findings; 1 of 2 files passed by fixed rules$/);
    await pull.push(withAlias('downloads.example'));
    await pull.awaitCheck(/^error .*must accept package-lock\.json · \/mindmesh accept \w{32}$/);
    await pull.awaitPosted(/`package-lock\.json` \(unexpected package source\)/);
  });

  await t.test('a fork that changes only excluded files costs no model call, and the check says why', async () => {
    const calls = prompts.length;
    const pull = await open(eve, 'only-lock', withAlias('registry.npmjs.org'));
    await pull.awaitCheck(/^success Passed by fixed rules: no file needs a model$/);
    await pull.push({ 'only.snap': 'excluded text\n' });
    await pull.comment(alice, await pull.awaitPosted(ACCEPT));
    await pull.awaitCheck(/^success Passed without a model: 1 of 2 files passed by fixed rules; 1 of 2 files accepted/);
    assert.equal((await pull.review('--fail-on', 'high')).code, 0);
    assert.equal(prompts.length, calls);
  });

  await t.test('a fork’s unread file is accepted by a maintainer, until it changes (W14)', async () => {
    const pull = await open(eve, 'fixtures', { ...NEW_KEY, 'a.snap': 'excluded text\n', 'a.pdf': '%PDF\0one' });
    await pull.awaitCheck(/^error Partly reviewed: a maintainer must accept \.env, a\.pdf, a\.snap · see the summary$/);
    await pull.awaitPosted(/`\.env` \(masked values\), `a\.pdf` \(binary\), `a\.snap` \(excluded\)/);
    const line = await pull.awaitPosted(ACCEPT);
    assert.ok((await pull.explain()).includes(line));

    await pull.comment(eve, line);
    const { id } = await pull.comment(alice, '/mindmesh why');
    await pull.awaitPosted(/Partly reviewed: a maintainer must accept/);
    // Gitea's times have whole seconds, so an edit in the first second leaves no trace.
    await waitFor('an edit', async () => {
      const edit = { body: `${line}\n\n${Date.now()}` };
      const times = await alice.request<Record<string, string>>(`PATCH ${API}/issues/comments/${id}`, edit);
      return times.updated_at !== times.created_at;
    });
    const held = await pull.review('--fail-on', 'high');
    assert.equal(held.code, 6);
    assert.ok(held.out.includes(line), held.out);
    assert.match(held.out, /Ignored \/mindmesh accept of eve/);
    assert.match(held.out, /Ignored \/mindmesh accept of alice, because its comment was edited/);

    await pull.comment(alice, line);
    await pull.awaitCheck(/^success Reviewed: no open findings; 3 of 3 files accepted by a maintainer$/);
    await pull.awaitPosted(/No open findings.*Accepted by alice without a review: a\.pdf/s);
    assert.match(await node.text('audit'), /files_accepted/);
    await pull.push({ 'b.js': 'two();\n' });
    await pull.awaitCheck(/^success .*3 of 4 files accepted by a maintainer$/);
    assert.equal((await pull.review('--fail-on', 'high')).code, 0);

    await pull.push({ 'a.pdf': '%PDF\0two' });
    await pull.awaitCheck(/^error .*must accept a\.pdf · /);
    assert.equal((await pull.review('--fail-on', 'high')).code, 6);
  });

  await t.test('an acceptance covers neither a push that overtakes it, nor a finding (W14)', async () => {
    const pull = await open(eve, 'race', { 'a.jar': 'PK\0one', 'run.js': 'eval(input); // of Eve\n' });
    const seen = await pull.awaitPosted(ACCEPT);
    await pull.push({ 'a.jar': 'PK\0two' });
    await pull.comment(alice, seen);
    await pull.awaitPosted(/Nothing was accepted/);
    await pull.comment(alice, await pull.awaitPosted(new RegExp(`(?!${seen})${ACCEPT.source}`)));
    await pull.awaitPosted(/Accepted by alice without a review: a\.jar/);
    await pull.awaitCheck(/^failure 1 serious finding open/);
  });

  assert.doesNotMatch(prompts.join(), /made-up|string-width|excluded text/);
});
