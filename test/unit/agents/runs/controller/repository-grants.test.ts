import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isHostedAt, listGrants, resolveGrant } from '../../../../../agents/runs/controller/repository-grants.ts';
import { RunTaskSchema } from '../../../../../protocols/work/run.ts';

const API = 'https://github.com/acme/api.git';
const PLATFORM = 'git@github.com:acme/platform.git';
const spec = { taskId: 1, service: 'api', repositoryUrl: API, docsRepositoryUrl: PLATFORM, githubUser: 'octocat' };
const code = RunTaskSchema.parse({ kind: 'code', spec });
const issue = RunTaskSchema.parse({ kind: 'code', spec: { ...spec, issue: { title: 'Totals' } } });
const docs = RunTaskSchema.parse({
  kind: 'docs',
  spec: { repositoryUrl: API, sourceBranch: 'main', githubUser: 'ada' },
});

const written = { url: API, access: 'write' };
const TASKS = [
  { id: 'a task of the platform repository', task: code, others: [{ url: PLATFORM, access: 'read' }] },
  { id: 'an issue', task: issue, others: [] },
  { id: 'documentation', task: docs, others: [] },
];
for (const { id, task, others } of TASKS) {
  test(`runs / repository grants / ${id} opens ${others.length + 1}`, () => {
    assert.deepEqual(listGrants(task), [written, ...others]);
  });
}

const GRANTED = [
  { url: API, access: 'write' },
  { url: 'https://github.com/acme/api', access: 'write' },
  { url: 'https://github.com/Acme/API.git', access: 'write' },
  { url: 'https://GitHub.com/acme/api/', access: 'write' },
  { url: 'https://x-access-token@github.com/acme/api', access: 'write' },
  { url: 'https://github.com/acme/platform.git', access: 'read' },
];
for (const { url, access } of GRANTED) {
  test(`runs / repository grants / ${url} is opened to ${access}`, () => {
    assert.equal(resolveGrant(code, url).access, access);
  });
}

const REFUSED = [
  { id: 'nothing', url: '' },
  { id: 'another repository', url: 'https://github.com/acme/other.git' },
  { id: 'another owner', url: 'https://github.com/evil/api.git' },
  { id: 'the owner alone', url: 'https://github.com/acme' },
  { id: 'a longer name', url: 'https://github.com/acme/api-secrets' },
  { id: 'a deeper path', url: 'https://github.com/acme/api/other' },
  { id: 'a path that leads elsewhere', url: 'https://github.com/acme/api/../other' },
  { id: 'a masked separator', url: 'https://github.com/acme%2Fapi' },
  { id: 'another host', url: 'https://git.example.org/acme/api' },
  { id: 'a host that begins alike', url: 'https://github.com.example.org/acme/api' },
  { id: 'a host that ends alike', url: 'https://notgithub.com/acme/api' },
  { id: 'the host as a login', url: 'https://github.com@git.example.org/acme/api' },
  { id: 'the host after a backslash', url: 'https://git.example.org\\@github.com/acme/api' },
  { id: 'the host after a fragment', url: 'https://git.example.org#@github.com/acme/api' },
];
for (const { id, url } of REFUSED) {
  test(`runs / repository grants / ${id} is refused`, () => {
    assert.throws(() => resolveGrant(code, url), { code: 'repository-refused' });
  });
}

test('runs / repository grants / what only other tasks name is refused', () => {
  for (const task of [issue, docs, undefined]) {
    assert.throws(() => resolveGrant(task, 'https://github.com/acme/platform'), { code: 'repository-refused' });
  }
});

test('runs / repository grants / workflows come with write access alone', () => {
  assert.equal(resolveGrant(code, API, true).access, 'workflows');
  assert.equal(resolveGrant(code, 'https://github.com/acme/platform', true).access, 'read');
});

test('runs / repository grants / a task described in the repository that it changes may write there', () => {
  const task = RunTaskSchema.parse({ kind: 'code', spec: { ...spec, docsRepositoryUrl: 'git@github.com:acme/api' } });
  assert.equal(resolveGrant(task, API).access, 'write');
});

const HOSTS = [
  { url: API, is: true },
  { url: PLATFORM, is: true },
  { url: 'ssh://git@github.com:22/acme/api', is: true },
  { url: 'https://git.example.org/acme/api', is: false },
  { url: 'https://github.com.example.org/acme/api', is: false },
  { url: 'git@github.com.example.org:acme/api', is: false },
];
for (const { url, is } of HOSTS) {
  test(`runs / repository grants / ${url} is ${is ? '' : 'not '}on github.com`, () => {
    assert.equal(isHostedAt(url, 'https://github.com'), is);
  });
}
