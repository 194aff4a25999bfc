import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { EventLine, ExplainView, StatusView } from '../../protocols/api/operator.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

test('e2e / polling / status names a repository that cannot be polled, and the others still are', async (t) => {
  const node = await OrgNode.create(t, 'poller');
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  t.after(() => lab.stop());
  await node.write('token', ACCOUNTS['mesh-bot'].token);
  await node.configure({
    node: { roles: ['aggregator'] },
    github: { baseUrl: lab.url, token: { file: 'token' }, throttle: false },
    ingest: { poll: { repositories: ['acme/missing', 'acme/app'], interval: '500ms' } },
  });
  await node.start();
  const json = async <T>(command: string): Promise<T> => JSON.parse(await node.text(command, '-o', 'json'));
  const concern = await waitFor('the concern', async () =>
    (await json<StatusView>('status')).concerns.find(({ problem }) => problem.includes('acme/missing')),
  );
  assert.deepEqual([concern.level, concern.about], ['error', 'ingest']);
  assert.match(concern.fix, /ingest\.poll\.repositories/);
  await waitFor('the first poll', () => existsSync(join(node.dir, 'data/poll')));
  await lab.as('alice').openIssue({ title: 'Broken' });
  const event = await waitFor('the issue', async () => (await json<EventLine[]>('events'))[0]);
  assert.deepEqual([event.kind, event.subject], ['issue_opened', 'acme/app#1']);
});

test('e2e / polling / a fine-grained token gives one warning and one refused request, and statuses still count', async (t) => {
  const node = await OrgNode.create(t, 'poller');
  const paths: string[] = [];
  const lab = await startGitHubLab({
    repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' }, isPrivate: true }],
    observe: ({ login, path }) => login === 'mesh-bot' && paths.push(path),
  });
  t.after(() => lab.stop());
  lab.permissions.fineGrained.add('mesh-bot');
  await node.write('token', ACCOUNTS['mesh-bot'].token);
  await node.configure({
    node: { roles: ['aggregator', 'orchestrator', 'general'] },
    github: { baseUrl: lab.url, token: { file: 'token' }, throttle: false },
    ingest: { poll: { repositories: ['acme/app'], interval: '500ms' } },
  });
  await node.start();
  const json = async <T>(...command: string[]): Promise<T> => JSON.parse(await node.text(...command, '-o', 'json'));
  await waitFor('the first poll', () => existsSync(join(node.dir, 'data/poll')));
  const sha = await lab.as('alice').push({ branch: 'topic', files: { 'a.ts': 'a\n' } });
  await lab.as('alice').openPull({ head: 'topic' });
  await waitFor('three rounds', () => paths.filter((path) => path.endsWith('/statuses')).length >= 3);
  await lab.as('ci').status(sha, { state: 'failure' });
  const { eventId } = await waitFor('the end of the status', async () =>
    (await json<EventLine[]>('events')).find(({ type, state }) => type === 'com.github.status' && state === 'done'),
  );
  const { tasks } = await json<ExplainView>('explain', eventId);
  assert.equal(tasks.flatMap(({ result }) => result?.answer.findings ?? []).length, 1);
  assert.equal(paths.filter((path) => /\/check-(runs|suites)$/.test(path)).length, 1);
  const { concerns } = await json<StatusView>('status');
  const aboutRepository = concerns.filter(({ problem }) => problem.includes('acme/app'));
  assert.deepEqual(
    aboutRepository.map(({ level, about }) => [level, about]),
    [['warning', 'github']],
  );
});

test('e2e / polling / an override is executed on a pull request from before the node, without a model', async (t) => {
  const node = await OrgNode.create(t, 'poller');
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  t.after(() => lab.stop());
  const alice = lab.as('alice');
  const sha = await alice.push({ branch: 'topic', files: { 'a.ts': 'a\n' } });
  const number = await alice.openPull({ head: 'topic' });
  await node.write('token', ACCOUNTS['mesh-bot'].token);
  await node.configure({
    node: { roles: ['aggregator', 'orchestrator', 'general'] },
    github: { baseUrl: lab.url, token: { file: 'token' }, throttle: false },
    ingest: { poll: { repositories: ['acme/app'], interval: '500ms' } },
    effects: { comments: 'on', checks: 'on' },
  });
  await node.start();
  await waitFor('the first poll', () => existsSync(join(node.dir, 'data/poll')));
  await alice.comment(number, `/mindmesh override ${sha.slice(0, 12)} hotfix`);
  const read = async (path: string) => JSON.stringify(await alice.all(`GET /repos/{owner}/{repo}/${path}`));
  await waitFor('the reply', async () => (await read(`issues/${number}/comments`)).includes('Overrode the check'));
  await waitFor('the check', async () =>
    (await read(`commits/${sha}/statuses`)).includes('Overridden by alice: hotfix'),
  );
});
