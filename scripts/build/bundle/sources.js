// Plain JavaScript, because scripts/launch/ reads it on the system's Node.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Everything that determines the contents of the bundle; packages are determined by the lockfile. */
export const SOURCES = [
  'agents',
  'daemon',
  'deploy',
  'lib',
  'operator',
  'protocols',
  'roles',
  'scripts',
  'templates',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
];

/** Packages whose files are copied into the bundle instead of being imported. */
export const COPIED_PACKAGES = ['@vscode/tree-sitter-wasm', 'web-tree-sitter', 'classic-level'];

/**
 * Lists the files at or below some paths in a fixed order, without installed packages.
 * @param {string} root
 * @param {readonly string[]} paths relative to the root, like the result
 * @returns {string[]}
 */
export function listFiles(root, paths) {
  return paths.flatMap((path) => {
    if (statSync(join(root, path)).isFile()) return [path];
    const entries = readdirSync(join(root, path), { withFileTypes: true })
      .filter((entry) => entry.name !== 'node_modules' && (entry.isFile() || entry.isDirectory()))
      .map(({ name }) => join(path, name));
    return listFiles(root, entries.sort());
  });
}
