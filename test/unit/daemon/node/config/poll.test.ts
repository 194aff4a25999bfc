import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configOf, faultOf } from './loading.ts';

const env = { GITHUB_TOKEN: 'a-token' };
const toYaml = (poll: string, role = 'aggregator') =>
  `node: { roles: [${role}] }\ngitea: { url: "https://git.example" }\ningest: { poll: { ${poll} } }\n`;

test('config / poll / only an aggregator needs the credentials', async () => {
  const poll = 'repositories: acme/app';
  assert.match((await faultOf({ yaml: toYaml(poll) })).message, /acme\/app, which requires github\.token/);
  const { config } = await configOf({ yaml: toYaml(poll, 'orchestrator') });
  assert.deepEqual(config.ingest.poll, { repositories: ['acme/app'], interval: 30_000 });
});

for (const [poll, problem] of [
  ['repositories: ["acme/*"]', /poll\.repositories\[0\]: .* acme\/app\b/],
  ['repositories: ["https://github.com/acme/app"]', /poll\.repositories\[0\]: .* acme\/app\b/],
  ['repositories: [acme/app.git]', /poll\.repositories\[0\]: .* acme\/app\b/],
  ['repositories: [github.com/acme/app]', /a GitHub repository as OWNER\/NAME/],
  ['repositories: [git.example/acme/app]', /requires gitea\.token/],
  ['repositories: [acme/app, Acme/App]', /twice/],
  ['interval: 10ms', /between 100ms and 1h/],
] as const) {
  test(`config / poll / ${poll} is refused`, async () => {
    assert.match((await faultOf({ yaml: toYaml(poll), env })).message, problem);
  });
}
