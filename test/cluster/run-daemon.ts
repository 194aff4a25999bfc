import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';
import { composeNode } from '../../daemon/node/node.ts';
import { requireCredentials } from '../support/required-credentials.ts';
import { waitFor } from '../support/wait-for.ts';
import { awaitCrds, kubectl } from './kubectl.ts';

const CRDS = join(import.meta.dirname, '../../deploy/talos/crds');

export interface RunDaemonOptions {
  /** Namespace of its Jobs. */
  readonly namespace: string;
  /** Further settings in `jobs`. */
  readonly jobs: Readonly<Record<string, unknown>>;
  /** Default: those of both kinds of runs. */
  readonly generals?: readonly string[];
  /** Script of docs runs, instead of the built-in one. */
  readonly script?: string;
  /** Credentials of the node. Default: those of the tests. */
  readonly kubeconfig?: string;
  /** Data folder, for a later restart. Default: a temporary one. */
  readonly dir?: string;
}

export interface RunDaemon {
  readonly client: OperatorClient;
  stop(): Promise<void>;
}

/** Adds the resources DocsRun and CodeRun to the cluster. */
export async function addRunKinds(): Promise<void> {
  await kubectl(['apply', '--filename', CRDS]);
  await awaitCrds(CRDS);
}

/**
 * Starts an orchestrator and a general in this process, with required credentials. They run coding agents in a
 * namespace of the cluster.
 */
export async function startRunDaemon(options: RunDaemonOptions): Promise<RunDaemon> {
  const { namespace, jobs, script, kubeconfig } = options;
  await addRunKinds();
  const dir = options.dir ?? (await mkdtemp(join(tmpdir(), 'mindmesh-runs-')));
  const templates = join(dir, 'templates/docs');
  await mkdir(templates, { recursive: true });
  if (script !== undefined) await writeFile(join(templates, 'container.sh.hbs'), script);
  const [file, generalFile] = [join(dir, 'mindmesh.yaml'), join(dir, 'general.yaml')];
  await writeFile(join(dir, 'secret'), 'a secret of thirty-two characters', { mode: 0o600 });
  const mesh = { host: '127.0.0.1', port: await pickPort(), secret: { file: 'secret' } };
  const config = {
    node: { name: 'orchestrator', dataDir: 'data', roles: ['orchestrator'], ballast: 0 },
    mesh,
    http: { host: '127.0.0.1', orchestrator: { port: 0 }, general: { port: 0 } },
    generals: options.generals ?? ['documentation-general', 'developer-general'],
    model: { baseUrl: 'http://127.0.0.1:1/v1' },
    log: { level: 'silent' },
    jobs: {
      host: 'kubernetes',
      namespace,
      templatesDir: 'templates',
      memoryRequest: '16Mi',
      cpuRequest: '10m',
      ...jobs,
    },
  };
  const generalConfig = {
    ...config,
    node: { name: 'general', dataDir: 'general', roles: ['general'], ballast: 0 },
    mesh: { ...mesh, port: 0, join: [`127.0.0.1:${mesh.port}`] },
  };
  await writeFile(file, JSON.stringify(config));
  await writeFile(generalFile, JSON.stringify(generalConfig));
  if (!existsSync(join(dir, 'data'))) await requireCredentials([file, generalFile]);
  const general = await composeNode(await loadConfig({ cwd: dir, env: {}, file: generalFile }), '0.0.0');
  const loaded = await loadConfig({ cwd: dir, env: {}, file });
  const { KUBECONFIG: ours = '' } = process.env;
  if (kubeconfig !== undefined) {
    // The node looks for its cluster when it is composed.
    process.env.KUBECONFIG = join(dir, 'kubeconfig');
    await writeFile(process.env.KUBECONFIG, kubeconfig);
  }
  const daemon = await composeNode(loaded, '0.0.0').finally(() => {
    process.env.KUBECONFIG = ours;
  });
  await daemon.start();
  await general.start();
  const client = new OperatorClient(loaded.config.node.socket);
  await waitFor('the general to join', async () => (await client.status()).peers.ready === 1, 60_000);
  return {
    client,
    stop: async () => {
      await general.stop();
      await daemon.stop();
      if (options.dir === undefined) await rm(dir, { recursive: true });
    },
  };
}
