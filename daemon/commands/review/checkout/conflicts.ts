import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import type { CommitRange } from '#roles/ports/forge/forge.ts';
import type { Checkout } from './checkout.ts';
import { commitTree } from './snapshot.ts';

const MAX_NAMED_CONFLICTS = 20;

/** Returns the paths with a conflict that `git add` or `git rm` has not marked as resolved. */
export async function listUnmerged(checkout: Checkout): Promise<string[]> {
  const rows = await checkout.run(['ls-files', '-z', '--unmerged']);
  return [...new Set(rows.matchAll(/\t([^\0]+)\0/g).map(([, path = '']) => path))];
}

/**
 * Returns the unmerged paths that still have markers in a commit, or that are as git left them.
 * @param changed the paths in which the commit differs from git's automatic result
 */
export async function listUnresolved(
  checkout: Checkout,
  unmerged: readonly string[],
  sha: string,
  changed: readonly string[],
): Promise<string[]> {
  const marked = await listMarked(checkout, sha, unmerged);
  return unmerged.filter((path) => marked.includes(path) || !changed.includes(path));
}

/**
 * Returns the commits to compare. A file that was staged with its markers is compared with `tip`, because it differs
 * from git's automatic result only in the labels of the markers.
 */
export async function exposeMarkers(
  checkout: Checkout,
  { base, head }: CommitRange,
  tip: string,
  changed: readonly string[],
): Promise<CommitRange> {
  const marked = base === tip ? [] : await listMarked(checkout, base, await listMarked(checkout, head, changed));
  if (marked.length === 0) return { base, head };
  const env = { GIT_INDEX_FILE: join(checkout.scratch.home, 'base-index'), GIT_LITERAL_PATHSPECS: '1' };
  await checkout.run(['read-tree', base], { env });
  const paths = ['--pathspec-from-file=-', '--pathspec-file-nul'];
  await checkout.run(['reset', '--quiet', ...paths, tip], { env, input: marked.join('\0') });
  const parent = await commitTree(checkout, (await checkout.run(['write-tree'], { env })).trim(), [base]);
  return { base: parent, head: await commitTree(checkout, `${head}^{tree}`, [parent]) };
}

async function listMarked(checkout: Checkout, sha: string, paths: readonly string[]): Promise<string[]> {
  const marked: string[] = [];
  for (const path of paths)
    if (/^<{7,} /m.test((await checkout.query(['cat-file', 'blob', `${sha}:${path}`])) ?? '')) marked.push(path);
  return marked;
}

/** @throws MeshError `usage` if there are any paths */
export function rejectConflicts(paths: readonly string[]): void {
  if (paths.length === 0) return;
  const more = paths.length > MAX_NAMED_CONFLICTS ? ` and ${paths.length - MAX_NAMED_CONFLICTS} more` : '';
  const names = `${paths.slice(0, MAX_NAMED_CONFLICTS).join(', ')}${more}`;
  const problem = `${names} ${paths.length === 1 ? 'has an unresolved conflict' : 'have unresolved conflicts'}`;
  const fix = 'Resolve all conflicts, and mark the files as resolved with `git add` or `git rm`.';
  throw new MeshError('usage', { problem }, { fix });
}
