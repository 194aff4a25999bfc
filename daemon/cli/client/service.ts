import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { MeshError } from '../../../protocols/errors.ts';
import { givenPath } from '../../config/paths.ts';
import { type Args, textOf } from '../args.ts';
import type { Service, Terminal } from '../terminal.ts';

export type Place = Pick<Terminal, 'env' | 'cwd' | 'service'>;

export const DEFAULT_SOCKET = '.mindmesh/mindmesh.sock';

/** Whether a flag, a variable or a file in this folder names a node. */
export async function hasConfiguration(args: Args, place: Place): Promise<boolean> {
  const isNamed = namedConfig(args, place) !== undefined || Boolean(place.env.MINDMESH_DATA_DIR);
  return isNamed || (await exists(resolve(place.cwd, 'mindmesh.yaml')));
}

/**
 * Returns the configuration of this machine's service, in a folder where nothing else names or runs a node.
 * @throws MeshError `not-allowed` if it is closed to this user
 */
export async function serviceConfig(args: Args, place: Place): Promise<string | undefined> {
  const { service, cwd } = place;
  if (service === undefined) return undefined;
  if ((await hasConfiguration(args, place)) || (await exists(resolve(cwd, DEFAULT_SOCKET)))) return undefined;
  try {
    await readFile(service.config);
    return service.config;
  } catch (cause) {
    if (!isDenied(cause)) return undefined;
    const action = `read ${service.config} or open the socket of this machine's service`;
    const fix = 'Run the command with sudo, or name another node with --config or --api-url.';
    throw new MeshError('not-allowed', { who: 'this user', action }, { cause, fix });
  }
}

/** What a command that checks or shows a configuration reads. */
export interface Subject {
  readonly args: Args;
  readonly place: Place;
  /** Set if the configuration is that of the service. */
  readonly service?: Service;
}

/**
 * Returns the configuration that the other commands in this folder are about. That of the service comes with the
 * service's variables.
 * @throws MeshError `not-allowed`
 */
export async function subjectOf(args: Args, terminal: Place & Pick<Terminal, 'stderr'>): Promise<Subject> {
  const { service, cwd } = terminal;
  const config = (await serviceConfig(args, terminal)) ?? namedConfig(args, terminal);
  if (service === undefined || config !== service.config) return { args, place: terminal };
  const text = await readFile(service.environment, 'utf8').catch((error: unknown) => {
    if (isDenied(error)) terminal.stderr.write(`warning: this user may not read ${service.environment}: use sudo\n`);
    return '';
  });
  const env = { ...terminal.env, HOME: service.home, ...parseEnv(text) };
  return { args: { ...args, config }, place: { env, cwd }, service };
}

/** Reads files with the rights of the service if this process has those of root, who may read anything. */
export async function asUserOf<T>(service: Service | undefined, read: () => Promise<T>): Promise<T> {
  if (service === undefined || process.geteuid?.() !== 0) return read();
  const { execFileSync } = await import('node:child_process');
  const [group, groups] = [process.getegid?.() ?? 0, process.getgroups?.() ?? []];
  let theirs: number[];
  try {
    theirs = execFileSync('id', ['-G', service.user], { encoding: 'utf8', stdio: 'pipe' })
      .trim()
      .split(' ')
      .map(Number);
  } catch {
    // No package has created the user, so nobody knows who runs the node.
    return read();
  }
  try {
    process.setgroups?.(theirs);
    process.setegid?.(theirs[0] ?? group);
    process.seteuid?.(service.user);
    return await read();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(group);
    process.setgroups?.(groups);
  }
}

function namedConfig(args: Args, place: Place): string | undefined {
  const named = textOf(args, 'config') ?? (place.env.MINDMESH_CONFIG || undefined);
  return named && givenPath(named, place);
}

function isDenied(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'EACCES';
}

export function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
