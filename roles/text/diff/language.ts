import { sumBy } from '#lib/sum.ts';

/** File extension → language name. */
const LANGUAGES: Readonly<Record<string, string>> = {
  ts: 'TypeScript',
  tsx: 'TypeScript',
  mts: 'TypeScript',
  cts: 'TypeScript',
  js: 'JavaScript',
  jsx: 'JavaScript',
  mjs: 'JavaScript',
  cjs: 'JavaScript',

  py: 'Python',
  go: 'Go',
  rs: 'Rust',
  java: 'Java',
  kt: 'Kotlin',
  rb: 'Ruby',
  php: 'PHP',
  cs: 'C#',
  swift: 'Swift',

  c: 'C',
  h: 'C',
  cc: 'C++',
  cpp: 'C++',
  hpp: 'C++',
  ex: 'Elixir',
  exs: 'Elixir',
  scala: 'Scala',
  sh: 'Shell',
  lua: 'Lua',
};

export const LANGUAGE_NAMES: ReadonlySet<string> = new Set(Object.values(LANGUAGES));

export function detectLanguage(path: string): string | undefined {
  const dot = path.lastIndexOf('.');
  return dot === -1 ? undefined : LANGUAGES[path.slice(dot + 1).toLowerCase()];
}

/**
 * Returns the languages of a repository, the one with the most files first. Omits those with less than 5 % of the
 * files.
 */
export function detectLanguages(paths: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const path of paths) {
    const language = detectLanguage(path);
    if (language !== undefined) counts.set(language, (counts.get(language) ?? 0) + 1);
  }
  const total = sumBy([...counts], ([, count]) => count);
  return [...counts]
    .filter(([, count]) => count * 20 >= total)
    .sort(([a, n], [b, m]) => m - n || (a < b ? -1 : 1))
    .map(([language]) => language);
}
