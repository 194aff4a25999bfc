import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findSettingsConcerns } from '../../../../../daemon/node/config/concerns.ts';
import { configOf } from './loading.ts';

test('config / forge hosts / webhooks of Gitea without its token are named', async () => {
  const { settings } = await configOf({
    yaml: 'ingest: { gitea: { secrets: [{ env: HOOK }] } }',
    env: { HOOK: 'secret' },
  });
  assert.deepEqual(
    findSettingsConcerns(settings).map(({ fix }) => fix),
    ['Set gitea.url and gitea.token on this node.'],
  );
});

test('config / forge hosts / a token for Gitea without its URL is named', async () => {
  const listProblems = async (yaml: string) =>
    findSettingsConcerns((await configOf({ yaml, env: { TOKEN: 'a-token' } })).settings).map(({ problem }) => problem);
  assert.deepEqual(await listProblems('gitea: { token: { env: TOKEN } }'), ['gitea.token has no effect without a URL']);
  assert.deepEqual(await listProblems('gitea: { url: "https://git.example", token: { env: TOKEN } }'), []);
});
