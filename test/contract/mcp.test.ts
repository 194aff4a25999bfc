import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { composeMcp } from '../../daemon/node/api/mcp.ts';
import { mcpRoutes } from '../../daemon/web/http/routes/mcp.ts';
import { operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import { EVENT_ID } from '../fakes/facts.ts';
import { operatorApi } from '../fakes/http-apis.ts';
import { BEARER, serveRoutes } from '../support/http-servers.ts';

const DAEMON = resolve(import.meta.dirname, '../../daemon/main.ts');

async function connected(t: TestContext, transport: Parameters<Client['connect']>[0]): Promise<Client> {
  const client = new Client({ name: 'pm-agent', version: '1.0.0' });
  await client.connect(transport);
  t.after(() => client.close());
  return client;
}

/** Asks what an agent of a project manager asks. */
async function useTools(client: Client, local: readonly string[] = []): Promise<void> {
  const { tools } = await client.listTools();
  const names = tools.map(({ name }) => name).sort();
  assert.deepEqual(
    names,
    ['approvals', 'ask', 'events', 'explain', 'peers', 'routes', 'runs', 'schedule', ...local].sort(),
  );
  const call = async (name: string, given: Record<string, unknown> = {}) => {
    const { content, isError = false } = await client.callTool({ name, arguments: given });
    const [part] = content as { text?: string }[];
    return { text: part?.text ?? '', isError };
  };
  assert.match((await call('peers')).text, /"name":"boss"/);
  assert.match((await call('routes')).text, /^\[\{"name":"unrouted"/);
  assert.match((await call('events', { limit: 1 })).text, new RegExp(EVENT_ID));
  assert.match((await call('explain', { id: EVENT_ID })).text, /"tasks":/);
  assert.deepEqual(
    await call('explain', { id: 'nothing' }).then(({ isError, text }) => [isError, /no event nothing/.test(text)]),
    [true, true],
  );
  const task = await call('schedule', { org: 'acme', task: 'Say hello', repository: 'acme/app' });
  assert.match(task.text, /"agent":"developer-general"/);
  const answers = await call('ask', { question: 'Why is checkout slow?', seconds: 0 });
  assert.match(answers.text, /"asked":\["triage-general in prod-us"\].*"answers":\[\{/);
}

test('mcp / http / an agent with a token uses the tools', async (t) => {
  const { url } = await serveRoutes(t, { routes: [mcpRoutes(composeMcp(operatorApi(), '1.2.3'))] });
  const requestInit = { headers: BEARER };
  await useTools(await connected(t, new StreamableHTTPClientTransport(new URL(`${url}/mcp`), { requestInit })));
  const refused = new Client({ name: 'stranger', version: '1.0.0' });
  await assert.rejects(refused.connect(new StreamableHTTPClientTransport(new URL(`${url}/mcp`))), /401|nauthorized/);
});

test('mcp / http / there is no stream and no session, and pages of other sites are refused', async (t) => {
  const { url } = await serveRoutes(t, { routes: [mcpRoutes(composeMcp(operatorApi(), '1.2.3'))] });
  for (const method of ['GET', 'DELETE']) {
    const answer = await fetch(`${url}/mcp`, { method, headers: { ...BEARER, accept: 'text/event-stream' } });
    assert.deepEqual([answer.status, answer.headers.get('allow')], [405, 'POST']);
  }
  const from = (origin: string) =>
    new StreamableHTTPClientTransport(new URL(`${url}/mcp`), { requestInit: { headers: { ...BEARER, origin } } });
  await assert.rejects(connected(t, from('https://other.example')), /a cross-origin web page/);
  await useTools(await connected(t, from('vscode-file://vscode-app')));
});

test('mcp / http / a viewer neither schedules a task nor asks a general', async (t) => {
  const tokens = { find: () => ({ name: 'pm', role: 'viewer' as const }) };
  const { url } = await serveRoutes(t, { tokens, routes: [mcpRoutes(composeMcp(operatorApi(), '1.2.3'))] });
  const requestInit = { headers: { authorization: 'Bearer another' } };
  const client = await connected(t, new StreamableHTTPClientTransport(new URL(`${url}/mcp`), { requestInit }));
  const { content, isError } = await client.callTool({ name: 'schedule', arguments: { org: 'acme', task: 'x' } });
  assert.equal(isError, true);
  assert.match(JSON.stringify(content), /operator/);
  const asked = await client.callTool({ name: 'ask', arguments: { question: 'Why?' } });
  assert.match(JSON.stringify(asked), /requires the role operator.*"isError":true/);
});

test('mcp / stdio / the command line brings the same tools, and review, to the program that starts it', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-mcp-'));
  t.after(() => rm(dir, { recursive: true }));
  const socket = join(dir, 's');
  await serveRoutes(t, { address: { path: socket }, routes: [operatorRoutes(operatorApi(), 'unmasked')] });
  const args = [DAEMON, 'mcp', '--socket', socket];
  await useTools(await connected(t, new StdioClientTransport({ command: process.execPath, args, stderr: 'inherit' })), [
    'review',
  ]);
});
