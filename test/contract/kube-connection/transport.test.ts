import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ServerHttp2Session } from 'node:http2';
import { createServer } from 'node:net';
import { json, text } from 'node:stream/consumers';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { WebSocketServer } from 'ws';
import { MAX_THROTTLED_RETRIES } from '../../../daemon/adapters/kube/client.ts';
import { findThrottle } from '../../../daemon/adapters/kube/cluster-errors.ts';
import { listen, PKI, PODS, read, type ServerOptions, startRig } from './rig.ts';

const WATCH = { ...PODS, query: { watch: 'true' } };
const holdWatches: ServerOptions['respond'] = ({ url }, response, echo) =>
  url?.includes('watch') ? response.write('first\n') : echo();

for (const protocol of ['h2', 'http/1.1', 'plain'] as const) {
  test(`connection / ${protocol} / requests reuse a connection, and a read survives its loss`, async (t) => {
    const rig = await startRig(t, { protocol });
    rig.configure();
    const client = rig.connect();
    assert.equal((await read(client)).version, protocol === 'h2' ? '2.0' : '1.1');
    const opened = rig.sockets.length;
    await read(client);
    assert.equal(rig.sockets.length, opened);
    rig.disconnect();
    await read(client);
  });

  test(`connection / ${protocol} / a body arrives, and a redirect is not followed`, async (t) => {
    const rig = await startRig(t, {
      protocol,
      respond: async (request, response) =>
        request.method === 'GET'
          ? response.writeHead(307, { location: '/elsewhere' }).end()
          : response.end(JSON.stringify(await json(request))),
    });
    await assert.rejects(rig.ask(), /status 307/);
    assert.deepEqual(await rig.connect().create(PODS, { name: 'zoë' }), { name: 'zoë' });
  });

  test(`connection / ${protocol} / the size limit counts a response after its decompression`, async (t) => {
    const body = JSON.stringify('a'.repeat(100_000));
    const rig = await startRig(t, {
      protocol,
      respond: ({ headers }, response) =>
        headers['accept-encoding'] === 'gzip'
          ? response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(body))
          : response.end(JSON.stringify(headers.accept)),
    });
    assert.equal(JSON.stringify(await rig.ask()), body);
    await assert.rejects(rig.connect().read({ ...PODS, maxBytes: 5_000 }), { code: 'cluster-response-too-large' });
    rig.configure({ 'disable-compression': true });
    assert.equal(await rig.connect().read({ ...PODS, accept: 'a/b' }), 'a/b');
  });

  test(`connection / ${protocol} / a watch that is cut or cancelled fails, and one that is left is closed`, async (t) => {
    const rig = await startRig(t, { protocol, respond: holdWatches });
    rig.configure();
    const [client, cancel] = [rig.connect(), new AbortController()];
    for (const end of [rig.disconnect, () => cancel.abort()]) {
      const lines = client.lines({ ...WATCH, signal: cancel.signal });
      assert.equal((await lines.next()).value, 'first');
      end();
      await assert.rejects(lines.next(), { code: 'cluster-unavailable' });
    }
    const closed = once(rig.server, 'request').then(([, response]) => once(response, 'close'));
    for await (const _ of client.lines(WATCH)) break;
    await closed;
  });
}

test('connection / watches share a connection, and never hold back another request', async (t) => {
  const rig = await startRig(t, { respond: holdWatches, settings: { maxConcurrentStreams: 3 } });
  rig.configure();
  const client = rig.connect();
  await Promise.all([1, 2, 3].map(() => client.lines(WATCH).next()));
  assert.equal(rig.sockets.length, 1);
  await read(client);
  assert.equal(rig.sockets.length, 2);
});

test('connection / a write is sent again if the server had left the connection before it', async (t) => {
  const rig = await startRig(t);
  rig.configure();
  const client = rig.connect();
  const [[session]] = await Promise.all([once(rig.server, 'session'), read(client)]);
  (session as ServerHttp2Session).goaway();
  await client.create(PODS, {});
});

test('connection / a read is repeated after a 429, unless its caller does that', async (t) => {
  let requests = 0;
  const rig = await startRig(t, {
    respond: (_, response) => response.writeHead(429, { 'retry-after': requests++ === 0 ? '1' : '0' }).end(),
  });
  rig.configure();
  const client = rig.connect();
  const error = await client.read({ ...PODS, isRetried: false }).catch((cause: unknown) => cause);
  assert.deepEqual([findThrottle(error), requests], [{ waitMs: 1_000 }, 1]);
  await assert.rejects(read(client), { code: 'cluster-unavailable' });
  assert.equal(requests, 2 + MAX_THROTTLED_RETRIES);
});

test('connection / cancelling a request ends a handshake that gets no response', async (t) => {
  const [rig, silent, cancel] = [await startRig(t), createServer(), new AbortController()];
  rig.configure({ server: `https://127.0.0.1:${(await listen(t, silent)).port}` });
  const reading = rig.connect().read({ ...PODS, signal: cancel.signal });
  const [socket] = await once(silent, 'connection');
  const closed = new Promise((resolve) => socket.resume().once('close', resolve));
  cancel.abort();
  await Promise.all([assert.rejects(reading, { code: 'cluster-unavailable' }), closed]);
});

test('connection / exec has the credentials and the identity of other requests', async (t) => {
  const rig = await startRig(t, { protocol: 'http/1.1' });
  new WebSocketServer({ server: rig.server as never }).on('connection', (socket, { headers }) => {
    socket.send(Buffer.from(`\x01${headers.authorization} ${headers['impersonate-user']}`));
    socket.close();
  });
  rig.configure({ 'certificate-authority-data': btoa(PKI.middle.cert) }, { token: 'abc', as: 'bob' });
  const { stdout } = await rig.connect().exec({ name: 'a', container: 'a', argv: ['id'], signal: t.signal });
  assert.equal(await text(stdout), 'Bearer abc bob');
});
