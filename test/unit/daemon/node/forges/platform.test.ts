import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPlatform } from '../../../../support/platform.ts';
import { configOf } from '../config/loading.ts';

const yaml = 'github: {baseUrl: "http://127.0.0.1:9/api/v3"}\n';

test('node / platform / without a token and an App it has addresses, but no client', async () => {
  const { github, client } = await createPlatform((await configOf({ yaml })).config);
  assert.equal(github.addresses.siteUrl, 'http://127.0.0.1:9');
  assert.equal(client, undefined);
});

test('node / platform / a configured token serves the node’s own git, is masked, and is never issued to a job', async () => {
  const { config } = await configOf({ yaml, env: { GITHUB_TOKEN: 'a-token' } });
  const learned: string[] = [];
  const { client } = await createPlatform(config, (secret) => {
    learned.push(secret);
    return secret;
  });
  assert.ok(client);
  assert.equal(await client.git.issueToken('acme/app', 'write'), undefined);
  assert.deepEqual(await client.git.credentials('acme/app', 'read'), {
    username: 'x-access-token',
    password: 'a-token',
  });
  assert.deepEqual(learned, ['a-token']);
});

test('node / platform / a token is used only for the repositories of its forge', async () => {
  const gitea = 'gitea: {url: "http://127.0.0.1:9/forge", token: {env: TOKEN}}\n';
  const { config } = await configOf({ yaml: yaml + gitea, env: { TOKEN: 'of-gitea' } });
  const { client, addresses } = await createPlatform(config);
  assert.ok(client);
  assert.equal(addresses.repositoryUrl('127.0.0.1/acme/app'), 'http://127.0.0.1:9/forge/acme/app');
  assert.equal((await client.git.credentials('127.0.0.1/acme/app', 'read')).password, 'of-gitea');
  for (const repository of ['acme/app', 'other.example/acme/app'])
    await assert.rejects(client.git.credentials(repository, 'read'), { code: 'forge-unconfigured' });
});
