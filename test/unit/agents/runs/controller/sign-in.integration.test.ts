import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { loadTemplates } from '../../../../../daemon/adapters/templates/templates.ts';
import { scriptedHttp } from '../../../../support/scripted-http.ts';

const templates = loadTemplates();
const run = promisify(execFile);

/** What git says to a command once it was signed in for an address. Nothing of it needs a network. */
async function signedIn(
  address: string,
  command: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-sign-in-'));
  try {
    mkdirSync(join(dir, 'github-pat-octocat'));
    writeFileSync(join(dir, 'github-pat-octocat/token'), 'mounted');
    for (const file of ['sign-in.sh', 'git-token.mjs']) {
      writeFileSync(join(dir, file), templates.render(`run/${file}`, {}));
    }
    const places = {
      HOME: dir,
      GIT_SECRETS_DIR: dir,
      CONFIG_DIR: dir,
      GITHUB_USER: 'octocat',
      COMMIT_EMAIL: 'octocat@example.org',
      ADDRESS: address,
    };
    const text = `fail() { echo "$*"; exit 1; }; source "$HOME/sign-in.sh"; sign_in "$ADDRESS"; ${command}`;
    const env = { PATH: process.env.PATH, GIT_ASKPASS: 'false', ...places, ...variables };
    const { stdout } = await run('bash', ['-euo', 'pipefail', '-c', text], { env }).catch((error) => error);
    return stdout;
  } finally {
    rmSync(dir, { recursive: true });
  }
}

const passwordFor = (address: string) => `git credential fill <<<"url=${address}" | grep ^password=`;
const API = 'https://github.com/acme/api.git';
/** Nobody answers there. */
const GONE = { ANTHROPIC_BASE_URL: 'http://127.0.0.1:9', ANTHROPIC_AUTH_TOKEN: 'of-the-run' };
const FIRST = { ...GONE, GIT_TOKEN: 'of-the-first-hour', REPO_URL: API };

suite('runs / sign in', async () => {
  /** A daemon that has a token for some repositories. */
  const gatewayWith = async (t: TestContext, tokens: Readonly<Record<string, string>>) => {
    const http = await scriptedHttp(t, ({ path }) => {
      const token = tokens[new URL(path, 'http://gateway').searchParams.get('repository') ?? ''];
      return token === undefined ? { status: 403, json: '{"error":{"message":"It is not named."}}' } : { json: token };
    });
    return { asked: http.asked, env: { ...GONE, ANTHROPIC_BASE_URL: http.url } };
  };

  test('each repository is opened with its own token', async (t) => {
    const platform = 'https://github.com/acme/platform';
    const { asked, env } = await gatewayWith(t, { [API]: 'one', [platform]: 'two' });
    const both = `${passwordFor(API)}; ${passwordFor(platform)}`;
    assert.equal(await signedIn(API, both, env), 'password=one\npassword=two\n');
    assert.equal(asked[0]?.headers.authorization, 'Bearer of-the-run');
  });

  test('a push of workflows asks for GitHub’s permission for them', async (t) => {
    const { asked, env } = await gatewayWith(t, { [API]: 'one' });
    assert.equal(await signedIn(API, passwordFor(API), { ...env, PUSHES_WORKFLOWS: 'yes' }), 'password=one\n');
    assert.match(asked[0]?.path ?? '', /&workflows=true$/);
  });

  test('the mounted token opens repositories that the daemon has no token for', async (t) => {
    assert.equal(await signedIn(API, passwordFor(API), GONE), 'password=mounted\n');
    const { env } = await gatewayWith(t, {});
    assert.equal(await signedIn(API, passwordFor(API), env), 'password=mounted\n');
  });

  test('without either token, git reports the reason', async (t) => {
    const { env } = await gatewayWith(t, {});
    const said = await signedIn(API, `git credential fill 2>&1 <<<"url=${API}"`, {
      ...env,
      GITHUB_USER: 'ada',
      TOKEN_STEPS: 'store one',
    });
    assert.match(said, /^It is not named\. Or use a token: store one$/m);
  });

  test('without an answer of the daemon, the first token opens its own repository alone', async () => {
    assert.equal(await signedIn(API, passwordFor(API), FIRST), 'password=of-the-first-hour\n');
    const other = 'https://github.com/acme/platform';
    assert.equal(await signedIn(API, passwordFor(other), FIRST), 'password=mounted\n');
  });

  test('no other server gets the token', async () => {
    assert.equal(await signedIn(API, passwordFor('https://elsewhere.example/acme/api.git'), FIRST), '');
  });

  for (const address of ['git@github.com:acme/api.git', 'ssh://git@github.com:22/acme/api.git']) {
    test(`${address} is opened with a token if there is no key`, async () => {
      const command = `git ls-remote --get-url "$ADDRESS"; ${passwordFor(API)}`;
      const said = await signedIn(address, command, { ...FIRST, REPO_URL: address });
      assert.equal(said, `${API}\npassword=of-the-first-hour\n`);
    });

    test(`${address} without key and token asks for a key`, async () => {
      assert.match(
        await signedIn(address, 'true', { ...GONE, GITHUB_USER: 'ada', SSH_KEY_STEPS: 'store one' }),
        /requires an SSH key: store one/,
      );
    });
  }
});
