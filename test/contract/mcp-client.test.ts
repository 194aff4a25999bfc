import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Secret } from '../../daemon/config/secret.ts';
import { LazyMcpConnection, type McpServerOptions } from '../../daemon/mcp/client/connection.ts';
import { serveFlags } from '../support/node-tools/mcp-server.ts';

const SIGNAL = new AbortController().signal;
const TOKEN = 'token-of-flags';
const COMMAND = [process.execPath, join(import.meta.dirname, '../support/node-tools/mcp-server.ts')];

function connect(t: TestContext, options: Partial<McpServerOptions>) {
  const allow = ['list_flags', 'variable', 'pid', 'hang', 'flood', 'picture'];
  const defaults = { name: 'flags', env: {}, secrets: {}, allow, approval: ['set_flag'], timeout: 60_000 };
  const connection = new LazyMcpConnection({ ...defaults, ...options }, '1.0.0');
  t.after(() => connection.close());
  const call = async (tool: string, args = {}) => (await connection.call(tool, args, SIGNAL)).text;
  return { connection, call };
}

for (const hasSessions of [false, true]) {
  test(`mcp client / http ${hasSessions ? 'with' : 'without'} sessions / calls listed tools, also after a restart`, async (t) => {
    const set: string[] = [];
    const server = await serveFlags({ token: TOKEN, hasSessions, onSet: async (name) => void set.push(name) });
    t.after(server.stop);
    const { connection, call } = connect(t, { url: server.url, token: new Secret(TOKEN, 'test') });
    server.closeNextSocket();
    const tools = await connection.listTools();
    assert.ok(!tools.some(({ name }) => name === 'delete_all'));
    assert.deepEqual(
      tools.filter(({ writes }) => writes).map(({ name }) => name),
      ['set_flag'],
    );
    server.forgetSessions();
    assert.equal(await call('list_flags'), 'new-checkout: on');
    server.forgetSessions();
    assert.equal(await call('set_flag', { name: 'a' }), 'a is off');
    assert.deepEqual(set, ['a']);
    assert.equal(await call('picture'), '[image omitted]');
    assert.equal((await connection.call('variable', {}, SIGNAL)).isError, true);
  });
}

test('mcp client / http / a wrong token, a flood, silence and a server that is gone are failures of one call', async (t) => {
  const server = await serveFlags({ token: TOKEN });
  t.after(server.stop);
  const options = { url: server.url, token: new Secret(TOKEN, 'test') };
  const failure = (message: RegExp) => ({ code: 'tool-failed', message });
  await assert.rejects(connect(t, { url: server.url }).call('list_flags'), failure(/401|nauthorized/));
  await assert.rejects(connect(t, { ...options, timeout: 50 }).call('hang'), failure(/timed out/));
  const { call } = connect(t, options);
  await assert.rejects(call('flood'), failure(/8 MB/));
  assert.equal(await call('list_flags'), 'new-checkout: on');
  server.stop();
  await assert.rejects(call('list_flags'), failure(/ECONNREFUSED/));
});

test('mcp client / http / a call under approval is not repeated when its connection breaks', async (t) => {
  let calls = 0;
  const onSet = async () => {
    calls += 1;
    server.breakConnections();
  };
  const server = await serveFlags({ token: TOKEN, onSet });
  t.after(server.stop);
  const { call } = connect(t, { url: server.url, token: new Secret(TOKEN, 'test') });
  await assert.rejects(call('set_flag', { name: 'a' }), { code: 'tool-failed' });
  assert.equal(calls, 1);
});

test('mcp client / stdio / a program gets only its own secrets, is started again, and ends with the node', async (t) => {
  process.env.SECRET_OF_THE_NODE = 'kept';
  const secrets = { WIKI_TOKEN: new Secret('given', 'test') };
  const { connection, call } = connect(t, { command: COMMAND, secrets });
  assert.equal(await call('variable', { name: 'WIKI_TOKEN' }), 'given');
  assert.equal(await call('variable', { name: 'SECRET_OF_THE_NODE' }), 'unset');
  const first = Number(await call('pid'));
  process.kill(first, 'SIGKILL');
  const second = Number(await call('pid'));
  assert.notEqual(second, first);
  await connection.close();
  assert.throws(() => process.kill(second, 0), { code: 'ESRCH' });
});

test('mcp client / stdio / a program that does not start says why', async (t) => {
  const command = ['sh', '-c', 'echo "WIKI_URL is not set" >&2; exit 1'];
  await assert.rejects(connect(t, { command }).call('pid'), { code: 'tool-failed', message: /WIKI_URL is not set/ });
  await assert.rejects(connect(t, { command: ['/no/such/program'] }).call('pid'), { message: /ENOENT/ });
});
