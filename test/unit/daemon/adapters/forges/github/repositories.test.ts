import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  listAppRepositories,
  listTokenRepositories,
} from '../../../../../../daemon/adapters/forges/github/repositories.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { MAX_LISTED_REPOSITORIES } from '../../../../../../roles/ports/forge/platform.ts';
import { githubClient } from '../../../../../support/emulated-github.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';
import { drawPrivateKey } from '../../../../../support/seeded-data.ts';

const SIGNAL = new AbortController().signal;
const reply = (value: unknown) => ({ json: JSON.stringify(value) });

test('github / repositories / a token lists those of a person, up to the limit', async (t) => {
  const page = reply(Array(100).fill({ full_name: 'alice/app' }));
  const { url } = await scriptedHttp(t, ({ path }) => (path.startsWith('/user/repos') ? page : { status: 404 }));
  const names = await listTokenRepositories(githubClient(url, { token: new Secret('t', 'test') }), 'alice', SIGNAL);
  assert.deepEqual([names[0]?.name, names.length], ['alice/app', MAX_LISTED_REPOSITORIES]);
});

test('github / repositories / an App lists them with the token of each active installation', async (t) => {
  const owners = ['', 'Acme', 'alice', 'gone'];
  const installations = [1, 2, 3].map((id) => ({
    id,
    account: { login: owners[id] },
    suspended_at: id === 3 ? 'T' : null,
  }));
  const { url } = await scriptedHttp(t, ({ method, path, headers }) => {
    if (method === 'POST')
      return reply({ token: owners[Number(path.split('/')[3])], expires_at: '2999-01-01T00:00:00Z' });
    if (path.startsWith('/app/installations')) return reply(installations);
    return reply({ repositories: [{ full_name: `${headers.authorization?.split(' ')[1]}/app` }] });
  });
  const github = githubClient(url, { app: { id: 1, privateKey: new Secret(drawPrivateKey('app', 'rsa'), 'test') } });
  const list = async (owner?: string) => (await listAppRepositories(github, owner, SIGNAL)).map(({ name }) => name);
  assert.deepEqual(await list('acme'), ['Acme/app']);
  assert.deepEqual(await list(), ['Acme/app', 'alice/app']);
});
