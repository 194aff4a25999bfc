import { isPathChosen } from '../../text/patterns/chosen.ts';
import type { Site } from './tool-context.ts';

/** Selects the changed files that the repository's settings include in reviews. */
export async function reviewedOf<T extends { readonly path: string }>(files: readonly T[], site: Site) {
  const paths = (await site.reviewedPaths?.()) ?? [];
  return files.filter(({ path }) => isPathChosen(paths, path));
}

/**
 * Returns a check for files to read besides the change. A review may need any file, except those excluded by a pattern
 * with `!`.
 */
export async function readableIn(site: Site): Promise<(path: string) => boolean> {
  const unwanted = ((await site.reviewedPaths?.()) ?? []).filter((pattern) => pattern.startsWith('!'));
  return (path) => isPathChosen(unwanted, path);
}
