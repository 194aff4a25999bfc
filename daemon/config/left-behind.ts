import { dirname } from 'node:path';
import type { Settings } from './config.ts';
import type { Finding } from './cross-checks.ts';
import type { Files } from './files.ts';
import { isHomeVariable, pathsWithVariables } from './path-variables.ts';
import { literalOf } from './paths.ts';

interface Places {
  /** Folders that the paths may have been relative to. */
  readonly bases: readonly string[];
  readonly home: string;
}

/**
 * Finds state in a folder literally called `~`, which earlier builds created. Starting over in the real home would lose
 * the log and the identity of the node.
 */
export async function findLeftBehind({ node, http }: Settings, places: Places, files: Files): Promise<Finding[]> {
  const kept = [
    ['node.dataDir', node.dataDir],
    ['node.keyFile', node.keyFile],
    ['http.auth.tokenFile', http.auth.tokenFile],
  ] as const;
  for (const [key, path] of kept) {
    const found = await literalWith(path, places, files);
    if (found !== undefined) return [{ key, text: moveText(found, path) }];
  }
  return [];
}

/** Whether a path leads through an existing folder called `$HOME`. A node that has its state there goes on using it. */
export async function usesLiteralHome(settings: Settings, files: Files): Promise<boolean> {
  const homes = pathsWithVariables(settings).filter(({ variable }) => isHomeVariable(variable));
  return (await Promise.all(homes.map(({ folder }) => isThere(folder, files)))).includes(true);
}

async function literalWith(path: string, { bases, home }: Places, files: Files): Promise<string | undefined> {
  const literals = bases.map((base) => literalOf(path, { base, home })).filter((each) => each !== undefined);
  for (const literal of literals) {
    if ((await isThere(literal, files)) && !(await isThere(path, files))) return literal;
  }
  return undefined;
}

function moveText(from: string, to: string): string {
  const move = `mkdir -p '${dirname(to)}' && mv '${from}' '${to}'`;
  return `is ${to}, but the existing data of this node is in a folder called ~; stop the node, then run: ${move}`;
}

function isThere(path: string, files: Files): Promise<boolean> {
  return files.owner(path).then(
    () => true,
    () => false,
  );
}
