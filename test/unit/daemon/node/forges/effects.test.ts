import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GitHub } from '../../../../../daemon/adapters/forges/github/client.ts';
import { createGitHubEffects } from '../../../../../daemon/adapters/forges/github/effects/adapters.ts';
import { CheckRunEffect } from '../../../../../daemon/adapters/forges/github/effects/check-run.ts';
import { CheckStatusEffect } from '../../../../../daemon/adapters/forges/shared/effects/check-status.ts';
import { EFFECT_CLASSES } from '../../../../../roles/ports/effects.ts';
import { configOf, faultOf } from '../config/loading.ts';

const github: GitHub = { request: async () => assert.fail('nothing is asked for') };
const parts = { github, clones: { withClone: () => assert.fail('nothing is cloned') }, self: async () => 'mesh-bot' };
const TOKEN = { GITHUB_TOKEN: 't' };

async function kindsOf(effects: string): Promise<string[]> {
  const { config } = await configOf({ yaml: `node: {roles: [general]}\neffects: ${effects}\n`, env: TOKEN });
  return Object.keys(createGitHubEffects(config, parts)).sort();
}

test('node / effects / each switch allows its own kinds of effects; by default none is allowed', async () => {
  const cases: [effects: string, kinds: string[]][] = [
    ['{}', []],
    ['{comments: on}', ['comment', 'reaction', 'reply']],
    ['{reviews: on}', ['dismissal', 'remark-note', 'resolved-thread', 'review']],
    ['{reviews: verdicts}', ['dismissal', 'remark-note', 'resolved-thread', 'review']],
    ['{labels: on}', ['label']],
    ['{issues: on}', ['issue', 'sub-issue']],
    ['{checks: on}', ['check-run', 'status']],
    ['{pullRequests: on}', ['branch', 'description', 'pull-request', 'ready-for-review']],
    ['{merges: on}', ['merge']],
  ];
  for (const [effects, kinds] of cases) assert.deepEqual(await kindsOf(effects), kinds, effects);
  const all = cases.flatMap(([, kinds]) => kinds);
  const others = Object.keys(EFFECT_CLASSES).filter((kind) => !all.includes(kind));
  assert.deepEqual(others, ['job', 'notice', 'slack-notice'], 'of other outsides than GitHub');
});

test('node / effects / an App writes check runs, a token writes statuses', async () => {
  const { config } = await configOf({ yaml: 'node: {roles: [general]}\neffects: {checks: on}\n', env: TOKEN });
  assert.ok(createGitHubEffects(config, parts)['check-run'] instanceof CheckStatusEffect);
  const app = { id: 1, privateKey: config.github.token ?? assert.fail('no token') };
  const asApp = { ...config, github: { ...config.github, app } };
  assert.ok(createGitHubEffects(asApp, parts)['check-run'] instanceof CheckRunEffect);
});

test('node / effects / an effect that needs missing access to GitHub is a mistake in the configuration', async () => {
  for (const name of ['comments', 'reviews', 'labels', 'issues', 'checks', 'pullRequests', 'merges']) {
    const { message } = await faultOf({ yaml: `node: {roles: [general]}\neffects: {${name}: on}\n` });
    assert.match(
      message,
      new RegExp(
        `effects\\.${name}: is set to "on", but requires github\\.token or github\\.app, or gitea\\.url and gitea\\.token`,
      ),
    );
  }
});
