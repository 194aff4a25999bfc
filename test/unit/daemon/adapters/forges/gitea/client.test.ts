import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import { GiteaClient, type GiteaOptions } from '../../../../../../daemon/adapters/forges/gitea/client.ts';
import { toComment } from '../../../../../../daemon/adapters/forges/gitea/shapes.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';

async function connect(
  t: TestContext,
  answer: Parameters<typeof scriptedHttp>[1],
  options: Partial<GiteaOptions> = {},
) {
  const { url, asked } = await scriptedHttp(t, answer);
  return { asked, api: new GiteaClient({ url: `${url}/git/`, retryBaseMs: 1, ...options }, { version: '0.0.0' }) };
}

test('gitea client / each status has its code, and a POST is neither repeated nor redirected', async (t) => {
  const headers = { location: '/200', 'retry-after': '7' };
  const { api, asked } = await connect(t, ({ path }) => ({ status: Number(path.slice(-3)), headers }));
  const codes = {
    301: 'refused',
    401: 'unauthorized',
    403: 'forbidden',
    404: 'not-found',
    422: 'refused',
    429: 'rate-limited',
    502: 'unavailable',
  };
  for (const [status, code] of Object.entries(codes))
    await assert.rejects(api.request(`POST /${status}`), { code: `gitea-${code}` });
  assert.equal(asked.splice(0).length, 7);
  await assert.rejects(api.request('GET /502'), { code: 'gitea-unavailable' });
  assert.equal(asked.length, 3);
  await assert.rejects(api.request('GET /429'), /for 7 s/);
});

test('gitea client / a write follows one redirect, and only to a repository of the same API', async (t) => {
  const other = await scriptedHttp(t, () => ({}));
  const locations: Readonly<Record<string, string>> = {
    old: '/git/api/v1/repos/new',
    loop: '/git/api/v1/repos/loop',
    login: '/git/api/v1/repos/../../../user/login',
    away: `${other.url}/git/api/v1/repos/new`,
  };
  const { api, asked } = await connect(t, ({ path }) => {
    const location = locations[path.split('/').at(-1) ?? ''];
    return location === undefined ? { status: 201 } : { status: 301, headers: { location } };
  });
  assert.equal((await api.request('POST /repos/old', { body: 'Hi' })).status, 201);
  assert.deepEqual(
    asked.splice(0).map(({ method, body }) => [method, body]),
    Array(2).fill(['POST', { body: 'Hi' }]),
  );
  for (const name of ['loop', 'login', 'away'])
    await assert.rejects(api.request(`POST /repos/${name}`), { code: 'gitea-refused' });
  assert.deepEqual([asked.length, other.asked.length], [4, 0]);
});

test('gitea client / a redirect that is not followed names the renamed repository, or else gitea.url', async (t) => {
  const other = await scriptedHttp(t, () => ({}));
  const location = `${other.url}/api/v1/repos/acme/store/issues`;
  const { api } = await connect(t, () => ({ status: 301, headers: { location } }));
  await assert.rejects(api.request('POST /repos/acme/shop/issues'), {
    code: 'gitea-refused',
    message: /acme\/shop is now acme\/store$/,
    fix: /^Replace acme\/shop with acme\/store /,
  });
  await assert.rejects(api.request('POST /repos/acme/store/issues'), {
    code: 'gitea-refused',
    fix: /^Set gitea\.url /,
  });
});

test('gitea client / an edit that lost a race is repeated', async (t) => {
  const answers = [{ status: 400, json: '{"message":"the issue is already changed"}' }];
  const { api } = await connect(t, () => answers.shift() ?? { status: 201 });
  assert.equal((await api.request('PATCH /issue')).status, 201);
});

test('gitea client / a name cannot lead to another route', async (t) => {
  const { api, asked } = await connect(t, () => ({}));
  await api.request('GET /contents/{path}', { path: '../a?b', ref: 'x&y' });
  await assert.rejects(api.request('GET /contents/{path}', { path: '..' }), { code: 'gitea-not-found' });
  assert.deepEqual(
    asked.map(({ path }) => path),
    ['/git/api/v1/contents/..%2Fa%3Fb?ref=x%26y'],
  );
});

test('gitea client / silence, a web page and a huge reply are errors', async (t) => {
  const silent = await connect(t, () => new Promise(() => {}), { timeoutMs: 20 });
  await assert.rejects(silent.api.ownLogin(), { code: 'gitea-unavailable' });
  const page = await connect(t, () => ({ headers: { 'content-type': 'text/html' }, json: '<p>Sign in' }));
  await assert.rejects(page.api.ownLogin(), { code: 'gitea-nonsense' });
  const huge = await connect(t, () => ({ json: ' '.repeat(33 * 2 ** 20) }));
  await assert.rejects(huge.api.ownLogin(), /exceeds \d+ bytes/);
});

test('gitea client / a rotated token is used at once, with its own login and its own refusal', async (t) => {
  const next = ['revoked', 'second'];
  const token = new Secret('first', 'test', async () => next.shift() ?? '');
  const { api } = await connect(
    t,
    ({ headers }) => {
      const login = headers.authorization?.replace('token ', '');
      return login === 'revoked'
        ? { status: 401, json: '{"message":"no such token"}' }
        : { json: JSON.stringify({ id: 1, login }) };
    },
    { token },
  );
  assert.equal(await api.ownLogin(), 'first');
  await token.renew(() => {});
  await assert.rejects(api.ownLogin(), { code: 'gitea-unauthorized' });
  assert.equal(token.state.refusal, 'no such token');
  await token.renew(() => {});
  assert.deepEqual([await api.ownLogin(), token.state.refusal], ['second', undefined]);
});

test('gitea client / pages have the size that the server allows, and a cut list says so', async (t) => {
  const { api } = await connect(t, ({ path }) => {
    const page = Number(path.at(-1));
    return { json: JSON.stringify(page ? [1, 2, 3, 4, 5].slice(2 * page - 2, 2 * page) : { max_response_items: 2 }) };
  });
  const pages = { route: 'GET /list', parameters: {}, schema: z.int() };
  assert.deepEqual(await api.fetchAll(pages), { items: [1, 2, 3, 4, 5], cut: false });
  assert.deepEqual(await api.fetchAll({ ...pages, limit: 4 }), { items: [1, 2, 3, 4], cut: true });
});

test('gitea comments / a migrated one is not by whoever migrated it, and times are in UTC', () => {
  const time = '2026-01-01T01:00:00+01:00';
  const comment = { id: 1, body: '/mindmesh ok', html_url: '', created_at: time, updated_at: time };
  const { author, createdAt } = toComment({ ...comment, user: { id: 1, login: 'alice' }, original_author: 'mallory' });
  assert.deepEqual([author, createdAt], ['Ghost', '2026-01-01T00:00:00Z']);
});
