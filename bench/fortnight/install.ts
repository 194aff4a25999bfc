import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { editYaml } from '../../daemon/commands/cli/commands/init/edit-yaml.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { DEFAULT_MODELS } from '../../daemon/node/config/sections/model-defaults.ts';
import { submitManifest } from '../../test/support/init-rig.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import type { Program } from '../reviews/program.ts';

export type Daemon = Omit<Program, 'env'>;

interface Site {
  /** An empty directory. */
  readonly dir: string;
  readonly repositoryUrl: string;
  readonly modelUrl: string;
}

const CHANGES = {
  // These are the defaults at OpenAI's own URL.
  'model.protocol': 'responses',
  'model.classes.large': [`openai/${DEFAULT_MODELS.openai.large}`],
  // A pause between two writes would look like an idle node.
  'github.throttle': false,
};
const START_MS = 120_000;

/** Runs `mindmesh init`, creates the App as a user would, and starts the node. The stack ends both processes. */
export async function install(
  daemon: Daemon,
  { dir, repositoryUrl, modelUrl }: Site,
  stack: AsyncDisposableStack,
): Promise<OperatorClient> {
  const env = { PATH: process.env.PATH, HOME: dir, OPENAI_API_KEY: 'none', OPENAI_BASE_URL: modelUrl };
  const start = (...args: readonly string[]) => {
    const child = spawn(daemon.command, [...daemon.args, ...args], {
      cwd: dir,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const ended = once(child, 'close');
    stack.defer(async () => {
      child.kill('SIGKILL');
      await ended;
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    return { ended, printed: () => output };
  };

  const port = await pickPort();
  const init = start(
    ...['init', repositoryUrl, '--forge', 'github', '--no-open', '--no-wait', '--timeout', '2m'],
    ...['--webhook-url', `http://127.0.0.1:${port}`, '--aggregator-port', String(port)],
    ...['--host', '127.0.0.1', '--mesh-host', '127.0.0.1'],
    ...['mesh', 'border', 'orchestrator', 'general', 'dashboard'].flatMap((name) => [`--${name}-port`, '0']),
  );
  await fetch(await submitManifest(init.printed));
  const [code] = await init.ended;
  if (code !== 0) throw new Error(`mindmesh init failed:\n${init.printed()}`);
  const file = join(dir, 'mindmesh.yaml');
  await writeFile(file, editYaml(await readFile(file, 'utf8'), CHANGES));

  const node = start('run');
  const client = new OperatorClient(join(dir, '.mindmesh/mindmesh.sock'));
  await waitFor('the node', async () => (await client.status()).ready, START_MS).catch((cause: unknown) => {
    throw new Error(`The node did not start:\n${node.printed()}`, { cause });
  });
  return client;
}
