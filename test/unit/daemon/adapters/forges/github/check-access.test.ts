import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rememberCheckRefusals } from '../../../../../../daemon/adapters/forges/github/check-access.ts';
import { GitHubForge } from '../../../../../../daemon/adapters/forges/github/forge.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { HOUR_MS } from '../../../../../../protocols/time.ts';
import { manualRuntime } from '../../../../../fakes/manual-runtime.ts';
import { githubClient } from '../../../../../support/emulated-github.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';

const STATUSES = JSON.stringify({ statuses: [{ context: 'build', state: 'success' }] });

test('github / check access / a refusal is remembered and logged once for its repository, and a grant is noticed', async (t) => {
  let isGranted = false;
  const { url, asked } = await scriptedHttp(t, ({ path }) => {
    if (!path.includes('/check-runs')) return { json: STATUSES };
    return isGranted || path.includes('/public/') ? { json: '{"check_runs":[]}' } : { status: 403, json: '{}' };
  });
  const [token, runtime] = [new Secret('t', 'test'), manualRuntime()];
  const forge = new GitHubForge({ github: rememberCheckRefusals(githubClient(url, { token }), token, runtime) });
  const read = async (repository: string, sha: string) => {
    const { items, cut } = await forge.checks({ repository, sha }, t.signal);
    return [items.map(({ name }) => name), cut];
  };
  const countRefused = () => asked.filter(({ path }) => /\/app\/.*\/check-runs/.test(path)).length;

  for (const sha of ['a', 'b', 'c']) assert.deepEqual(await read('acme/app', sha), [['build'], true]);
  assert.deepEqual(await read('acme/public', 'a'), [['build'], false]);
  assert.equal(countRefused(), 1);
  await runtime.advance(HOUR_MS);
  await read('acme/app', 'a');
  assert.deepEqual([countRefused(), runtime.lines.filter(({ level }) => level === 'warn').length], [2, 1]);

  isGranted = true;
  await runtime.advance(HOUR_MS);
  assert.deepEqual([await read('acme/app', 'a'), token.state.checkRefusals?.size], [[['build'], false], 0]);
});
