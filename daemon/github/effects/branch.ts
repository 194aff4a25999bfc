import type * as z from 'zod';
import { BranchBodySchema, BranchTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectTarget } from '../../../protocols/effects.ts';
import { hasCode } from '../../../protocols/errors.ts';
import { type Marker, withTrailer } from '../../../protocols/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../roles/ports/effects.ts';
import type { GitHub } from '../client.ts';
import { GitData, toTreeEntry } from '../git-data.ts';
import { decodeInput, splitRepository } from '../reply.ts';
import { buildRevertEntries } from '../revert-entries.ts';

type BranchBody = z.infer<typeof BranchBodySchema>;

/**
 * Creates or moves a branch, together with its commit (E1). The commit has the same sha whichever node creates it, and
 * the ref is created, or moved from the expected tip, only once: if the branch is already there, the effect is done.
 * REST cannot compare the old sha, but it moves a ref only forwards, and new commits are always based on the expected
 * tip, so no one's commits are lost.
 * https://docs.github.com/rest/git/refs
 */
export class BranchEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #github: GitHub;

  constructor({ github }: { readonly github: GitHub }) {
    this.#github = github;
  }

  async create(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { repository, branch } = decodeInput('branch', BranchTargetSchema, target);
    const spec = decodeInput('branch', BranchBodySchema, body);
    const git = new GitData({ place: splitRepository(repository), signal }, { github: this.#github });
    const commit = await writeCommit(git, spec, marker);
    if ('problem' in commit) return { outcome: 'conflict', problem: commit.problem };
    const ref = { id: commit.sha };
    const tip = await git.tip(branch);
    if (tip === commit.sha) return { outcome: 'exists', ref };
    if ((tip ?? null) !== spec.expected) {
      // The effect is done, and further commits have been added since.
      if (tip !== undefined && (await git.isAncestor(commit.sha, tip))) return { outcome: 'exists', ref };
      return { outcome: 'conflict', problem: describeTip(branch, tip, spec.expected) };
    }
    try {
      await (tip === undefined ? git.createBranch(branch, commit.sha) : git.moveBranch(branch, commit.sha));
      return { outcome: 'created', ref };
    } catch (error) {
      if (!hasCode(error, 'github-refused')) throw error;
      // The branch changed between the read and the write.
      const currentTip = await git.tip(branch);
      if (currentTip === commit.sha) return { outcome: 'exists', ref };
      return currentTip === tip
        ? Promise.reject(error)
        : { outcome: 'conflict', problem: describeTip(branch, currentTip, spec.expected) };
    }
  }
}

async function writeCommit(
  git: GitData,
  body: BranchBody,
  marker: Marker,
): Promise<{ sha: string } | { problem: string }> {
  if ('sha' in body) return { sha: body.sha };
  if ('commit' in body) {
    const { files, ...commit } = body.commit;
    return {
      sha: await git.write({ ...commit, message: withTrailer(commit.message, marker) }, files.map(toTreeEntry)),
    };
  }
  const { commit, ...revert } = body.revert;
  const reverted = await buildRevertEntries(git, commit, revert.parent);
  if ('problem' in reverted) return reverted;
  return { sha: await git.write({ ...revert, message: withTrailer(revert.message, marker) }, reverted.entries) };
}

function describeTip(branch: string, tip: string | undefined, expected: string | null): string {
  const state = tip === undefined ? 'does not exist' : `is at ${tip}`;
  return `the branch ${branch} ${state}, and ${expected === null ? 'nothing' : expected} was expected`;
}
