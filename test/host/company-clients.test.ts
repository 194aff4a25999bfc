import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, beforeEach, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { type CompanyNetwork, LOCAL_NAME, startCompanyNetwork } from '../support/company-network.ts';
import { type GitServer, makeBareRepository, startGitServer } from '../support/git-server.ts';
import type { ClientName } from './company-clients-child.ts';
import { needRoot, needTool } from './need.ts';
import { makeGoProxy, makeWheel } from './package-sources.ts';

const CHILD = join(import.meta.dirname, 'company-clients-child.ts');
const OF_NODE = ['github', 'models', 'embeddings', 'discord', 'slack', 'headscale'] as const;
/** An answer that each of these clients accepts. */
const ANSWER = JSON.stringify({ ok: true, data: [{ id: 'model', index: 0, embedding: [1] }], nodes: [] });

type Call = readonly [ClientName, string];

describe('the clients of a node in the network of a company', { timeout: 900_000 }, () => {
  let network: CompanyNetwork;
  let git: GitServer;
  let api: string;
  let proxy: string;
  /** Every client of the node, and git, with servers that only a proxy reaches. */
  let outside: readonly Call[];
  /** The same with servers of the local network. */
  let inside: readonly Call[];
  const files = createServer(({ url = '' }, response) => {
    const file = join(network.dir, 'files', url);
    if (/hal[fv]/.test(url) && existsSync(file)) response.end(readFileSync(file));
    else response.writeHead(200, { 'content-type': 'application/json' }).end(ANSWER);
  });
  const callsOf = (apiUrl: string, gitUrl: string): readonly Call[] => [
    ...OF_NODE.map((name) => [name, apiUrl] as const),
    ['git', gitUrl],
  ];

  before(async () => {
    needRoot('a machine without a name server');
    network = await startCompanyNetwork();
    makeBareRepository(network.dir, 'acme/app', { 'README.md': '# App\n' });
    git = await startGitServer(network.dir);
    await once(files.listen(0, '127.0.0.1'), 'listening');
    api = `http://127.0.0.1:${(files.address() as AddressInfo).port}`;
    proxy = await network.startProxy({ hasPassword: true });
    outside = callsOf(await network.publish('api', api), await network.publish('git', git.url));
    const local = async (url: string) => `https://${LOCAL_NAME}:${await network.secure(url)}`;
    inside = callsOf(await local(api), await local(git.url));
  });
  beforeEach(() => void network.asked.splice(0));
  after(async () => {
    files.close().closeAllConnections();
    network.stop();
    await git.close();
  });

  async function call(calls: readonly Call[], env: Record<string, string>, machine = {}): Promise<string[]> {
    const { command, args } = network.machine({ command: process.execPath, args: [CHILD] }, machine);
    const options = { cwd: network.dir, env: { PATH: process.env.PATH, ...env } };
    return JSON.parse((await promisify(execFile)(command, [...args, JSON.stringify(calls)], options)).stdout);
  }

  async function assertAll(expected: RegExp, ...given: Parameters<typeof call>): Promise<void> {
    const results = await call(...given);
    const wrong = given[0].flatMap(([name], i) => (expected.test(results[i] ?? '') ? [] : [`${name}: ${results[i]}`]));
    assert.deepEqual(wrong, []);
    assert.doesNotMatch(results.join(), /word-of-the-proxy/);
  }

  it('host / company / HTTPS_PROXY with a password and NODE_EXTRA_CA_CERTS hold for every client', async () => {
    const calls = [...outside, ['https', 'https://api.company.test'] as const];
    await assertAll(/^ok$/, calls, { HTTPS_PROXY: proxy, NODE_EXTRA_CA_CERTS: network.caFile });
  });

  it('host / company / so do https_proxy, with TLS to the proxy itself, and SSL_CERT_FILE', async () => {
    const env = { https_proxy: await network.startProxy({ isSecure: true }), SSL_CERT_FILE: network.caFile };
    await assertAll(/^ok$/, outside, env);
  });

  it('host / company / plain HTTP goes to HTTP_PROXY, which may lack its scheme, and HTTPS does not', async () => {
    network.reachable.set('api.company.test:80', Number(new URL(api).port));
    network.reachable.set('git.company.test:80', Number(new URL(git.url).port));
    const env = { HTTP_PROXY: proxy.replace('http://', '') };
    await assertAll(/^ok$/, callsOf('http://api.company.test', 'http://git.company.test'), env);
    await assertAll(/behind a proxy, check HTTPS_PROXY/, outside, env);
  });

  it('host / company / an authority in the store of the system is enough, also beside a variable for another', async () => {
    const other = join(network.dir, 'other.pem');
    await assertAll(/^ok$/, inside, {}, { hasCaInStore: true });
    await assertAll(/^ok$/, inside, { SSL_CERT_FILE: other }, { hasCaInStore: true });
  });

  it('host / company / loopback and names of the local network do not go to the proxy', async () => {
    const calls = [...inside, ...callsOf(api, git.url)];
    await assertAll(/^ok$/, calls, { HTTPS_PROXY: proxy, HTTP_PROXY: proxy, SSL_CERT_FILE: network.caFile });
    assert.deepEqual(network.asked, []);
  });

  it('host / company / with NODE_USE_ENV_PROXY only NO_PROXY decides', async () => {
    const env = { HTTPS_PROXY: proxy, SSL_CERT_FILE: network.caFile, NODE_USE_ENV_PROXY: '1' };
    await assertAll(/^ok$/, inside, { ...env, NO_PROXY: 'example.test, .company.test' });
    assert.deepEqual(network.asked, []);
    await assertAll(/403.*add office\.company\.test to NO_PROXY/, inside, env);
  });

  it('host / company / an unknown authority, a wrong password and a dead proxy each name their variable', async () => {
    await assertAll(/set NODE_EXTRA_CA_CERTS/, inside, {});
    await assertAll(/set NODE_EXTRA_CA_CERTS/, outside, { HTTPS_PROXY: proxy });
    await assertAll(/valid USER:PASSWORD@ in HTTPS_PROXY/, outside, { HTTPS_PROXY: proxy.replace('alice', 'bob') });
    const dead = createServer().on('connection', (socket) => socket.destroy());
    await once(dead.listen(0, '127.0.0.1'), 'listening');
    const env = { HTTPS_PROXY: proxy.replace(/\d+$/, String((dead.address() as AddressInfo).port)) };
    await assertAll(/the proxy 127\.0\.0\.1:\d+.* HTTPS_PROXY/, outside, env).finally(() => dead.close());
    await assertAll(/the proxy 127\.0\.0\.1:\d+.* HTTPS_PROXY/, outside, env);
  });

  it('host / company / npm, pip and go install through the proxy, and never learn its password', async () => {
    needTool('python3');
    needTool('go');
    makeWheel(join(network.dir, 'files'));
    makeGoProxy(join(network.dir, 'files'));
    const calls = (['npm', 'pip', 'go', 'chatty'] as const).map((name) => [name, 'https://api.company.test'] as const);
    const results = await call(calls, { HTTPS_PROXY: proxy, NODE_EXTRA_CA_CERTS: network.caFile });
    assert.deepEqual(results, ['ok', 'ok', 'ok', 'cannot use http://127.0.0.1:3128']);
  });
});
