import { classifyFile, isExcludedByName } from '../../daemon/adapters/git/retrieval/file-kinds.ts';

/** File extensions of one language, or of languages that are used together. */
const TOGETHER: readonly (readonly string[])[] = [
  ['ts', 'tsx', 'mts', 'cts', 'js', 'jsx', 'mjs', 'cjs'],
  ['c', 'h', 'cc', 'cpp', 'hpp'],
  ['ex', 'exs'],
  ['kt', 'java'],
];

/** Returns the extensions of the language with the most code files. */
export function mainLanguageOf(paths: readonly string[]): readonly string[] {
  const counts = new Map<readonly string[], number>();
  const single = new Map<string, readonly string[]>();
  for (const path of paths.filter((each) => isCode(each) && !isExcludedByName(each))) {
    const ending = endingOf(path);
    const language = TOGETHER.find((endings) => endings.includes(ending)) ?? single.get(ending) ?? [ending];
    single.set(ending, language);
    counts.set(language, (counts.get(language) ?? 0) + 1);
  }
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0] ?? [];
}

export function endingOf(path: string): string {
  return path.slice(path.lastIndexOf('.') + 1).toLowerCase();
}

function isCode(path: string): boolean {
  return path.includes('.') && ['code', 'test'].includes(classifyFile(path));
}
