import { posix } from 'node:path';

/** Returns the path from the repository's root of what a file imports; undefined for a package or a part of Node. */
export function resolveImport(file: string, specifier: string): string | undefined {
  if (specifier.startsWith('#')) return specifier.slice(1);
  return specifier.startsWith('.') ? posix.join(file, '..', specifier) : undefined;
}
