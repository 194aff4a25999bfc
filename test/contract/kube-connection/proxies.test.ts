import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer as createTcpServer, type Server } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { listen, PKI, startRig } from './rig.ts';

const KUBECTL = { proxyRules: 'kubectl' } as const;

function join(socket: Duplex, port: number): void {
  pipeline(socket, connect(port, '127.0.0.1'), socket, () => socket.destroy());
}

/** Leads every tunnel to one port, whatever its destination. */
async function startProxy(t: TestContext, port: number, server: Server = createServer()) {
  const asked: string[] = [];
  server.on('connect', ({ url, headers }, socket) => {
    asked.push(`${url} ${atob(headers['proxy-authorization']?.slice(6) ?? '')}`.trim());
    if (url.startsWith('denied')) return socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    join(socket, port);
  });
  return { asked, host: `127.0.0.1:${(await listen(t, server)).port}` };
}

test('proxies / proxy-url wins over HTTPS_PROXY, and an error names the setting but no password', async (t) => {
  const rig = await startRig(t);
  const [own, general] = [await startProxy(t, rig.port), await startProxy(t, rig.port, createHttpsServer(PKI.server))];
  const env = { HTTPS_PROXY: `https://${general.host}` };
  const cluster = { server: 'https://api.test', 'proxy-url': `http://ann:a%2Fb@${own.host}` };
  const { headers } = await rig.ask(cluster, {}, KUBECTL, { ...env, NO_PROXY: '*' });
  await rig.ask({ server: 'https://api.test:6443' }, {}, KUBECTL, env);
  assert.deepEqual([own.asked, general.asked], [['api.test:443 ann:a/b'], ['api.test:6443']]);
  assert.equal(headers['proxy-authorization'], undefined);
  await assert.rejects(rig.ask({ ...cluster, server: 'https://denied.test' }), {
    message: /cannot reach denied\.test through the proxy 127\.0\.0\.1:\d+ of proxy-url: .* 403/,
  });
});

test('proxies / a private address takes the proxy as with kubectl, and bypasses it on a node', async (t) => {
  const rig = await startRig(t);
  const find = async (host: string, choice: object, more = {}) => {
    rig.configure({ server: `https://${host}` });
    return (await rig.find(choice, { HTTPS_PROXY: 'proxy.test:3128', ...more }).findProxy?.())?.url.host;
  };
  assert.equal(await find('10.0.0.1', KUBECTL), 'proxy.test:3128');
  assert.equal(await find('10.0.0.1', KUBECTL, { no_proxy: '10.0.0.0/8' }), undefined);
  assert.equal(await find('localhost:6443', KUBECTL), undefined);
  assert.equal(await find('10.0.0.1', {}), undefined);
  assert.equal(await find('203.0.113.7', {}), 'proxy.test:3128');
});

test('proxies / SOCKS gets the name of the server, with the port 443 by default', async (t) => {
  const rig = await startRig(t);
  const asked: string[] = [];
  const socks = createTcpServer(async (socket) => {
    await once(socket, 'data');
    socket.write(Buffer.of(5, 0));
    const [request] = await once(socket, 'data');
    asked.push(`${request.subarray(5, -2)}:${request.readUInt16BE(request.length - 2)}`);
    socket.write(Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
    join(socket, rig.port);
  });
  const proxy = `socks5://127.0.0.1:${(await listen(t, socks)).port}`;
  await rig.ask({ server: 'https://api.test', 'proxy-url': proxy });
  await rig.ask({ server: 'https://api.test:6443' }, {}, KUBECTL, { HTTPS_PROXY: proxy });
  assert.deepEqual(asked, ['api.test:443', 'api.test:6443']);
});

test('proxies / the proxy of an http server gets whole URLs', async (t) => {
  const proxy = await startRig(t, { protocol: 'plain' });
  const { url, headers } = await proxy.ask({ server: 'http://api.test:8001' }, {}, KUBECTL, { HTTP_PROXY: proxy.url });
  assert.deepEqual([url, headers.host], ['http://api.test:8001/api/v1/pods', 'api.test:8001']);
});
