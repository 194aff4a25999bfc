import { createHash } from 'node:crypto';
import { MeshError } from '#protocols/errors.ts';
import type { Clone } from '#roles/ports/forge/clones.ts';
import type { TreeEntry } from './git-objects.ts';

export type RevertResult =
  { readonly entries: readonly TreeEntry[] } | { readonly problem: string; readonly fix: string };

/** Of all files whose lines are merged. GitHub receives them in one request. */
export const MAX_MERGED_BYTES = 4 * 2 ** 20;
export const MANUAL_FIX = 'Revert it manually.';
const IDENTITY = 'mindmesh <mindmesh@mindmesh.invalid> 0 +0000';
const EXIT_CODES = { conflict: 1, usage: 129 } as const;

/**
 * Returns the changes that `git revert` of `before..commit` makes to `parent`. File contents go only back to the forge.
 * @param stored the shas of files that the forge already has
 */
export async function mergeRevert(
  clone: Clone,
  { before, commit, parent }: Readonly<Record<'before' | 'commit' | 'parent', string>>,
  stored: ReadonlySet<TreeEntry['sha']>,
): Promise<RevertResult> {
  const refuse = (problem: string, fix = MANUAL_FIX) => ({ problem, fix });
  await clone.fetch([before, commit, parent], '--depth=1', '--filter=blob:none');
  // Two children of `commit` have it as their merge base. `merge-tree --merge-base` requires git 2.40.
  const toChild = async (sha: string) => {
    const tree = (await clone.run(['rev-parse', `${sha}^{tree}`])).trim();
    const text = `tree ${tree}\nparent ${commit}\nauthor ${IDENTITY}\ncommitter ${IDENTITY}\n\n`;
    return (await clone.run(['hash-object', '-w', '-t', 'commit', '--stdin'], text)).trim();
  };
  const sides = [await toChild(parent), await toChild(before)];
  const { code, stdout, problem } = await clone.attempt(['merge-tree', '--write-tree', '--name-only', '-z', ...sides]);
  // Git adds `~SHA` to a file that collides with a directory.
  const [tree = '', conflicted] = stdout.replaceAll(/~\w{40}\0/g, '\0').split('\0');
  if (code === EXIT_CODES.conflict && tree !== '')
    return refuse(`it conflicts with a later commit${conflicted ? ` in ${conflicted}` : ''}`);
  if (code === EXIT_CODES.usage)
    return refuse(
      'a later commit changed its files',
      'Upgrade git on this node to 2.38 or later, or revert it manually.',
    );
  if (code !== 0) throw new MeshError('git-failed', { what: 'merge-tree', problem });
  const changes = await clone.run(['diff-tree', '-r', '-z', parent, tree]);
  const entries: TreeEntry[] = [];
  let bytes = 0;
  for (const [, old = '', now = '', sha = '', path = ''] of changes.matchAll(/:(\d+) (\d+) \w+ (\w+) \w\0([^\0]+)/g)) {
    const isDeleted = now === '000000';
    const mode = isDeleted ? old : now;
    const entry = { path, mode, type: mode === '160000' ? 'commit' : 'blob' };
    if (isDeleted || stored.has(sha)) {
      entries.push({ ...entry, sha: isDeleted ? null : sha });
      continue;
    }
    bytes += Number(await clone.run(['cat-file', '-s', sha]));
    if (bytes > MAX_MERGED_BYTES)
      return refuse(
        `it conflicts with a later commit in ${path}, and the files to merge exceed ${MAX_MERGED_BYTES} bytes`,
      );
    const content = await clone.run(['cat-file', 'blob', sha]);
    // Decoding replaces the bytes that are not UTF-8.
    if (
      createHash('sha1')
        .update(`blob ${Buffer.byteLength(content)}\0${content}`)
        .digest('hex') !== sha
    )
      return refuse(`it conflicts with a later commit in ${path}, which is not UTF-8`);
    entries.push({ ...entry, content });
  }
  return { entries };
}
