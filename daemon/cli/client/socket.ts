import { resolve } from 'node:path';
import { MeshError } from '../../../protocols/errors.ts';
import { givenPath } from '../../config/paths.ts';
import { type Args, textOf, usageError } from '../args.ts';
import { OperatorClient } from './client.ts';
import { type DevPointer, readDevPointer } from './dev-pointer.ts';
import { DEFAULT_SOCKET, exists, hasConfiguration, type Place, serviceConfig } from './service.ts';
import { httpTransport, socketTransport } from './transport.ts';

const DEV_NODE = 'orchestrator';

export async function clientOf(args: Args, terminal: Place): Promise<OperatorClient> {
  const url = apiUrlOf(args, terminal.env);
  if (url !== undefined) {
    const { connectionTo } = await import('../../network/process-wide.ts');
    return new OperatorClient(httpTransport(url, terminal.env.MINDMESH_TOKEN, await connectionTo(url)));
  }
  const socket = await findSocket(args, terminal);
  const dev = Object.values((await readDevPointer(terminal.env))?.sockets ?? {});
  return new OperatorClient(socketTransport(socket, { isDevElsewhere: dev.length > 0 && !dev.includes(socket) }));
}

/**
 * Returns the address of an API if one is to be used instead of a socket: `--api-url`, or `ORCHESTRATOR_API_URL` if no
 * flag names a daemon on this machine.
 * @throws MeshError `usage`
 */
export function apiUrlOf(args: Args, env: Place['env']): URL | undefined {
  const isHere = ['socket', 'node', 'config'].some((flag) => textOf(args, flag) !== undefined);
  const text = textOf(args, 'api-url') ?? (isHere ? undefined : env.ORCHESTRATOR_API_URL || undefined);
  if (text === undefined) return undefined;
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  const problem = `--api-url and ORCHESTRATOR_API_URL take an address like http://localhost:8090, not ${text}`;
  throw usageError(problem);
}

/**
 * Finds the socket of the daemon, in this order: `--socket`, `--node` of the dev mesh, `MINDMESH_SOCKET`, the
 * configured node, running or not, a node that runs in this folder without a configuration, the orchestrator of a
 * running `mindmesh dev`, the service of this machine.
 * @throws MeshError `not-found` for an unknown node of the dev mesh, `config-invalid`, `config-unreadable`,
 * `not-allowed`
 */
export async function findSocket(args: Args, place: Place): Promise<string> {
  const { env, cwd } = place;
  const given = textOf(args, 'socket') ?? (env.MINDMESH_SOCKET || undefined);
  const node = textOf(args, 'node');
  if (node !== undefined && textOf(args, 'socket') === undefined) return devSocket(node, await readDevPointer(env));
  if (given !== undefined) return givenPath(given, { cwd, env });
  if (await hasConfiguration(args, place)) return configuredSocket(place, textOf(args, 'config'));
  const socket = resolve(cwd, DEFAULT_SOCKET);
  if (await exists(socket)) return socket;
  const dev = (await readDevPointer(env))?.sockets[DEV_NODE];
  if (dev !== undefined) return dev;
  const service = await serviceConfig(args, place);
  return service === undefined ? socket : configuredSocket(place, service);
}

async function configuredSocket({ env, cwd }: Place, file: string | undefined): Promise<string> {
  // Loaded only here: it costs more than asking the daemon.
  const { loadSettings } = await import('../../config/load.ts');
  return (await loadSettings({ env, cwd, ...(file !== undefined && { file }) })).settings.node.socket;
}

function devSocket(node: string, pointer: DevPointer | undefined): string {
  if (pointer === undefined) {
    throw usageError('--node names a node of `mindmesh dev`, and none runs here');
  }
  const socket = pointer.sockets[node];
  if (socket !== undefined) return socket;
  const known = Object.keys(pointer.sockets).join(', ');
  throw new MeshError('not-found', { what: 'node of the dev mesh named', id: `${node} (there are ${known})` });
}
