import type { ChangedFile, CommitRange } from '../../ports/forge.ts';
import type { Site } from '../context/tool-context.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { changedFilesOf } from '../diff/changed-files.ts';
import { pushedSince, type Scope } from '../diff/scope.ts';
import type { Earlier } from './earlier.ts';

/**
 * Adds to remarks what became of their files, if the pull request no longer has them: renamed, or reverted.
 * @param commitsAt returns the commits of the review that was made at a head
 */
export async function withFilesFollowed(
  earlier: readonly Earlier[],
  { change, isCut }: Scope,
  commitsAt: (head: string) => CommitRange,
  site: Site,
): Promise<Earlier[]> {
  const { forge, signal } = site;
  const isLost = ({ path, state }: Earlier) =>
    path !== undefined && state !== 'settled' && !change.some((file) => file.path === path);
  const followed = new Map<Earlier, Earlier>();
  if (forge === undefined || isCut) return [...earlier];
  for (const [head, remarks] of Map.groupBy(earlier.filter(isLost), (each) => each.head)) {
    const then = await unlessRefused(changedFilesOf({ ...site, commits: commitsAt(head) }, forge), signal);
    const moves = [...(await pushedSince(head, site, forge)), ...change];
    for (const remark of remarks) {
      const old = then?.items.find(({ path }) => path === remark.path);
      if (old === undefined) continue;
      const pathNow = renamedTo(old, moves, change);
      followed.set(remark, pathNow === undefined ? { ...remark, isReverted: true } : { ...remark, pathNow });
    }
  }
  return earlier.map((each) => followed.get(each) ?? each);
}

/** After a forced push the forge knows no rename, but the patch is the same. */
function renamedTo(old: ChangedFile, moves: readonly ChangedFile[], change: readonly ChangedFile[]) {
  const moved = moves.find(({ previousPath }) => previousPath === old.path);
  return (moved ?? change.find(({ patch }) => patch !== undefined && patch === old.patch))?.path;
}
