import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { createNodeServer, HTTP_LIMITS } from '../../../../../daemon/web/http/node-server.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

/** Sends a request from a client that reads nothing yet, and returns its response on the server. */
async function receiveRequest(t: TestContext) {
  const received = Promise.withResolvers<ServerResponse>();
  const server = createNodeServer({
    limits: { ...HTTP_LIMITS, sendMs: 50 },
    log: manualRuntime().log,
    handle: (_, response) => received.resolve(response),
    isStopping: () => false,
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
  t.after(() => {
    client.destroy();
    server.close();
  });
  client.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n');
  return { client, response: await received.promise };
}

test('http / server / a client that stops reading its response is disconnected', { timeout: 10_000 }, async (t) => {
  const { response } = await receiveRequest(t);
  const socket = response.socket ?? assert.fail('no socket');
  response.end(Buffer.alloc(32 * 1024 * 1024));
  await once(socket, 'close');
  assert.ok(socket.destroyed);
});

test('http / server / a handler may take longer than that', { timeout: 10_000 }, async (t) => {
  const { client, response } = await receiveRequest(t);
  await once(response, 'timeout');
  response.end('late');
  assert.match(String(await once(client, 'data')), /late$/);
});
