import { createHash } from 'node:crypto';
import { MeshError } from '#protocols/errors.ts';
import type { Clone } from '#roles/ports/forge/clones.ts';
import type { TreeEntry } from './git-objects.ts';

interface Refusal {
  readonly problem: string;
  readonly fix: string;
}

/** `before..commit` is reverted on top of `parent`. */
interface Revert {
  readonly before: string;
  readonly commit: string;
  readonly parent: string;
}

/** Of all files whose lines are merged. GitHub receives them in one request. */
export const MAX_MERGED_BYTES = 4 * 2 ** 20;
const IDENTITY = 'mindmesh <mindmesh@mindmesh.invalid> 0 +0000';
const EXIT_CODES = { conflict: 1, usage: 129 } as const;

/** Returns the changes that `git revert` makes to `parent`. File contents go only back to the forge. */
export async function buildRevertEntries(
  clone: Clone,
  { commit, parent, ...range }: Omit<Revert, 'before'> & Partial<Revert>,
): Promise<{ readonly entries: readonly TreeEntry[] } | Refusal> {
  // compat: 0.5.0 stored reverts without `before`.
  const before = range.before ?? (await readFirstParent(clone, commit));
  if (before === undefined) return refuse(`${commit} is the root commit`);
  await clone.fetch([before, commit, parent], '--depth=1', '--filter=blob:none');
  // Without a later commit there is nothing to merge, so any version of git will do.
  const result = parent === commit ? before : await mergeRevert(clone, { before, commit, parent });
  if (typeof result !== 'string') return result;
  const entries = await listEntries(clone, result, { before, parent });
  if ('problem' in entries) return entries;
  if (entries.length === 0) return refuse('it is already reverted', 'No action is needed.');
  // Deletions come first, because a restored file may take the place of a directory.
  return { entries: entries.toSorted((a, b) => Number(b.sha === null) - Number(a.sha === null)) };
}

/** Returns the tree of the revert. */
async function mergeRevert(clone: Clone, { before, commit, parent }: Revert): Promise<string | Refusal> {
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
      'git on this node cannot merge it with the later commits',
      'Upgrade git to 2.38 or later, or revert it manually.',
    );
  if (code !== 0) throw new MeshError('git-failed', { what: 'merge-tree', problem });
  return tree;
}

/** Lists how `result` differs from `parent`. Only files that the forge does not have yet get their content. */
async function listEntries(
  clone: Clone,
  result: string,
  { before, parent }: Omit<Revert, 'commit'>,
): Promise<readonly TreeEntry[] | Refusal> {
  const listObjects = async (sha: string) => (await clone.run(['ls-tree', '-r', sha])).match(/\w+(?=\t)/g) ?? [];
  const stored = new Set([...(await listObjects(before)), ...(await listObjects(parent))]);
  const changes = await clone.run(['diff-tree', '-r', '-z', parent, result]);
  const entries: TreeEntry[] = [];
  let bytes = 0;
  for (const [, old = '', now = '', sha = '', path = ''] of changes.matchAll(/:(\d+) (\d+) \w+ (\w+) \w\0([^\0]+)/g)) {
    // Decoding replaces the bytes that are not UTF-8, in names and in contents.
    if (path.includes('\uFFFD')) return refuse(`the name of ${path} is not UTF-8`);
    const isDeleted = now === '000000';
    const mode = isDeleted ? old : now;
    const entry = { path, mode, type: mode === '160000' ? 'commit' : 'blob' };
    if (isDeleted || stored.has(sha)) {
      entries.push({ ...entry, sha: isDeleted ? null : sha });
      continue;
    }
    bytes += Number(await clone.run(['cat-file', '-s', sha]));
    if (bytes > MAX_MERGED_BYTES)
      return refuse(`a later commit changed ${path}, and the files to merge exceed ${MAX_MERGED_BYTES} bytes`);
    const content = await clone.run(['cat-file', 'blob', sha]);
    if (hashBlob(content) !== sha) return refuse(`a later commit changed ${path}, which is not UTF-8`);
    entries.push({ ...entry, content });
  }
  return entries;
}

async function readFirstParent(clone: Clone, commit: string): Promise<string | undefined> {
  await clone.fetch([commit], '--depth=1', '--filter=blob:none');
  // In a shallow clone, only the raw object lists the parents.
  return /^tree \w+\nparent (\w+)/.exec(await clone.run(['cat-file', 'commit', commit]))?.[1];
}

function hashBlob(content: string): string {
  return createHash('sha1')
    .update(`blob ${Buffer.byteLength(content)}\0${content}`)
    .digest('hex');
}

function refuse(problem: string, fix = 'Revert it manually.'): Refusal {
  return { problem, fix };
}
