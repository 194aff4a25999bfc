import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadClientConfig } from '../../../../../daemon/node/config/load.ts';
import { withRunnerGitHub } from '../../../../../daemon/node/config/runner-github.ts';

const CLOUD = 'https://api.github.com';
const SERVER = 'https://git.example.com/api/v3';

for (const [title, variable, file, expected] of [
  ['an Enterprise Server replaces github.com', SERVER, 'github: {throttle: false}', SERVER],
  ['so does a subdomain of ghe.com', 'https://api.acme.ghe.com', '', 'https://api.acme.ghe.com'],
  ['the server of a file wins', SERVER, `github: {baseUrl: "${CLOUD}"}`, CLOUD],
  ['the token of a file stays with github.com', SERVER, 'github: {token: {env: OWN_TOKEN}}', CLOUD],
  ['the API of Gitea is ignored', 'https://git.example.com/api/v1', '', CLOUD],
  ['an empty variable is ignored', '', '', CLOUD],
] as const) {
  test(`GITHUB_API_URL / ${title}`, async (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'mindmesh-runner-'));
    t.after(() => rmSync(cwd, { recursive: true }));
    writeFileSync(join(cwd, 'mindmesh.yaml'), file);
    const env = { GITHUB_API_URL: variable, OWN_TOKEN: 'token-of-the-file', HOME: cwd };
    assert.equal(withRunnerGitHub(await loadClientConfig({ env, cwd }), env).github.baseUrl, expected);
  });
}
