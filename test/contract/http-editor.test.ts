import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { type EditorApi, editorRoutes } from '../../daemon/web/http/routes/editor.ts';
import { MeshError } from '../../protocols/errors.ts';
import { call, exchange } from '../support/http.ts';
import { serveRoutes } from '../support/http-servers.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';

/** A daemon with one run, whose editor is a server that takes an upgrade as well, like one with WebSockets. */
async function daemonWithEditor(t: TestContext) {
  const editor = createServer((request, response) => response.end(`page ${request.url}`));
  editor.on('upgrade', (_request, socket, head) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n');
    socket.write(head);
    socket.pipe(socket);
  });
  editor.listen(0, '127.0.0.1');
  await once(editor, 'listening');
  t.after(() => editor.close());
  const { port } = editor.address() as AddressInfo;
  const state = { hasEnded: false };
  const api: EditorApi = {
    openEditor: async ({ run, attempt = 2 }) => {
      if (state.hasEnded || attempt !== 2) {
        throw new MeshError('editor-missing', {
          job: `${run}-2`,
          problem: 'its run has ended',
          fix: 'See its branch.',
        });
      }
      return { attempt, password: 'sesame', stream: connect({ port, host: '127.0.0.1', allowHalfOpen: true }) };
    },
  };
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-editor-'));
  t.after(() => rm(dir, { recursive: true }));
  const path = join(dir, 'mindmesh.sock');
  const { server } = await serveRoutes(t, { address: { path }, routes: [editorRoutes(api)] });
  return { path, state, server };
}

async function opened(t: TestContext, socket: string, ...options: string[]) {
  const terminal = fakeTerminal();
  t.after(() => terminal.interrupt());
  const ended = runCli(['runs', 'editor', '3f2a', '--socket', socket, '-o', 'json', ...options], terminal);
  await waitFor('its address', () => terminal.out() !== '' || terminal.err() !== '');
  return { terminal, ended, ...JSON.parse(terminal.out()) } as {
    readonly terminal: typeof terminal;
    readonly ended: Promise<number>;
    readonly url: string;
    readonly password: string;
  };
}

const UPGRADE = 'GET /socket HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n';

test('http / editor / the command serves pages and sockets of the editor on this machine until ctrl-C', async (t) => {
  const { path } = await daemonWithEditor(t);
  const port = await pickPort();
  const { terminal, ended, url, password } = await opened(t, path, '--port', String(port));
  assert.deepEqual([url, password], [`http://127.0.0.1:${port}/`, 'sesame']);
  assert.equal((await call(`${url}a`)).text, 'page /a');

  const socket = connect(port, '127.0.0.1');
  socket.write(`${UPGRADE}hello`);
  let said = '';
  socket.on('data', (part) => {
    said += part;
  });
  await waitFor('the echo', () => said.endsWith('\r\n\r\nhello'));
  const closed = once(socket, 'close');
  terminal.interrupt();
  assert.equal(await ended, 0);
  await closed;
  await assert.rejects(call(url), { code: 'ECONNREFUSED' });
});

test('http / editor / the command ends with the run, and says so', async (t) => {
  const { path, state } = await daemonWithEditor(t);
  const { terminal, ended, url } = await opened(t, path);
  state.hasEnded = true;
  assert.equal(await exchange(url, 'GET / HTTP/1.1\r\nhost: x\r\n\r\n'), '');
  assert.equal(await ended, 3);
  assert.match(terminal.err(), /its run has ended.*See its branch/);
  const late = fakeTerminal();
  assert.equal(await runCli(['runs', 'editor', '3f2a', '--socket', path], late), 3);
  assert.match(late.err(), /^error: 3f2a-2 has no editor: its run has ended\nfix: See its branch\.$/m);
});

test('http / editor / a daemon that stops does not wait for an open editor', async (t) => {
  const { path, server } = await daemonWithEditor(t);
  const { terminal, ended, url } = await opened(t, path);
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  socket.write(UPGRADE);
  await once(socket, 'data');
  const closed = once(socket, 'close');
  await server.stop();
  await closed;
  terminal.interrupt();
  assert.equal(await ended, 0);
});

test('http / editor / what is no question for an editor is refused', async (t) => {
  const { path } = await daemonWithEditor(t);
  const upgrade = { connection: 'upgrade', upgrade: 'websocket' };
  const plain = await call(`${path}:/v1/runs/editor?run=3f2a`, { headers: upgrade });
  assert.equal(plain.status, 200, 'another protocol is not taken up');
  const headers = { ...upgrade, upgrade: 'mindmesh-editor' };
  assert.equal((await call(`${path}:/v1/runs/editor`, { headers })).status, 400);
  assert.equal((await call(`${path}:/v1/runs/editor?run=3f2a&attempt=1`, { headers })).status, 404);
});
