import { matchesGlob } from './glob.ts';

const ANY_FOLDERS = '**';

/**
 * Whether a pattern matches a path, by the rules of `.gitignore`: a plain name matches files and folders at any depth,
 * a pattern with `/` begins at the root, a folder includes everything below it, and `**` between slashes matches any
 * number of folders. Unlike there, braces list alternatives, a class also matches its own text, and `dist/` also matches
 * a file of that name.
 */
export function matchesPath(pattern: string, path: string): boolean {
  const names = path.split('/');
  return alternativesOf(pattern).some((each) => isAbout(partsOf(each), names));
}

function partsOf(pattern: string): readonly string[] {
  const parts = pattern.split('/').filter((part) => part !== '' && part !== '.');
  const isName = parts.length === 1 && !/^\.?\//.test(pattern);
  return [...(isName ? [ANY_FOLDERS] : []), ...parts, ANY_FOLDERS];
}

function isAbout(parts: readonly string[], names: readonly string[]): boolean {
  // Positions in the pattern that the names so far can have reached.
  let places = withSkips([0], parts);
  for (const name of names) {
    const next = places.flatMap((place) => {
      const part = parts[place];
      if (part === ANY_FOLDERS) return [place];
      return part !== undefined && matchesGlob(part, name) ? [place + 1] : [];
    });
    places = withSkips(next, parts);
  }
  return places.includes(parts.length);
}

/** `**` also matches no folder. */
function withSkips(places: readonly number[], parts: readonly string[]): number[] {
  const found = new Set(places);
  for (const place of found) if (parts[place] === ANY_FOLDERS) found.add(place + 1);
  return [...found];
}

/** `*.{js,ts}` → `*.js`, `*.ts`. Callers that take patterns from others must limit how many this returns. */
function alternativesOf(pattern: string): readonly string[] {
  const [group, inner = ''] = /\{([^{}]*)\}/.exec(pattern) ?? [];
  if (group === undefined) return [pattern];
  return inner.split(',').flatMap((each) => alternativesOf(pattern.replace(group, () => each.trim())));
}
