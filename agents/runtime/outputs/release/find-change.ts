import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';

/** A commit that the forge attributes to a merged pull request stands for that pull request. */
export type ChangeName = { readonly pullRequest: number } | { readonly commit: string };

/** The commits `before..commit` of a branch. */
export interface Change {
  /** The number of the pull request, or the start of the sha. */
  readonly id: string;
  /** As a text refers to it: `#7` or the start of the sha. */
  readonly name: string;
  readonly title: string;
  readonly branch: string;
  /** The current tip of the branch. */
  readonly tip: string;
  readonly before: string;
  readonly commit: string;
}

type FoundChange = Change | { readonly refusal: string };

/** Finds the commits that a change added to its branch, or says why they cannot be reverted. */
export async function findChange(
  repository: string,
  change: ChangeName,
  forge: SealedForge,
  signal: AbortSignal,
): Promise<FoundChange> {
  if ('pullRequest' in change)
    return findMerged(await forge.pullRequest({ repository, number: change.pullRequest }, signal), forge, signal);
  const branch = (await forge.names?.({ repository }, signal))?.defaultBranch;
  const activity = await forge.activity?.({ repository }, signal);
  const tip = branch === undefined ? undefined : await forge.tip({ repository, branch }, signal);
  const found = tip === undefined ? undefined : await activity?.commit(change.commit, tip);
  const commit = found?.sha ?? change.commit;
  const pulls = (await forge.pullRequestsOf({ repository, sha: commit }, signal)).items.filter(({ merged }) => merged);
  const pull = pulls.find(({ mergeSha }) => mergeSha === commit) ?? pulls[0];
  if (pull !== undefined) return findMerged(pull, forge, signal);
  const id = commit.slice(0, 12);
  if (found === undefined || branch === undefined || tip === undefined)
    return { refusal: `${id} is not on the default branch.` };
  const [before, ...merged] = found.parents;
  // After `git pull`, the second parent has the work of others.
  if (before === undefined || merged.length > 0)
    return { refusal: `${id} is a merge or the first commit, and has no pull request. Revert it manually.` };
  return { id, name: id, title: found.message.split('\n', 1)[0] ?? '', branch, tip, before, commit };
}

async function findMerged(pull: ForgePullRequest, forge: SealedForge, signal: AbortSignal): Promise<FoundChange> {
  const { repository, number, title, base, mergeSha: commit } = pull;
  const name = `#${number}`;
  if (!pull.merged || commit === undefined) return { refusal: `${name} is not merged, so there is nothing to revert.` };
  const tip = await forge.tip({ repository, branch: base.ref }, signal);
  if (tip === undefined) return { refusal: `${name} was merged into the branch ${base.ref}, which no longer exists.` };
  const before = await forge.baseBeforeMerge?.(pull, signal);
  if (before === undefined)
    return { refusal: `Cannot tell which commits of ${base.ref} belong to ${name}. Revert it manually.` };
  return { id: String(number), name, title, branch: base.ref, tip, before, commit };
}
