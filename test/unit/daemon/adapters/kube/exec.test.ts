import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type WebSocket, WebSocketServer } from 'ws';
import { MAX_SILENCE_MS, openExec } from '../../../../../daemon/adapters/kube/exec.ts';

async function listen(t: TestContext) {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { server, url: new URL(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`) };
}

test('kube / exec / a connection stays while pings are answered, and ends when they are not', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const { server, url } = await listen(t);
  const connected = once(new WebSocketServer({ server, autoPong: false }), 'connection');
  const process = await openExec(url, {}, 'exec', new AbortController().signal);
  const [socket] = (await connected) as [WebSocket];
  for (let round = 0; round < 3; round++) {
    t.mock.timers.tick(MAX_SILENCE_MS);
    socket.pong();
    // The reply shows that the pong has arrived.
    socket.ping();
    await once(socket, 'pong');
  }
  t.mock.timers.tick(2 * MAX_SILENCE_MS);
  assert.equal((await process.ended).exitCode, undefined);
});

test('kube / exec / the signal ends a handshake that gets no response', async (t) => {
  const { server, url } = await listen(t);
  const cancel = new AbortController();
  const opening = openExec(url, {}, 'exec', cancel.signal);
  await once(server, 'request');
  cancel.abort();
  await assert.rejects(opening, { code: 'cluster-unavailable', message: /closed before/ });
});
