import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { GitHubClient } from '../../../../../../daemon/adapters/forges/github/client.ts';
import { createOwnLogin } from '../../../../../../daemon/adapters/forges/github/own-login.ts';
import { isSameLogin } from '../../../../../../daemon/adapters/forges/shared/own-account.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { silentLogger } from '../../../../../fakes/runtime-lite.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';

const FORBIDDEN = { status: 403, json: '{"message": "Resource not accessible by integration"}' };
const viewer = (login: string) => ({ json: JSON.stringify({ data: { viewer: { login } } }) });

async function start(t: TestContext, respond: Parameters<typeof scriptedHttp>[1], key = new Secret('one', 'test')) {
  const { url, asked } = await scriptedHttp(t, respond);
  const options = { baseUrl: url, throttle: false, retryBaseMs: 1, token: key };
  const github = new GitHubClient(options, { log: silentLogger, version: '0.0.0' });
  return { asked, self: createOwnLogin({ as: 'token', key }, { github }) };
}

test('github / own login / an installation’s token gets its login from GraphQL, once, as REST spells it', async (t) => {
  for (const login of ['github-actions[bot]', 'github-actions']) {
    const { self, asked } = await start(t, ({ path }) => (path === '/user' ? FORBIDDEN : viewer(login)));
    assert.deepEqual([await self(), await self(), asked.length], ['github-actions[bot]', 'github-actions[bot]', 2]);
  }
});

test('github / own login / an unknown login is an error with a fix, an outage stays one, and neither is cached', async (t) => {
  let graphql: { readonly status?: number; readonly json: string } = FORBIDDEN;
  const { self } = await start(t, ({ path }) => (path === '/user' ? FORBIDDEN : graphql));
  for (graphql of [FORBIDDEN, { json: '{"data": {"viewer": null}}' }, viewer('')])
    await assert.rejects(self(), { code: 'github-forbidden', message: /login is unknown/, fix: /GraphQL API/ });
  graphql = { status: 502, json: '{}' };
  await assert.rejects(self(), { code: 'github-unavailable' });
  graphql = viewer('mesh[bot]');
  assert.equal(await self(), 'mesh[bot]');
});

test('github / own login / a replaced token is looked up again', async (t) => {
  const key = new Secret('one', 'test', async () => 'two');
  const { self } = await start(t, ({ headers }) => ({ json: `{"login": "${headers.authorization?.slice(-3)}"}` }), key);
  assert.equal(await self(), 'one');
  await key.renew(() => undefined);
  assert.equal(await self(), 'two');
});

test('github / own login / an unknown login is nobody’s, and a user is not the App of the same name', () => {
  assert.equal(isSameLogin('Mesh', 'mesh'), true);
  for (const [login, other] of [
    ['mesh', undefined],
    [undefined, 'mesh'],
    [undefined, undefined],
    ['mesh', 'mesh[bot]'],
  ])
    assert.equal(isSameLogin(login, other), false);
});
