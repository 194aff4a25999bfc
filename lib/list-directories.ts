/** `a/b/c.ts` → `''`, `a/`, `a/b/`. */
export function listDirectories(path: string): readonly string[] {
  return ['', ...[...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1))];
}
