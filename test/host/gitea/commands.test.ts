import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { OrgNode } from '../../e2e/org-node.ts';
import { startGitea } from '../../support/gitea/server.ts';
import { waitFor } from '../../support/wait-for.ts';

const WAIT_MS = 90_000;
const API = '/repos/alice/app';
const GENERALS = {
  explain: 'when: { command: explain }',
  sort: 'when: { command: sort }\noutput: label\nlabels: [seen]',
  plan: 'when: pr_labeled\noutput: issue',
};

test('gitea / commands / a polled command is answered from the head, and its label starts no proposal', async (t) => {
  const node = await OrgNode.create(t, 'poller');
  const gitea = await startGitea();
  t.after(() => gitea.stop());
  const model = new LLMock({ port: 0 });
  model.on({ hasToolResult: true }, ({ messages }) => {
    const summary = JSON.stringify(messages.at(-1)).includes('onlyOnTheBranch') ? 'Read the head.' : 'Not found.';
    return { content: JSON.stringify({ summary, findings: [], recommendations: [], confidence: 1, labels: ['seen'] }) };
  });
  model.on({ hasToolResult: false }, { toolCalls: [{ name: 'read_file', arguments: '{"path":"a.js"}' }] });
  await model.start();
  t.after(() => model.stop());

  const [alice, mesh] = [await gitea.addAccount('alice'), await gitea.addAccount('mesh')];
  await alice.request('POST /user/repos', { name: 'app', auto_init: true });
  await alice.request(`PUT ${API}/collaborators/mesh`, { permission: 'write' });
  await alice.request(`POST ${API}/contents/a.js`, { new_branch: 'topic', content: btoa('onlyOnTheBranch();\n') });
  await alice.request(`POST ${API}/pulls`, { title: 'Add a.js', head: 'topic', base: 'main' });
  await mkdir(join(node.dir, 'generals'));
  for (const [name, settings] of Object.entries(GENERALS))
    await node.write(`generals/${name}.md`, `---\n${settings}\n---\nRead a.js.\n`);
  await node.write('token', mesh.token);
  await node.configure({
    node: { roles: ['aggregator', 'orchestrator', 'general'], generalsDir: 'generals' },
    gitea: { url: gitea.url, token: { file: 'token' } },
    model: { provider: 'openai', baseUrl: `${model.url}/v1`, name: 'test' },
    ingest: { poll: { repositories: ['127.0.0.1/alice/app'], interval: '500ms' } },
    routing: { defaults: false },
    routes: [{ match: {}, generals: [] }],
    effects: { comments: 'on', labels: 'on' },
  });
  await node.start();
  await waitFor('the first poll', () => existsSync(join(node.dir, 'data/poll')), WAIT_MS);
  const awaitText = (path: string, text: string) =>
    waitFor(text, async () => JSON.stringify(await alice.request(`GET ${API}/${path}`)).includes(text), WAIT_MS);

  await alice.request(`POST ${API}/issues/1/comments`, { body: '/mindmesh explain\n/mindmesh sort' });
  await awaitText('issues/1/comments', 'Read the head.');
  await awaitText('issues/1/comments', '`/mindmesh sort` has set labels.');
  const comments = [{ path: 'a.js', new_position: 1, body: '/mindmesh explain' }];
  await alice.request(`POST ${API}/pulls/1/reviews`, { event: 'COMMENT', comments });
  await awaitText('pulls/1/reviews', 'In reply to');
  await alice.request(`POST ${API}/pulls/1/reviews`, { event: 'COMMENT', body: '/mindmesh help' });
  await awaitText('issues/1/comments', '/mindmesh override');
  const events: EventLine[] = JSON.parse(await node.text('events', '-o', 'json'));
  const label = events.find(({ kind }) => kind === 'pr_labeled') ?? assert.fail('no label');
  assert.match(await node.text('explain', label.eventId), /plan was not started, because the event comes from/);
});
