import { resolve } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { exists } from '../../../node/config/exists.ts';
import { resolveArgPath } from '../../../node/config/paths.ts';
import { type Args, getString, usageError } from '../args.ts';
import { OperatorClient } from './client.ts';
import { type DevPointer, readDevPointer } from './dev-pointer.ts';
import { type CliEnvironment, DEFAULT_SOCKET, findServiceConfig, hasConfiguration } from './service.ts';
import { createHttpTransport, createSocketTransport } from './transport.ts';

const DEV_NODE = 'orchestrator';

export async function createClient(args: Args, terminal: CliEnvironment): Promise<OperatorClient> {
  const url = resolveApiUrl(args, terminal.env);
  if (url !== undefined) {
    const { createOriginConnection } = await import('../../../adapters/network/process-wide.ts');
    return new OperatorClient(createHttpTransport(url, terminal.env.MINDMESH_TOKEN, await createOriginConnection(url)));
  }
  const socket = await findSocket(args, terminal);
  const dev = Object.values((await readDevPointer(terminal.env))?.sockets ?? {});
  return new OperatorClient(createSocketTransport(socket, { isDevElsewhere: dev.length > 0 && !dev.includes(socket) }));
}

/**
 * Returns the URL of the API if one is to be used instead of a socket: `--api-url`, or `ORCHESTRATOR_API_URL` if no
 * flag names a daemon on this machine.
 * @throws MeshError `usage`
 */
export function resolveApiUrl(args: Args, env: CliEnvironment['env']): URL | undefined {
  const isLocal = ['socket', 'node', 'config'].some((flag) => getString(args, flag) !== undefined);
  const text = getString(args, 'api-url') ?? (isLocal ? undefined : env.ORCHESTRATOR_API_URL || undefined);
  if (text === undefined) return undefined;
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  const problem = `--api-url and ORCHESTRATOR_API_URL take a URL like http://localhost:8090, not ${text}`;
  throw usageError(problem);
}

/**
 * Finds the socket of the daemon, in this order: `--socket`, `--node` of the dev mesh, `MINDMESH_SOCKET`, the
 * configured node, running or not, a node that runs in this directory without a configuration, the orchestrator of a
 * running `mindmesh dev`, the service of this machine.
 * @throws MeshError `not-found` for an unknown node of the dev mesh, `config-invalid`, `config-unreadable`,
 * `not-allowed`
 */
export async function findSocket(args: Args, environment: CliEnvironment): Promise<string> {
  const { env, cwd } = environment;
  const explicit = getString(args, 'socket') ?? (env.MINDMESH_SOCKET || undefined);
  const node = getString(args, 'node');
  if (node !== undefined && getString(args, 'socket') === undefined)
    return findDevSocket(node, await readDevPointer(env));
  if (explicit !== undefined) return resolveArgPath(explicit, { cwd, env });
  if (await hasConfiguration(args, environment)) return loadConfiguredSocket(environment, getString(args, 'config'));
  const socket = resolve(cwd, DEFAULT_SOCKET);
  if (await exists(socket)) return socket;
  const dev = (await readDevPointer(env))?.sockets[DEV_NODE];
  if (dev !== undefined) return dev;
  const service = await findServiceConfig(args, environment);
  return service === undefined ? socket : loadConfiguredSocket(environment, service);
}

async function loadConfiguredSocket({ env, cwd }: CliEnvironment, file: string | undefined): Promise<string> {
  // Imported lazily: loading it takes longer than the request to the daemon.
  const { loadSettings } = await import('../../../node/config/load.ts');
  return (await loadSettings({ env, cwd, file })).settings.node.socket;
}

function findDevSocket(node: string, pointer: DevPointer | undefined): string {
  if (pointer === undefined) {
    throw usageError('--node selects a node of `mindmesh dev`, which is not running');
  }
  const socket = pointer.sockets[node];
  if (socket !== undefined) return socket;
  const known = Object.keys(pointer.sockets).join(', ');
  throw new MeshError(
    'not-found',
    { what: 'dev mesh node named', id: `${node} (available: ${known})` },
    { fix: 'Pass one of these names to --node.' },
  );
}
