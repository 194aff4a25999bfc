// Calls servers with the clients of a node, and prints for each `ok` or its error. Argument: [[CLIENT, URL], …] as JSON.
import { once } from 'node:events';
import { mkdtemp } from 'node:fs/promises';
import https from 'node:https';
import { join } from 'node:path';
import * as z from 'zod';
import { Git } from '../../daemon/adapters/git/git.ts';
import { applyNetwork } from '../../daemon/adapters/network/process-wide.ts';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { readGoAccess } from '../../daemon/adapters/sandbox/workspace/registries/access/go.ts';
import { readNpmAccess } from '../../daemon/adapters/sandbox/workspace/registries/access/npm.ts';
import { readPythonAccess } from '../../daemon/adapters/sandbox/workspace/registries/access/python.ts';
import type { RegistryAccess } from '../../daemon/adapters/sandbox/workspace/registries/registry.ts';
import { runSession } from '../../daemon/adapters/sandbox/workspace/registries/run-session.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { errorMessage } from '../../protocols/errors.ts';

const signal = AbortSignal.timeout(120_000);
const token = new Secret('made-up-token', 'the test');

async function install(argv: readonly string[], access: RegistryAccess) {
  const tree = await mkdtemp(join(process.cwd(), 'install-'));
  const plan = { tree, content: {}, access: [access], archive: `${tree}.tar`, signal };
  const result = await runSession(new BubblewrapSandbox({ hidden: [] }), plan, (session) => session.run(argv));
  if ('problem' in result) throw new Error(result.problem);
  if (!result.value.ok) throw new Error(result.value.output);
}

const CLIENTS = {
  async github(baseUrl: string) {
    const { githubClient } = await import('../support/emulated-github.ts');
    await githubClient(baseUrl, { token }).request('GET /rate_limit');
  },
  async models(baseUrl: string) {
    const { fetchModelIds } = await import('../../daemon/adapters/model/fetch-models.ts');
    await fetchModelIds({ name: 'company', provider: 'openai', baseUrl }, 'model');
  },
  async embeddings(baseUrl: string) {
    const { OpenAiEmbedder } = await import('../../daemon/adapters/git/retrieval/embeddings.ts');
    await new OpenAiEmbedder({ baseUrl, model: 'model', timeoutMs: 60_000 }).embed(['text']);
  },
  async discord(baseUrl: string) {
    const { Discord } = await import('../../daemon/adapters/chat/discord/discord.ts');
    const discord = new Discord({ baseUrl, token }, { wall: Date.now, monotonic: () => 1 });
    await discord.request('get', '/users/@me', z.unknown(), { signal });
  },
  async slack(baseUrl: string) {
    const { Slack } = await import('../../daemon/adapters/chat/slack/slack.ts');
    await new Slack({ baseUrl, token }, { wall: Date.now, monotonic: () => 1 }).call(
      'auth.test',
      {},
      z.unknown(),
      signal,
    );
  },
  async headscale(url: string) {
    const { Headscale } = await import('../../daemon/adapters/mesh/overlay/headscale.ts');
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
  npm: (url: string) =>
    install(['npm', 'ping', '--fetch-retries=0', '--no-update-notifier'], readNpmAccess({ npm_config_registry: url })),
  pip: (url: string) =>
    install(
      [
        'python3',
        '-m',
        'pip',
        'download',
        '--no-index',
        '--retries=0',
        '--disable-pip-version-check',
        `${url}/halves-1.0.0-py3-none-any.whl`,
      ],
      readPythonAccess({ PIP_INDEX_URL: url }),
    ),
  go: (url: string) =>
    install(['go', 'mod', 'download', 'example.com/half@v1.0.0'], readGoAccess({ GOPROXY: url, GOSUMDB: 'off' })),
  /** Prints the proxy, as package managers do in their errors. */
  chatty: () => install(['sh', '-c', 'echo "cannot use $https_proxy" >&2; exit 1'], readNpmAccess({})),
};
export type ClientName = keyof typeof CLIENTS;

applyNetwork();
const calls: readonly (readonly [ClientName, string])[] = JSON.parse(process.argv[2] ?? '');
const results: string[] = [];
for (const [name, url] of calls) results.push(await CLIENTS[name](url).then(() => 'ok', errorMessage));
process.stdout.write(JSON.stringify(results));
