import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { type Authenticate, createTokenResolver } from '../../daemon/web/http/auth/auth.ts';
import { createTailnetAuth } from '../../daemon/web/http/auth/tailnet-auth.ts';
import { readCertificate } from '../../daemon/web/http/certificate.ts';
import { DashboardPort, type DashboardPortOptions } from '../../daemon/web/http/dashboard-port.ts';
import { operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import { signInRoutes } from '../../daemon/web/http/routes/sign-in.ts';
import { loadSelfSignedCertificate } from '../../daemon/web/http/self-signed.ts';
import { operatorApi } from '../fakes/http-apis.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { BEARER, serveRoutes, TOKEN } from '../support/http-servers.ts';
import { openSignIns } from '../support/sign-ins.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';

const COOKIE = 'mindmesh-test';
const JSON_TYPE = { 'content-type': 'application/json' };

async function folder(t: TestContext): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-sign-in-'));
  t.after(() => rm(dir, { recursive: true }));
  return dir;
}

async function served(t: TestContext, authenticate?: Authenticate) {
  const runtime = manualRuntime();
  const dir = await folder(t);
  const { tokens, signIns } = await openSignIns(dir, runtime);
  const resolveToken = createTokenResolver({ token: new Secret(TOKEN, 'test'), tokens });
  const signIn = {
    cookie: COOKIE,
    signIns,
    tokens,
    resolveToken,
    page: () => 'http://127.0.0.1:3000',
  };
  const routes = [operatorRoutes(operatorApi(), 'unmasked'), signInRoutes(signIn)];
  const { url, server, lines } = await serveRoutes(t, { routes, tokens, cookie: COOKIE, authenticate });
  const call = async (
    method: string,
    path: string,
    { headers = {}, body }: { headers?: object; body?: object } = {},
  ) => {
    const response = await fetch(`${url}${path}`, {
      method,
      headers: { ...(body && JSON_TYPE), ...headers },
      ...(body && { body: JSON.stringify(body) }),
    });
    const [cookie = ''] = response.headers.getSetCookie();
    return { status: response.status, cookie, answer: Object(await response.json().catch(() => ({}))) };
  };
  const link = async (headers = BEARER) => {
    const { answer } = await call('POST', '/v1/session/link', { headers, body: {} });
    return String(answer.url).split('code=')[1];
  };
  return { url, server, lines, call, link, tokens, runtime, dir };
}

test('http / sign in / a link gives a browser a token of its own, once and for a short time', async (t) => {
  const { call, link, tokens, runtime } = await served(t);
  const code = await link();
  const { cookie, answer } = await call('POST', '/v1/session', { body: { code } });
  assert.match(cookie, /^mindmesh-test=[\w-]{43}; Path=\/; HttpOnly; SameSite=Strict; Max-Age=604800$/);
  assert.deepEqual(answer, { name: 'operator', role: 'admin', isSignedIn: true });
  assert.deepEqual((await call('POST', '/v1/session', { body: { code } })).status, 401);
  const [kept] = tokens.list();
  assert.match(String(kept?.name), /^browser-operator-/);
  const headers = { cookie: cookie.split(';')[0] };
  assert.equal((await call('GET', '/v1/session', { headers })).answer.name, 'operator');
  assert.equal((await call('DELETE', '/v1/session', { headers })).status, 204);
  assert.equal((await call('GET', '/v1/session', { headers })).status, 401, 'signing out ends the token');
  const late = await link();
  await runtime.advance(5 * 60_000);
  assert.equal((await call('POST', '/v1/session', { body: { code: late } })).status, 401);
});

test('http / sign in / signing in or out ends the earlier sign-in, also one with the first token', async (t) => {
  const { call, link } = await served(t);
  const signIn = async (body: object, headers = {}) => ({
    cookie: (await call('POST', '/v1/session', { body, headers })).cookie.split(';')[0],
  });
  const status = async (headers: object) => (await call('GET', '/v1/session', { headers })).status;
  const first = await signIn({ code: await link() });
  await signIn({ code: 'mistyped' }, first);
  assert.equal(await status(first), 200);
  const second = await signIn({ token: TOKEN }, first);
  assert.deepEqual([await status(first), await status(second)], [401, 200]);
  await call('DELETE', '/v1/session', { headers: second });
  assert.deepEqual([await status(second), await status(BEARER)], [401, 200]);
});

test('http / sign in / the first token works while no sign-in can be stored', async (t) => {
  const { call, link, dir } = await served(t);
  const earlier = (await call('POST', '/v1/session', { body: { code: await link() } })).cookie.split(';')[0];
  await rm(dir, { recursive: true });
  await writeFile(dir, '');
  const { cookie } = await call('POST', '/v1/session', { body: { token: TOKEN }, headers: { cookie: earlier } });
  assert.equal((await call('GET', '/v1/session', { headers: { cookie: cookie.split(';')[0] } })).status, 200);
  assert.equal((await call('GET', '/v1/session', { headers: { cookie: earlier } })).status, 401);
});

