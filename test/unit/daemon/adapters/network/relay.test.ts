import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { ProxyRelay } from '../../../../../daemon/adapters/network/relay.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { silentLogger } from '../../../../fakes/runtime-lite.ts';
import { startCompanyNetwork } from '../../../../support/company-network.ts';
import { scriptedHttp } from '../../../../support/scripted-http.ts';

const TOKEN = 'token-of-the-run';

async function relayed(t: TestContext, user = 'alice') {
  const network = await startCompanyNetwork();
  const { url } = await scriptedHttp(t, () => ({ json: '"from outside"' }));
  network.reachable.set('git.company.test:443', Number(new URL(url).port));
  const proxy = new URL((await network.startProxy({ hasPassword: true })).replace('alice', user));
  const warnings: unknown[] = [];
  const relay = new ProxyRelay({
    admit: async (token) => {
      if (token !== TOKEN) throw new MeshError('run-token-refused', { problem: 'it is not the token of a run' });
    },
    resolveProxy: async ({ hostname }) => (hostname === 'office.company.test' ? undefined : proxy),
    log: { ...silentLogger, warn: (fields) => void warnings.push(fields) },
  });
  const server = createServer().on('connect', relay.connect);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    relay.stop();
    server.close();
    network.stop();
  });
  const connect = async (path: string, token?: string): Promise<{ status: string; socket: Socket }> => {
    const headers = token === undefined ? {} : { 'proxy-authorization': `Basic ${btoa(`run:${token}`)}` };
    const { port } = server.address() as AddressInfo;
    const sent = request({ host: '127.0.0.1', port, method: 'CONNECT', path, headers }).end();
    const [answer, socket] = await once(sent, 'connect');
    return { status: `${answer.statusCode} ${answer.statusMessage}`, socket: socket.resume() };
  };
  return { relay, connect, warnings, asked: network.asked };
}

test('network / relay / the token of a run opens a tunnel through the proxy, until the node stops', async (t) => {
  const { relay, connect } = await relayed(t);
  const { socket } = await connect('git.company.test:443', TOKEN);
  socket.write('GET / HTTP/1.1\r\nhost: git.company.test\r\nconnection: close\r\n\r\n');
  assert.match(await text(socket), /from outside/);
  const idle = await connect('git.company.test:443', TOKEN);
  assert.match(idle.status, /^200/);
  relay.stop();
  await once(idle.socket, 'close');
});

test('network / relay / without that token, and for the local network, the proxy is not asked', async (t) => {
  const { connect, asked } = await relayed(t);
  assert.match((await connect('git.company.test:443')).status, /^407/);
  assert.match((await connect('git.company.test:443', 'another')).status, /^407/);
  assert.match((await connect('git.company.test', TOKEN)).status, /^400/);
  assert.match((await connect('office.company.test:443', TOKEN)).status, /^403 Add office\.company\.test to NO_PROXY/);
  assert.deepEqual(asked, []);
});

test('network / relay / a password that the proxy refuses is logged with its variable', async (t) => {
  const { connect, warnings } = await relayed(t, 'bob');
  assert.match((await connect('git.company.test:443', TOKEN)).status, /^502/);
  assert.match(JSON.stringify(warnings), /valid USER:PASSWORD@ in HTTPS_PROXY/);
  assert.doesNotMatch(JSON.stringify(warnings), /word-of-the-proxy/);
});
