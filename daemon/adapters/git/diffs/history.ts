import { MeshError } from '#protocols/errors.ts';
import type { CommitHistory } from '#roles/ports/forge/diffs.ts';
import type { CommitRange } from '#roles/ports/forge/forge.ts';
import type { ScratchClone } from './scratch-clone.ts';

/** Fetch depths below both commits, tried in order. */
const FETCH_DEPTHS = [32, 256, 2_048, 16_384];
const MAX_COMMITS = 1_000;

/** Fetches commits without their files, as deep as is needed to know the merge base. @throws MeshError `git-failed` */
export async function loadCommitHistory(clone: ScratchClone, { base, head }: CommitRange): Promise<CommitHistory> {
  for (const depth of FETCH_DEPTHS) {
    await clone.fetch([base, head], `--depth=${depth}`, '--filter=tree:0');
    // If the history of one side is shallow, a nearer merge base may lie below the boundary.
    if (await isRangeShallow(clone, { base, head })) continue;
    const mergeBase = (await clone.run(['merge-base', base, head])).trim();
    return { mergeBase, commits: await listCommitsBetween(clone, { base, head }) };
  }
  const problem = `${base} and ${head} have no common ancestor within ${FETCH_DEPTHS.at(-1)} commits`;
  throw new MeshError(
    'git-failed',
    { what: 'merge-base', problem },
    { fix: 'Rebase the branch onto its base branch, or merge the base branch into it.' },
  );
}

/** In a shallow clone, a commit whose parents were not fetched looks like a root commit, except in its raw text. */
export async function isRangeShallow(clone: ScratchClone, { base, head }: CommitRange): Promise<boolean> {
  const roots = await clone.run(['rev-list', '--max-parents=0', `${base}...${head}`]);
  for (const sha of roots.split('\n').slice(0, -1)) {
    if (/^tree \w+\nparent /.test(await clone.run(['cat-file', 'commit', sha]))) return true;
  }
  return false;
}

export async function listCommitsBetween(
  clone: Pick<ScratchClone, 'run'>,
  { base, head }: CommitRange,
): Promise<CommitHistory['commits']> {
  const shas = (await clone.run(['rev-list', '--reverse', '--topo-order', head, `^${base}`])).split('\n').slice(0, -1);
  if (shas.length === 0) return { items: [], cut: false };
  const format = ['-z', '--no-walk=unsorted', '--no-mailmap', '--format=%H%n%an%n%B', '--stdin'];
  const log = await clone.run(['log', ...format], `${shas.slice(0, MAX_COMMITS).join('\n')}\n`);
  const items = log
    .split('\0')
    .slice(0, -1)
    .map((entry) => {
      const [sha = '', author = '', ...lines] = entry.split('\n');
      return { sha, message: lines.join('\n').trimEnd(), author };
    });
  return { items, cut: shas.length > MAX_COMMITS };
}
