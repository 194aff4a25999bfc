import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { MeshError } from '#protocols/errors.ts';
import { exists } from '../../../node/config/exists.ts';
import { resolveArgPath } from '../../../node/config/paths.ts';
import { type Args, getString } from '../args.ts';
import type { Service, Terminal } from '../terminal.ts';

export type CliEnvironment = Pick<Terminal, 'env' | 'cwd' | 'service'>;

export const DEFAULT_SOCKET = '.mindmesh/mindmesh.sock';

/** Whether a flag, an environment variable or a file in this directory selects a node. */
export async function hasConfiguration(args: Args, environment: CliEnvironment): Promise<boolean> {
  const isNamed = getExplicitConfigPath(args, environment) !== undefined || Boolean(environment.env.MINDMESH_DATA_DIR);
  return isNamed || (await exists(resolve(environment.cwd, 'mindmesh.yaml')));
}

/**
 * Returns the configuration file of the system service, unless something else selects or runs a node in this directory.
 * @throws MeshError `not-allowed` if this user cannot read it
 */
export async function findServiceConfig(args: Args, environment: CliEnvironment): Promise<string | undefined> {
  const { service, cwd } = environment;
  if (service === undefined) return undefined;
  if ((await hasConfiguration(args, environment)) || (await exists(resolve(cwd, DEFAULT_SOCKET)))) return undefined;
  try {
    await readFile(service.config);
    return service.config;
  } catch (cause) {
    if (!isDenied(cause)) return undefined;
    const action = `read ${service.config} or open the socket of this machine's service`;
    const fix = 'Run the command with sudo, or select another node with --config or --api-url.';
    throw new MeshError('not-allowed', { who: 'this user', action }, { cause, fix });
  }
}

/** The input of a command that validates or shows a configuration. */
export interface ConfigTarget {
  readonly args: Args;
  readonly environment: CliEnvironment;
  /** Set if the configuration is that of the service. */
  readonly service?: Service;
}

/**
 * Resolves the configuration that the other commands would use in this directory. The service's configuration comes with
 * the service's environment variables.
 * @throws MeshError `not-allowed`
 */
export async function resolveConfigTarget(
  args: Args,
  terminal: CliEnvironment & Pick<Terminal, 'stderr'>,
): Promise<ConfigTarget> {
  const { service, cwd } = terminal;
  const config = (await findServiceConfig(args, terminal)) ?? getExplicitConfigPath(args, terminal);
  if (service === undefined || config !== service.config) return { args, environment: terminal };
  const text = await readFile(service.environment, 'utf8').catch((error: unknown) => {
    if (isDenied(error))
      terminal.stderr.write(`warning: no permission to read ${service.environment}. Run the command with sudo.\n`);
    return '';
  });
  const env = { ...terminal.env, HOME: service.home, ...parseEnv(text) };
  return { args: { ...args, config }, environment: { env, cwd }, service };
}

/** If this process is root, which can read anything, runs `read` with the permissions of the service user. */
export async function runAsServiceUser<T>(service: Service | undefined, read: () => Promise<T>): Promise<T> {
  if (service === undefined || process.geteuid?.() !== 0) return read();
  const { execFileSync } = await import('node:child_process');
  const [group, groups] = [process.getegid?.() ?? 0, process.getgroups?.() ?? []];
  let serviceGroups: number[];
  try {
    serviceGroups = execFileSync('id', ['-G', service.user], { encoding: 'utf8', stdio: 'pipe' })
      .trim()
      .split(' ')
      .map(Number);
  } catch {
    // The service user does not exist (no package is installed), so it is unknown who runs the node.
    return read();
  }
  try {
    process.setgroups?.(serviceGroups);
    process.setegid?.(serviceGroups[0] ?? group);
    process.seteuid?.(service.user);
    return await read();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(group);
    process.setgroups?.(groups);
  }
}

export function getExplicitConfigPath(args: Args, environment: CliEnvironment): string | undefined {
  const named = getString(args, 'config') ?? (environment.env.MINDMESH_CONFIG || undefined);
  return named && resolveArgPath(named, environment);
}

function isDenied(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'EACCES';
}
