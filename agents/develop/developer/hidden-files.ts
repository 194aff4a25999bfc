import { plural } from '#lib/plural.ts';
import { ALLOW_IN_TESTS_FIX } from '#protocols/repositories/repository-settings.ts';

const MAX_PATH_CHARS = 100;
const MAX_DEPTH = 30;

/**
 * Explains that a command ran without excluded files. Names a file only if the output does, because a model may read this.
 * @param hidden their paths, at least one
 */
export function explainHiddenFiles(hidden: readonly string[], output: string): string {
  const words = output.split(/[^\w@+./-]+/);
  // The output may have an absolute path.
  const paths = new Set(
    words.flatMap((word) => word.split('/', MAX_DEPTH).map((_, at, all) => all.slice(at).join('/'))),
  );
  const named = hidden.find((path) => paths.has(path));
  const what = named?.slice(0, MAX_PATH_CHARS) ?? plural(hidden.length, 'file');
  return `The sandbox is missing ${what}, which \`reviews.paths\` excludes. ${ALLOW_IN_TESTS_FIX}`;
}
