import { compileGlob } from './glob.ts';
import { ANY_FOLDERS, compileSegments, expandBraces, matchesSegments } from './path-pattern.ts';

/** Each alternative is compared with every path of a repository. */
export const MAX_ALTERNATIVES = 64;

export function hasTooManyAlternatives(glob: string): boolean {
  return expandBraces(glob).drop(MAX_ALTERNATIVES).next().done !== true;
}

/** Selects the file or the directory that `place` names. If there is none, `place` is a glob. */
export function selectPaths(place: string, paths: readonly string[]): readonly string[] {
  const name = place.replace(/^\.?(\/|$)|\/$/g, '');
  if (name === '') return paths;
  const named = paths.filter((path) => path === name || path.startsWith(`${name}/`));
  return named.length > 0 ? named : paths.filter(compileSearchGlob(place));
}

/**
 * Returns a predicate for the files that ripgrep searches with `--glob`. A glob without `/` matches names at any depth.
 * Unlike in `.gitignore`, a matching directory selects nothing; after `!`, it excludes everything below it.
 *
 * As in a shell, and unlike in ripgrep, `./` is the root, an alternative may be empty, and no class matches `/`. A class
 * also matches its own text, for directories such as `app/[id]`.
 */
export function compileSearchGlob(glob: string): (path: string) => boolean {
  const [, negation, root, body = '', slash] = /^(!)?(\.?\/)?(.*?)(\/)?$/s.exec(glob) ?? [];
  const prefix = root === undefined && !body.includes('/') ? `${ANY_FOLDERS}/` : '';
  const alternatives = [...expandBraces(body).take(MAX_ALTERNATIVES)].map((each) => compileAlternative(prefix + each));
  const matches = (path: string) => alternatives.some((isMatch) => isMatch(path));
  const matchesFile = (path: string) => slash === undefined && matches(path);
  if (negation === undefined) return matchesFile;
  const isPruned = memoize((directory): boolean => {
    return directory !== '' && (matches(directory) || isPruned(splitPath(directory).directory));
  });
  return (path) => !isPruned(splitPath(path).directory) && !matchesFile(path);
}

function compileAlternative(glob: string): (path: string) => boolean {
  const parts = glob.split('/');
  const last = parts.at(-1) === ANY_FOLDERS ? '*' : (parts.pop() ?? '');
  // Rejects most files cheaply.
  const ending = /[\w.-]*$/.exec(last)?.[0] ?? '';
  const [segments, matchesName] = [compileSegments(parts), compileGlob(last)];
  const matchesDirectory = memoize((directory) =>
    matchesSegments(segments, directory === '' ? [] : directory.split('/')),
  );
  return (path) => {
    if (!path.endsWith(ending)) return false;
    const { directory, name } = splitPath(path);
    return matchesDirectory(directory) && matchesName(name);
  };
}

function splitPath(path: string): { readonly directory: string; readonly name: string } {
  const slash = path.lastIndexOf('/');
  return { directory: path.slice(0, Math.max(0, slash)), name: path.slice(slash + 1) };
}

function memoize(test: (directory: string) => boolean): (directory: string) => boolean {
  const known = new Map<string, boolean>();
  return (directory) => known.getOrInsertComputed(directory, test);
}
