import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chown, copyFile, link, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { installGitea } from '../../../scripts/rigs/gitea/install.ts';
import { waitFor } from '../wait-for.ts';

/** Those that the manual asks for. */
export const BOT_SCOPES = ['write:repository', 'write:issue', 'read:user', 'read:organization'];
const PASSWORD = 'only-on-loopback';
const ADMIN = 'site-admin';
/** Gitea refuses to run as root. */
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

export interface GiteaAccount {
  readonly login: string;
  readonly password: string;
  readonly token: string;
  /** Calls the API, like `request('POST /user/repos', { name })`. @throws Error unless the status is 2xx */
  request<T = unknown>(route: string, body?: unknown): Promise<T>;
}

export interface GiteaServer {
  /** Without a final slash. */
  readonly url: string;
  /** Creates an ordinary account, with a token of these scopes. */
  addAccount(
    login: string,
    scopes?: readonly string[],
    fields?: { readonly restricted?: boolean },
  ): Promise<GiteaAccount>;
  stop(): Promise<void>;
}

/**
 * Starts a real, empty Gitea.
 * @param settings further sections of its `app.ini`
 * @param host another address than loopback is only for the network namespace of a test
 */
export async function startGitea(settings = '', host = '127.0.0.1'): Promise<GiteaServer> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-gitea-'));
  const [installed, program, config] = [await installGitea(), join(dir, 'gitea'), join(dir, 'app.ini')];
  // Another user cannot enter root's cache.
  await link(installed, program).catch(() => copyFile(installed, program));
  const url = `http://${host}:${await pickPort()}`;
  await writeFile(config, renderConfig(url) + settings);
  if (NOBODY) for (const path of [dir, config]) await chown(path, NOBODY.uid, NOBODY.gid);
  const env = { PATH: '/usr/bin:/bin', HOME: dir, USER: NOBODY ? 'nobody' : userInfo().username, GITEA_WORK_DIR: dir };
  const options = { ...NOBODY, cwd: dir, env };
  const run = (line: string) => promisify(execFile)(program, ['--config', config, ...line.split(' ')], options);
  await run('migrate');
  await run(`admin user create --admin --username ${ADMIN} --password ${PASSWORD} --email ${ADMIN}@example.com`);

  const child = spawn(program, ['--config', config, 'web'], { ...options, stdio: 'ignore' });
  const exited = once(child, 'exit');
  const kill = () => child.kill('SIGKILL');
  process.once('exit', kill);
  await waitFor('Gitea to listen', async () => (await fetch(`${url}/api/healthz`)).ok, 90_000);
  return {
    url,
    addAccount: (login, scopes = ['all'], fields = {}) => addAccount(url, login, scopes, fields),
    stop: async () => {
      process.off('exit', kill);
      kill();
      await exited;
      await rm(dir, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

async function addAccount(
  url: string,
  login: string,
  scopes: readonly string[],
  fields: object,
): Promise<GiteaAccount> {
  const withPassword = (user: string) => createRequest(url, `Basic ${btoa(`${user}:${PASSWORD}`)}`);
  const user = { username: login, password: PASSWORD, email: `${login}@example.com`, must_change_password: false };
  await withPassword(ADMIN)('POST /admin/users', { ...user, ...fields });
  const { sha1 } = await withPassword(login)<{ sha1: string }>(`POST /users/${login}/tokens`, { name: 'test', scopes });
  return { login, password: PASSWORD, token: sha1, request: createRequest(url, `token ${sha1}`) };
}

function createRequest(url: string, authorization: string): GiteaAccount['request'] {
  return async (route, body) => {
    const [method = '', path = ''] = route.split(' ');
    const headers = { authorization, 'content-type': 'application/json' };
    const response = await fetch(`${url}/api/v1${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${route}: ${response.status} ${text}`);
    return text !== '' && response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : text;
  };
}

function renderConfig(url: string): string {
  return `[server]
HTTP_ADDR = ${new URL(url).hostname}
HTTP_PORT = ${new URL(url).port}
ROOT_URL = ${url}/
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 20000
[security]
INSTALL_LOCK = true
[webhook]
ALLOWED_HOST_LIST = loopback
[cron.update_checker]
ENABLED = false
`;
}
