import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { ANSWER } from '../fakes/scripted-model.ts';
import { notification } from '../support/alerts.ts';
import { serveFlags } from '../support/node-tools/mcp-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { AGENTS, NODE, testInstall } from './mesh.ts';

const NAME = 'flags-general';
const TOKEN = 'the-token-of-the-flags';
const DEADLINE_MS = 90_000;
const PROGRAM = join(import.meta.dirname, '../support/node-tools/mcp-server.ts');

function writeGeneral(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-flags-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const manifest = { name: NAME, title: 'Flags', specialisations: ['flags'], looksAt: ['Flags'] };
  mkdirSync(join(dir, NAME));
  writeFileSync(join(dir, NAME, 'manifest.json'), JSON.stringify({ ...manifest, tools: ['mcp', 'prometheus_rules'] }));
  return dir;
}

test('e2e / node tools / an alert reads MCP servers, and an approved call is made once across kill -9', async (t) => {
  const model = new LLMock({ port: 0 });
  const toolCalls = [
    { name: 'mcp__local__variable', arguments: '{"name":"KEY"}' },
    { name: 'mcp__flags__list_flags', arguments: '{}' },
    { name: 'prometheus_rules', arguments: '{}' },
    { name: 'mcp__flags__set_flag', arguments: '{"name":"new-checkout"}' },
  ];
  model.on({ hasToolResult: false }, { toolCalls });
  model.on({ hasToolResult: true }, { content: JSON.stringify(ANSWER) });
  await model.start();
  t.after(() => model.stop());
  const set: string[] = [];
  const flags = await serveFlags({ token: TOKEN, onSet: (name) => new Promise(() => set.push(name)) });
  t.after(flags.stop);
  const mcp = [
    { name: 'flags', url: flags.url, token: { env: 'FLAGS' }, allow: ['list_flags'], approval: ['set_flag'] },
    { name: 'local', command: [process.execPath, PROGRAM], secrets: { KEY: { env: 'FLAGS' } }, allow: ['variable'] },
  ];
  const { mesh, end } = await testInstall({
    env: { FLAGS: TOKEN, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
    overrides: {
      node: { generalsDir: writeGeneral(t) },
      generals: [{ name: NAME, specialisations: ['flags'] }],
      routes: [{ match: { kind: 'needs_attention' }, generals: [NAME] }],
      routing: { defaults: false },
      // It is no Prometheus, and refuses.
      tools: { mcp, prometheus: { url: flags.url } },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const checks = (await mesh.client(AGENTS).doctor()).filter(({ name }) => name.startsWith('tools'));
  assert.deepEqual(
    checks.slice(0, 2).map(({ state, about }) => [state, about]),
    [
      ['error', 'Prometheus: HTTP 401, not a Prometheus API response: who?'],
      ['ok', 'the model gets mcp__flags__list_flags(); mcp__flags__set_flag(name)'],
    ],
  );

  const posted = await fetch(`${mesh.url(NODE)}/webhook/alertmanager`, {
    method: 'POST',
    headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
    body: JSON.stringify(notification([{}])),
  });
  assert.equal(posted.status, 202);
  const client = mesh.client(NODE);
  const { subject, what } = await waitFor('a question', async () => (await client.approvals())[0], DEADLINE_MS);
  assert.equal(what, 'set_flag of the MCP server flags in test: {"name":"new-checkout"}');
  assert.equal(set.length, 0);
  await client.approve({ subject, verdict: 'approved', by: 'ada' });
  await waitFor('the call', async () => set.length > 0, DEADLINE_MS);

  const child = mesh.child(AGENTS) ?? assert.fail();
  child.signal('SIGKILL');
  await child.exited;
  mesh.start(AGENTS);
  const isDone = async () => (await client.events({ limit: 10 })).some(({ state }) => state === 'done');
  await waitFor('the answer', isDone, DEADLINE_MS);
  assert.deepEqual(set, ['new-checkout']);
  const told = JSON.stringify(model.getRequests().at(-1)?.body);
  assert.match(told, /<<<MCP.*new-checkout: on.*Failed: .*HTTP 401.*It is unknown whether the call took effect/);
  assert.doesNotMatch(told, new RegExp(`${TOKEN}|delete_all|unset`));
});
