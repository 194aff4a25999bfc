import type { CodeChange } from '#protocols/work/code-read.ts';
import type { CommitDifference, LinkedCommit } from '#roles/ports/code/own-commits.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../context/gate/forge-methods.ts';

/** A commit at which a change may end. */
export interface Candidate extends LinkedCommit {
  /** It is on the chain of first parents, and not within a merged branch. */
  readonly isMainline: boolean;
  readonly isUndone?: true;
}

export type Change = Omit<CodeChange, 'paths'>;

interface Source {
  readonly repository: string;
  readonly forge: SealedForge;
  readonly signal: AbortSignal;
}

/** The subjects that forges give to merged and squashed pull requests. */
const MERGE_SUBJECT = /^Merge pull request |\(#\d+\)$/;

/**
 * Returns the commits at which a change may end, newest first. Within merged branches, only those count that look like a
 * merged pull request, as when `develop` is released.
 */
export function listCandidates({ added, removed }: CommitDifference): readonly Candidate[] {
  const select = (commits: readonly LinkedCommit[]) => {
    let next = commits[0]?.sha;
    return commits.flatMap((commit) => {
      const isMainline = commit.sha === next;
      if (isMainline) [next] = commit.parents;
      return isMainline || MERGE_SUBJECT.test(commit.message) ? [{ ...commit, isMainline }] : [];
    });
  };
  return [...select(added.items), ...select(removed.items).map((each) => ({ ...each, isUndone: true as const }))];
}

/** Groups the first candidates into at most `limit` changes. `used`: how many candidates these cover. */
export async function groupCommits(
  candidates: readonly Candidate[],
  limit: number,
  source: Source,
): Promise<{ readonly changes: readonly Change[]; readonly used: number }> {
  const changes: Change[] = [];
  let used = 0;
  for (let commit = candidates[0]; commit !== undefined && changes.length < limit; commit = candidates[used]) {
    const pull = await findPull(commit, source);
    const commits = pull === undefined ? [commit] : await listRebased(commit, candidates.slice(used), pull, source);
    used += commits.length;
    // The enclosing merge covers it.
    if (pull === undefined && !commit.isMainline) continue;
    changes.push({
      base: commits.at(-1)?.parents[0] ?? commit.sha,
      head: commit.sha,
      title: pull?.title ?? commit.message,
      author: pull?.author ?? commit.author,
      pull: pull && { number: pull.number, url: pull.url },
      isUndone: commit.isUndone,
    });
  }
  return { changes, used };
}

async function findPull({ sha, isMainline }: Candidate, { repository, forge, signal }: Source) {
  const merged = (await forge.pullRequestsOf({ repository, sha }, signal)).items.filter((pull) => pull.merged);
  return merged.find(({ mergeSha }) => mergeSha === sha) ?? (isMainline ? merged[0] : undefined);
}

/**
 * Returns the commits that a pull request put on its base, newest first: several after a rebase or a fast-forward. A
 * rebase changes their hashes, so they are recognised by their subjects.
 * @param candidates begin with `last`
 */
async function listRebased(
  last: Candidate,
  candidates: readonly Candidate[],
  { number }: ForgePullRequest,
  { repository, forge, signal }: Source,
): Promise<readonly Candidate[]> {
  if (last.parents.length > 1 || candidates[1]?.sha !== last.parents[0]) return [last];
  const { items } = await forge.commits({ repository, number }, signal);
  const subjects = items.map(({ message }) => message.split('\n', 1)[0]).toReversed();
  const commits: Candidate[] = [];
  let position = -1;
  for (const commit of candidates) {
    const isParent = commit === last || commit.sha === commits.at(-1)?.parents[0];
    // A rebase drops merges and empty commits, so subjects may be skipped.
    position = subjects.indexOf(commit.message, position + 1);
    if (!isParent || position < 0) break;
    // An earlier pull request may end with the same subject.
    const other = commit === last ? undefined : await findPull(commit, { repository, forge, signal });
    if (other !== undefined && other.number !== number) break;
    commits.push(commit);
  }
  return commits.length > 0 ? commits : [last];
}
