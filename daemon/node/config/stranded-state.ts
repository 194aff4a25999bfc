import { dirname } from 'node:path';
import type { Settings } from './config.ts';
import type { ConfigConflict } from './cross-checks.ts';
import type { ConfigFileSystem } from './files.ts';
import { findPathsWithVariables, isHomeVariable } from './path-variables.ts';
import { toLiteralTildePath } from './paths.ts';

interface SearchRoots {
  /** Directories that the paths may have been relative to. */
  readonly bases: readonly string[];
  readonly home: string;
}

/**
 * Finds state in a directory literally named `~`. Starting over in the real home directory would lose the node's log
 * and identity.
 * compat: 0.1.0 did not expand `~`, and stored its data there.
 */
export async function findStrandedState(
  { node, http }: Settings,
  roots: SearchRoots,
  files: ConfigFileSystem,
): Promise<ConfigConflict[]> {
  const statePaths = [
    ['node.dataDir', node.dataDir],
    ['node.keyFile', node.keyFile],
    ['http.auth.tokenFile', http.auth.tokenFile],
  ] as const;
  for (const [key, path] of statePaths) {
    const found = await findLiteralTildePath(path, roots, files);
    if (found !== undefined) return [{ key, text: formatMoveHint(found, path) }];
  }
  return [];
}

/**
 * Whether a path goes through an existing directory literally named `$HOME`. A node with state there keeps using it.
 * compat: 0.1.0 did not expand `$HOME`, and stored its data there.
 */
export async function usesLiteralHome(settings: Settings, files: ConfigFileSystem): Promise<boolean> {
  const homes = findPathsWithVariables(settings).filter(({ variable }) => isHomeVariable(variable));
  return (await Promise.all(homes.map(({ folder }) => exists(folder, files)))).includes(true);
}

async function findLiteralTildePath(
  path: string,
  { bases, home }: SearchRoots,
  files: ConfigFileSystem,
): Promise<string | undefined> {
  const literals = bases.map((base) => toLiteralTildePath(path, { base, home })).filter((each) => each !== undefined);
  for (const literal of literals) {
    if ((await exists(literal, files)) && !(await exists(path, files))) return literal;
  }
  return undefined;
}

function formatMoveHint(from: string, to: string): string {
  const move = `mkdir -p '${dirname(to)}' && mv '${from}' '${to}'`;
  return `is ${to}, but this node’s existing data is in a directory literally named ~. Stop the node, then run: ${move}`;
}

function exists(path: string, files: ConfigFileSystem): Promise<boolean> {
  return files.owner(path).then(
    () => true,
    () => false,
  );
}
