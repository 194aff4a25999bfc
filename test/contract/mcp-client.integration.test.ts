import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { loadMcpSpecs } from '../../agents/runtime/tools/node/mcp-specs.ts';
import { LazyMcpConnection, type McpServerOptions } from '../../daemon/adapters/mcp/client/connection.ts';
import { NO_TOOLS } from '../../daemon/node/config/node-tools.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { composeNodeTools } from '../../daemon/node/node-tools.ts';
import { runDoctorChecks } from '../../operator/doctor.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { serveFlags } from '../support/node-tools/mcp-server.ts';
import { serveRawMcp } from '../support/node-tools/raw-mcp-server.ts';
import { waitFor } from '../support/wait-for.ts';

const SIGNAL = new AbortController().signal;
const TOKEN = 'token-of-flags';
const COMMAND = [process.execPath, join(import.meta.dirname, '../support/node-tools/mcp-server.ts')];

function connect(t: TestContext, options: Partial<McpServerOptions>) {
  const allow = ['list_flags', 'variable', 'pid', 'hang', 'flood', 'picture'];
  const defaults = { name: 'flags', env: {}, secrets: {}, allow, approval: ['set_flag'], timeout: 60_000 };
  const clock = { now: 0, monotonic: () => clock.now };
  const connection = new LazyMcpConnection({ ...defaults, ...options }, '1.0.0', clock);
  t.after(() => connection.close());
  const call = async (tool: string, args = {}) => (await connection.call(tool, args, SIGNAL)).text;
  return { connection, call, clock };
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

const QUERY = { type: 'object', properties: { query: { type: 'string' } }, required: ['query'] };

test('mcp client / an invalid tool affects no other, and is itself repaired', async (t) => {
  const { type: _, ...untyped } = QUERY;
  const server = await serveRawMcp(t, [
    null,
    { name: 'unlisted', inputSchema: 7 },
    { name: 'plain', inputSchema: QUERY, outputSchema: { type: 'object', required: ['absent'] } },
    { name: 'untyped', description: null, inputSchema: untyped, annotations: { readOnlyHint: 'yes' } },
    { name: 'referring', inputSchema: { $ref: '#/$defs/Query', $defs: { Query: QUERY } } },
  ]);
  const { connection, call } = connect(t, { url: server.url, allow: ['plain', 'untyped', 'referring'], approval: [] });
  const specs = await loadMcpSpecs([connection], maskSecrets);
  assert.deepEqual(
    specs.map(({ parameters }) => parameters),
    [QUERY, QUERY, QUERY],
  );
  assert.equal(await call('plain', { content: [{ type: 'text', text: 'Found.' }] }), 'Found.');
});

test('mcp client / structured content is added unless the text repeats it', async (t) => {
  const { call } = connect(t, { url: (await serveRawMcp(t, [])).url });
  const read = (structuredContent: object, ...texts: string[]) =>
    call('pid', { structuredContent, content: texts.map((text) => ({ type: 'text', text })) });
  assert.equal(await read({ port: 80 }, 'Found 1 item.'), 'Found 1 item.\n{"port":80}');
  assert.equal(await read({ port: 80 }), '{"port":80}');
  assert.equal(await read({ result: [] }), '{"result":[]}');
  assert.equal(await read({ a: 1, b: 2 }, '{ "b": 2, "a": 1 }'), '{ "b": 2, "a": 1 }');
  assert.equal(await read({ result: 'up' }, 'up'), 'up');
  assert.equal(await read({ result: [{ a: 1 }, { a: 2 }] }, '{"a":1}', '{"a":2}'), '{"a":1}\n{"a":2}');
});

test('mcp client / a start gets the timeout of its server, and is not awaited again by each turn', async (t) => {
  const server = await serveRawMcp(t, []);
  server.hangs = true;
  const { connection, call, clock } = connect(t, { url: server.url, timeout: 50, minStartMs: 0 });
  const failure = { message: /the connection timed out after 0.05 s/, fix: /raise its `timeout`/ };
  const listing = connection.listTools().catch((error: unknown) => error);
  clock.now += 20_000;
  const first = await listing;
  const cause = Object(first).cause;
  await assert.rejects(call('pid'), failure);
  assert.equal(await call('pid').catch((error: Error) => error.cause), cause);
  clock.now += 60_000;
  assert.equal(await connection.listTools().catch((error: unknown) => error), first);
  assert.notEqual(await call('pid').catch((error: Error) => error.cause), cause);

  const command = ['sh', '-c', 'cat >/dev/null'];
  await assert.rejects(connect(t, { command, timeout: 50, minStartMs: 0 }).call('pid'), {
    message: /the start of the program timed out after 0.05 s/,
  });
});

test('mcp client / a server that refused the first listing is listed as soon as it has recovered', async (t) => {
  const server = await serveRawMcp(t, [{ name: 'pid', inputSchema: QUERY }]);
  const { connection } = connect(t, { url: server.url });
  server.fails = true;
  await assert.rejects(connection.listTools(), { code: 'tool-failed' });
  server.fails = false;
  assert.equal((await connection.listTools()).length, 1);
});

test('mcp client / the tools stay the same while their server is down, and follow it afterwards', async (t) => {
  const tools = [{ name: 'pid', inputSchema: QUERY }];
  const server = await serveRawMcp(t, tools);
  const { connection, clock } = connect(t, { url: server.url });
  const before = await connection.listTools();
  server.fails = true;
  clock.now += 60_000;
  assert.equal(await connection.listTools(), before);
  await assert.rejects(connection.fetchTools(), { code: 'tool-failed' });
  assert.equal(await connection.listTools(), before);
  server.fails = false;
  tools.push({ name: 'hang', inputSchema: QUERY });
  clock.now += 60_000;
  await waitFor('the new tool', async () => (await connection.listTools()).length === 2);
});

test('mcp client / doctor shows what the model gets, and a server that is still starting', async (t) => {
  const inputSchema = { ...QUERY, properties: { ...QUERY.properties, tags: { type: 'array' } } };
  const server = await serveRawMcp(t, [{ name: 'search', inputSchema }]);
  const wiki = {
    name: 'wiki',
    url: server.url,
    env: {},
    secrets: {},
    allow: ['search'],
    approval: [],
    timeout: 90_000,
  };
  const runtime = manualRuntime();
  const config = { kubernetes: NO_TOOLS.kubernetes, prometheus: { headers: {} }, mcp: [wiki] };
  const { checks, stop } = composeNodeTools(config, '1.0.0', { runtime, redact: maskSecrets });
  t.after(stop);
  const [ready] = await runDoctorChecks(checks, runtime);
  assert.equal(ready?.about, 'the model gets mcp__wiki__search(query, tags?) [added items to an array]');
  server.hangs = true;
  const checked = runDoctorChecks(checks, runtime);
  await runtime.advance(18_000);
  assert.match((await checked)[0]?.about ?? '', /is still starting, or has not listed its tools/);
});
