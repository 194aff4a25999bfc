import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { type TestContext, test } from 'node:test';
import { runCli } from '../../../../../../daemon/commands/cli/cli.ts';
import { OperatorClient } from '../../../../../../daemon/commands/cli/client/client.ts';
import { resolveApiUrl } from '../../../../../../daemon/commands/cli/client/socket.ts';
import { createHttpTransport } from '../../../../../../daemon/commands/cli/client/transport.ts';
import { operatorRoutes } from '../../../../../../daemon/web/http/routes/operator.ts';
import type { EventLine } from '../../../../../../protocols/api/operator.ts';
import { hasCode } from '../../../../../../protocols/errors.ts';
import { operatorApi } from '../../../../../fakes/http-apis.ts';
import { serveRoutes, TOKEN } from '../../../../../support/http-servers.ts';
import { waitFor } from '../../../../../support/wait-for.ts';
import { errorPattern } from '../../../../error-pattern.ts';
import { fakeTerminal } from '../fake-terminal.ts';
import { EVENTS } from '../fixture-views.ts';

const DOCS = 'task docs --repository-url https://github.com/acme/app --source-branch main --github-user ada';

async function call(line: string, url: string, token = TOKEN) {
  const terminal = fakeTerminal({ cwd: tmpdir(), env: { ORCHESTRATOR_API_URL: url, MINDMESH_TOKEN: token } });
  const exit = await runCli(line.split(' '), terminal);
  return { exit, out: terminal.out(), err: terminal.err() };
}

/** Something else that speaks HTTP. */
async function startStranger(t: TestContext, status: number): Promise<string> {
  const server = createServer((_request, response) => response.writeHead(status).end('<html>'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('cli / ways / with its address and token an orchestrator elsewhere is asked, and has runs made', async (t) => {
  const { url } = await serveRoutes(t, { routes: [operatorRoutes(operatorApi(), 'unmasked')] });
  assert.match((await call('status', `${url}/`)).out, /^me is /);
  const { exit, out, err } = await call(DOCS, url);
  assert.deepEqual([exit, err], [0, '']);
  assert.match(out, /will write to/);
});

test('cli / ways / events come over HTTP as they happen', async (t) => {
  const operator = operatorApi();
  const { url } = await serveRoutes(t, { routes: [operatorRoutes(operator, 'unmasked')] });
  const ended = new AbortController();
  const seen: EventLine[] = [];
  const following = (async () => {
    const client = new OperatorClient(createHttpTransport(new URL(url), TOKEN));
    for await (const line of client.tail({}, ended.signal)) seen.push(line);
  })();
  await waitFor('a reader', () => operator.followers() === 1);
  for (const line of EVENTS) operator.tell(line);
  await waitFor('the events', () => seen.length === EVENTS.length);
  ended.abort();
  await following;
});

test('cli / ways / what goes wrong is told with what to do about it', async (t) => {
  const { url, server } = await serveRoutes(t, { routes: [operatorRoutes(operatorApi(), 'unmasked')] });
  const cases = [
    { line: 'status', url, token: '', exit: 4, says: / requires a token\nfix: Set MINDMESH_TOKEN / },
    { line: 'status', url, token: 'wrong', exit: 4, says: / requires another token\n/ },
    {
      line: 'status',
      url: url.replace('http:', 'https:'),
      exit: 5,
      says: errorPattern('api-unreachable', { url: /https:/ }),
    },
    { line: 'status', url: await startStranger(t, 200), exit: 1, says: errorPattern('api-unknown') },
    {
      line: 'status',
      url: await startStranger(t, 404),
      exit: 1,
      says: errorPattern('api-unknown', { problem: /\b404\b/ }),
    },
    { line: 'status', url: 'mindos:8090', exit: 2, says: /^error: .*http:\/\// },
    { line: 'runs editor a', url, exit: 1, says: errorPattern('socket-only', { what: /editor/ }) },
    { line: 'explain nothing', url, exit: 3, says: errorPattern('not-found', { what: 'event', id: 'nothing' }) },
  ];
  for (const { line, url: asked, token, exit, says } of cases) {
    const told = await call(line, asked, token);
    assert.match(told.err, says);
    assert.equal(told.exit, exit, told.err);
  }
  const client = new OperatorClient(createHttpTransport(new URL(url), TOKEN));
  await assert.rejects(client.backup(false, t.signal), (error) => hasCode(error, 'socket-only'));
  await server.stop();
  const { exit, err } = await call('status', url);
  assert.equal(exit, 5);
  assert.match(err, errorPattern('api-unreachable', { url: /http:/ }));
});

test('cli / ways / a flag that names a daemon beats the address of the environment', () => {
  const env = { ORCHESTRATOR_API_URL: 'http://there:8090' };
  const cases = [
    { args: {}, env: {}, url: undefined },
    { args: {}, env: { ORCHESTRATOR_API_URL: '' }, url: undefined },
    { args: {}, env, url: 'http://there:8090/' },
    { args: { 'api-url': 'https://other/mesh' }, env, url: 'https://other/mesh' },
    { args: { socket: 'a.sock' }, env, url: undefined },
    { args: { node: 'builders' }, env, url: undefined },
    { args: { config: 'other.yaml' }, env, url: undefined },
  ];
  for (const { args, env: given, url } of cases)
    assert.equal(resolveApiUrl(args, given)?.href, url, JSON.stringify(args));
});

test('cli / transport / a token with a line break is a usage error', () => {
  assert.throws(() => createHttpTransport(new URL('http://127.0.0.1:1'), 'token  a\nrole  admin'), { code: 'usage' });
});
