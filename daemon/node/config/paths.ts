import { homedir } from 'node:os';
import { isAbsolute, join, relative, resolve } from 'node:path';
import type { ProcessContext } from './section.ts';

export function getHomeDir(env: ProcessContext['env']): string {
  return env.HOME || homedir();
}

/** Resolves a user-written path. Expands `~`, which a shell does only at the beginning of a word. */
export function resolveUserPath(base: string, path: string, home: string): string {
  return /^~($|[/\\])/.test(path) ? join(home, path.slice(1)) : resolve(base, path);
}

/** Resolves a path from the command line or a variable. */
export function resolveArgPath(path: string, { cwd, env }: ProcessContext): string {
  return resolveUserPath(cwd, path, getHomeDir(env));
}

/** Returns where a path below the home directory would be if `~` were not expanded. */
export function toLiteralTildePath(
  path: string,
  { base, home }: { readonly base: string; readonly home: string },
): string | undefined {
  const relativePath = relative(home, path);
  return relativePath === '' || relativePath.startsWith('..') || isAbsolute(relativePath)
    ? undefined
    : join(base, '~', relativePath);
}
