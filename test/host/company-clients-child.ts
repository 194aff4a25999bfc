// Calls servers with the clients of a node, and prints for each `ok` or its error. Argument: [[CLIENT, URL], …] as JSON.
import { once } from 'node:events';
import { mkdtemp } from 'node:fs/promises';
import https from 'node:https';
import { join } from 'node:path';
import * as z from 'zod';
import { Secret } from '../../daemon/config/secret.ts';
import { applyNetwork } from '../../daemon/network/process-wide.ts';
import { Git } from '../../daemon/workspace/git.ts';
import { runInstaller } from '../../daemon/workspace/install.ts';
import { errorMessage } from '../../protocols/errors.ts';

const signal = AbortSignal.timeout(120_000);
const token = new Secret('made-up-token', 'the test');

async function install(program: string, args: readonly string[], env: Record<string, string> = {}) {
  const cwd = await mkdtemp(join(process.cwd(), 'install-'));
  const call = { cwd, home: join(cwd, 'home'), path: process.env.PATH ?? '', passed: [], env, signal };
  const { ok, output } = await runInstaller(program, args, call);
  if (!ok) throw new Error(output);
}

const CLIENTS = {
  async github(baseUrl: string) {
    const { githubClient } = await import('../support/emulated-github.ts');
    await githubClient(baseUrl, { token }).request('GET /rate_limit');
  },
  async models(baseUrl: string) {
    const { fetchModelIds } = await import('../../daemon/model/fetch-models.ts');
    await fetchModelIds({ name: 'company', provider: 'openai', baseUrl }, 'model');
  },
  async embeddings(baseUrl: string) {
    const { OpenAiEmbedder } = await import('../../daemon/retrieval/embeddings.ts');
    await new OpenAiEmbedder({ baseUrl, model: 'model', timeoutMs: 60_000 }).embed(['text']);
  },
  async discord(baseUrl: string) {
    const { Discord } = await import('../../daemon/discord/discord.ts');
    const discord = new Discord({ baseUrl, token }, { wall: Date.now, monotonic: () => 1 });
    await discord.request('get', '/users/@me', z.unknown(), { signal });
  },
  async headscale(url: string) {
    const { Headscale } = await import('../../daemon/mesh/overlay/headscale.ts');
    await new Headscale(url, () => 'key').machines();
  },
  async https(url: string) {
    const [answer] = await once(https.get(url), 'response');
    answer.resume();
  },
  async git(url: string) {
    const home = await mkdtemp(join(process.cwd(), 'git-'));
    const protocol = url.startsWith('https:') ? 'https' : 'http';
    const git = new Git({ home, gitDir: join(home, 'git'), workTree: home, protocol });
    await git.run(['init', '--quiet']);
    await git.run(['fetch', '--quiet', `${url}/acme/app.git`, '+main:refs/base'], { signal });
    await git.run(['push', '--quiet', `${url}/acme/app.git`, `refs/base:refs/heads/of-${process.pid}`], { signal });
  },
  npm: (url: string) => install('npm', ['ping', `--registry=${url}`, '--fetch-retries=0', '--no-update-notifier']),
  pip: (url: string) =>
    install('python3', [
      ...['-m', 'pip', 'download', '--isolated', '--no-index', '--retries=0', '--disable-pip-version-check'],
      `${url}/halves-1.0.0-py3-none-any.whl`,
    ]),
  go: (url: string) =>
    install('go', ['mod', 'download', 'example.com/half@v1.0.0'], {
      GOPROXY: url,
      GOSUMDB: 'off',
      GOFLAGS: '-modcacherw',
      GOTOOLCHAIN: 'local',
    }),
  /** Prints the proxy, as package managers do in their errors. */
  chatty: () => install('sh', ['-c', 'echo "cannot use $https_proxy" >&2; exit 1']),
};
export type ClientName = keyof typeof CLIENTS;

applyNetwork();
const calls: readonly (readonly [ClientName, string])[] = JSON.parse(process.argv[2] ?? '');
const results: string[] = [];
for (const [name, url] of calls) results.push(await CLIENTS[name](url).then(() => 'ok', errorMessage));
process.stdout.write(JSON.stringify(results));
