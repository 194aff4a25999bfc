import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findSettingsConcerns } from '../../../../../daemon/node/config/concerns.ts';
import { configOf } from './loading.ts';

const DISABLED = '{ name: pr-merged, match: { kind: pr_merged }, generals: [] }';

async function listProblems(from: string, routes: string): Promise<string> {
  const yaml = `effects: { pullRequests: on }\ngithub: { token: { env: TOKEN } }\nruns: [{ repository: acme/*, from: [${from}], githubUser: bot }]\nroutes: [${routes}]`;
  return findSettingsConcerns((await configOf({ yaml, env: { TOKEN: 'a-token' } })).settings)
    .map(({ problem }) => problem)
    .join();
}

test('config / runs / docs runs that no merge can reach are named', async () => {
  assert.match(await listProblems('issues, merges', DISABLED), /has no effect: the route pr-merged/);
  assert.equal(await listProblems('issues', DISABLED), '');
  assert.equal(await listProblems('merges', ''), '');
  assert.equal(
    await listProblems('merges', `${DISABLED}, { match: { kind: pr_merged }, generals: [documentation] }`),
    '',
  );
});
