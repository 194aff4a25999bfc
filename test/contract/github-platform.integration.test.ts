import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCOUNTS, APP } from '../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise, submitManifest } from '../support/init-rig.ts';
import { createPlatform } from '../support/platform.ts';
import { configOf } from '../unit/daemon/node/config/loading.ts';

async function connect(url: string, credential: string, key: string) {
  const { config } = await configOf({ yaml: `github: {baseUrl: "${url}/api/v3", ${credential}}`, env: { KEY: key } });
  return (await createPlatform(config)).github.client ?? assert.fail('there is no client');
}

test('contract / github / a token is tested on an Enterprise Server without rate limits', async (t) => {
  const { github } = await startEnterprise(t);
  github.hasRateLimits = false;
  const probe = async (token: string) => (await connect(github.url, 'token: {env: KEY}', token)).probe();
  await assert.doesNotReject(probe(ACCOUNTS['mesh-bot'].token));
  await assert.rejects(probe('wrong'), { code: 'github-unauthorized' });
});

test('contract / github / init waits until a new App exists, which then lists its repositories', async (t) => {
  const { lab, github, target } = await startEnterprise(t);
  github.newAppLagMs = { api: 2_000, pages: 4_000 };
  const run = createInitFolder(t).start(`${target} --provider none --timeout 1m --no-wait`);
  assert.equal(await (await fetch(await submitManifest(run.printed))).text(), 'Installed');
  assert.equal(await run.ended, 0, run.printed());
  const client = await connect(github.url, `app: {id: ${APP.id}, privateKey: {env: KEY}}`, lab.privateKey);
  const list = async (owner: string) => (await client.listRepositories(owner, t.signal)).map(({ name }) => name);
  assert.deepEqual([await list('acme'), await list('other')], [['acme/app'], []]);
});
