import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findSettingsConcerns } from '../../../../../daemon/node/config/concerns.ts';
import { configOf } from './loading.ts';

const GITEA = 'gitea: { url: "https://git.example:3000", token: { env: TOKEN } }';

async function listConcerns(entries: readonly string[], forge: string): Promise<string> {
  const yaml = `${forge}\nalerts: { repositories: ${JSON.stringify(entries)} }`;
  const { settings } = await configOf({ yaml, env: { TOKEN: 'a-token' } });
  return findSettingsConcerns(settings)
    .map(({ problem, fix }) => `${problem}. ${fix}`)
    .join('\n');
}

test('config / alerts.repositories / an entry for a forge without a credential is named', async () => {
  assert.equal(await listConcerns(['git.example/acme/*', 'https://git.example:3000/acme/shop', '*'], GITEA), '');
  assert.match(await listConcerns(['acme/shop'], GITEA), /for GitHub\. .* change it to git\.example\/acme\/shop\./);
  const github = 'github: { token: { env: TOKEN } }';
  assert.equal(await listConcerns(['acme/shop', 'https://enterprise.example/acme/web', '*'], github), '');
  assert.match(await listConcerns(['git.example/acme/shop'], github), /for git\.example\. Set gitea\.url/);
});

test('config / alerts.repositories / the list on a node without generals is named', async () => {
  const orchestrator = `${GITEA}\nnode: { roles: [orchestrator] }`;
  assert.match(await listConcerns(['git.example/acme/*'], orchestrator), /^alerts.repositories has no .* no generals/);
  assert.equal(await listConcerns([], orchestrator), '');
});

test('config / alerts.repositories / a host with a port is rejected with the right form', async () => {
  await assert.rejects(listConcerns(['git.example:3000/acme/shop'], GITEA), /port: write git\.example\/acme\/shop/);
});
