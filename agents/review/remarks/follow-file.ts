import type { ChangedFile, CommitRange } from '#roles/ports/forge/forge.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { fetchChangedFiles } from '../../repository/diff/changed-files.ts';
import { fetchPushedFiles, type ReviewScope } from '../../repository/diff/scope.ts';
import type { EarlierRemark } from './earlier-remarks.ts';

/**
 * Marks remarks whose file is no longer in the pull request as renamed or reverted.
 * @param commitsAt returns the commits of the review that was made at a head
 */
export async function trackFileChanges(
  earlier: readonly EarlierRemark[],
  { change, isCut }: ReviewScope,
  commitsAt: (head: string) => CommitRange,
  toolContext: ToolContext,
): Promise<EarlierRemark[]> {
  const { forge, signal } = toolContext;
  const isLost = ({ path, state }: EarlierRemark) =>
    path !== undefined && state !== 'settled' && !change.some((file) => file.path === path);
  const followed = new Map<EarlierRemark, EarlierRemark>();
  if (forge === undefined || isCut) return [...earlier];
  for (const [head, remarks] of Map.groupBy(earlier.filter(isLost), (each) => each.head)) {
    const filesAtHead = await unlessRefused(
      fetchChangedFiles({ ...toolContext, commits: commitsAt(head) }, forge),
      signal,
    );
    const moves = [...(await fetchPushedFiles(head, toolContext, forge)), ...change];
    for (const remark of remarks) {
      const old = filesAtHead?.items.find(({ path }) => path === remark.path);
      if (old === undefined) continue;
      const pathNow = findRenamedPath(old, moves, change);
      followed.set(remark, pathNow === undefined ? { ...remark, isReverted: true } : { ...remark, pathNow });
    }
  }
  return earlier.map((each) => followed.get(each) ?? each);
}

/** After a force push the forge reports no rename, but the patch is the same. */
function findRenamedPath(old: ChangedFile, moves: readonly ChangedFile[], change: readonly ChangedFile[]) {
  const moved = moves.find(({ previousPath }) => previousPath === old.path);
  return (moved ?? change.find(({ patch }) => patch !== undefined && patch === old.patch))?.path;
}