test('http / sign in / a page of another site acts in nobody’s name', async (t) => {
  const { call, url } = await served(t);
  const { cookie } = await call('POST', '/v1/session', { body: { token: TOKEN } });
  const replay = (more: object) =>
    call('POST', '/v1/replay', { headers: { cookie: cookie.split(';')[0], ...more }, body: { id: 'x', dryRun: true } });
  assert.equal((await replay({ origin: url })).status, 200);
  assert.equal((await replay({ origin: 'http://evil.example' })).status, 401);
  assert.equal((await replay({ origin: url.replace(/\d+$/, '1') })).status, 401, 'another port of this machine');
  assert.equal((await replay({ origin: 'null' })).status, 401);
  const marked = { origin: 'http://mesh.example', 'x-mindmesh-page': '1' };
  assert.equal((await replay(marked)).status, 200, 'its own page, behind a proxy that rewrites Host');
  assert.equal((await replay({ ...marked, 'sec-fetch-site': 'same-site' })).status, 401);
  assert.equal((await replay({ origin: 'http://evil.example', 'x-forwarded-host': 'evil.example' })).status, 401);
  const scoped = await call('POST', '/v1/session?prefix=/a;Domain=example', { body: { token: TOKEN } });
  assert.deepEqual([scoped.status, scoped.cookie], [400, '']);
  const strange = await call('POST', '/v1/session', {
    headers: { origin: 'http://evil.example' },
    body: { token: TOKEN },
  });
  assert.deepEqual([strange.status, strange.cookie], [401, '']);
});

test('http / sign in / `mindmesh ui` prints a link to the address by which it reached the node', async (t) => {
  const { url } = await served(t);
  const terminal = fakeTerminal({ env: { MINDMESH_TOKEN: TOKEN } });
  assert.equal(await runCli(['ui', '--role', 'viewer', '--api-url', url], terminal), 0);
  assert.match(terminal.out(), new RegExp(`^${url}/ui/#code=[\\w-]{43}\n$`));
});

test('http / sign in / nobody makes a link with more rights than his own', async (t) => {
  const { call, tokens } = await served(t);
  const { token } = await tokens.create({ name: 'ada', role: 'viewer' });
  const headers = { authorization: `Bearer ${token}` };
  assert.equal((await call('POST', '/v1/session/link', { headers, body: { role: 'admin' } })).status, 403);
  assert.equal((await call('POST', '/v1/session/link', { headers, body: {} })).status, 200);
});

test('http / sign in / a tailnet login creates no link, which would outlast its role (T8)', async (t) => {
  const whoIs = async () => ({ login: 'ada', calls: 'node-1' });
  const tailnet = { byToken: () => undefined, isOnTailnet: () => true, whoIs };
  const { call } = await served(t, createTailnetAuth({ ada: 'admin' }, tailnet));
  assert.equal((await call('GET', '/v1/session')).answer.name, 'ada');
  const { status, answer } = await call('POST', '/v1/session/link', { body: {} });
  assert.equal(status, 403);
  assert.match(JSON.stringify(answer), /the tailnet login ada.*Open the dashboard without a link/);
});

async function portBefore(t: TestContext, options: DashboardPortOptions) {
  const { server, runtime } = await served(t);
  const port = new DashboardPort(options, { upstream: server, runtime });
  await port.start();
  t.after(() => port.stop());
  return { port, runtime };
}

test('http / dashboard port / if another program has it, the node starts and says where the page is', async (t) => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  t.after(() => other.close());
  const taken = (other.address() as AddressInfo).port;
  const { port, runtime } = await portBefore(t, { address: { host: '127.0.0.1', port: taken } });
  assert.equal(port.url, undefined);
  const [warning] = runtime.lines.filter(({ level }) => level === 'warn');
  assert.match(JSON.stringify(warning?.facts), /already in use.*Open the dashboard at http:\/\/127/);
});

/** Returns the certificate that a server shows, and its status. */
function shownAt(url: string | undefined): Promise<{ readonly status?: number; readonly cert: string }> {
  return new Promise((resolve, reject) => {
    const sent = request(`${url}/health`, { rejectUnauthorized: false, agent: false }, (response) => {
      const cert = Object(response.socket).getPeerX509Certificate().toString();
      response
        .resume()
        .once('end', () => resolve({ ...(response.statusCode && { status: response.statusCode }), cert }));
    });
    sent.once('error', reject).end();
  });
}

test('http / dashboard port / it speaks HTTPS, with a certificate that it keeps or that somebody replaces', async (t) => {
  const dir = await folder(t);
  const address = { host: '127.0.0.1', port: 0 };
  const own = () => loadSelfSignedCertificate(join(dir, 'own.pem'));
  const first = await portBefore(t, { address, certificate: own });
  const { status, cert } = await shownAt(first.port.url);
  assert.equal(status, 200);
  assert.ok((await readFile(join(dir, 'own.pem'), 'utf8')).includes(cert.trim()));
  assert.deepEqual(await own(), await own(), 'it is made once');

  const files = [join(dir, 'cert.pem'), join(dir, 'key.pem')] as const;
  const renew = async (name: string) => {
    const [text = '', key = ''] = (await loadSelfSignedCertificate(join(dir, name))).cert.split(
      /(?=-----BEGIN PRIVATE)/,
    );
    await writeFile(files[0], text);
    await writeFile(files[1], key, { mode: 0o600 });
  };
  await renew('first.pem');
  const { port, runtime } = await portBefore(t, { address, certificate: () => readCertificate(...files) });
  const before = await shownAt(port.url);
  await renew('second.pem');
  await runtime.advance(60_000);
  await waitFor('the new certificate', async () => (await shownAt(port.url)).cert !== before.cert);
});

for (const [what, passedMs, wallByMs] of [
  ['the clock is set back', 300_000, -3_600_000],
  ['the machine was suspended', 0, 300_000],
] as const) {
  test(`http / sign-in / a link ends after five minutes, also if ${what}`, async (t) => {
    const runtime = manualRuntime();
    const { signIns } = await openSignIns(await folder(t), runtime);
    const { code } = signIns.createCode({ name: 'ops', role: 'admin' });
    await runtime.advance(passedMs);
    const { wall } = runtime;
    t.mock.method(runtime, 'wall', () => wall() + wallByMs);
    assert.equal(await signIns.redeem('link', code), undefined);
  });
}
