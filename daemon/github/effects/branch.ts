import type * as z from 'zod';
import { BranchBodySchema, BranchTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectTarget } from '../../../protocols/effects.ts';
import { hasCode } from '../../../protocols/errors.ts';
import { type Marker, withTrailer } from '../../../protocols/marker.ts';
import type { Creation, ExactAdapter } from '../../../roles/ports/effects.ts';
import type { GitHub } from '../client.ts';
import { entryOf, GitData } from '../git-data.ts';
import { decodeInput, placeOf } from '../reply.ts';
import { revertEntries } from '../revert-entries.ts';

type Body = z.infer<typeof BranchBodySchema>;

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

  async create(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<Creation> {
    const { repository, branch } = decodeInput('branch', BranchTargetSchema, target);
    const given = decodeInput('branch', BranchBodySchema, body);
    const git = new GitData({ place: placeOf(repository), signal }, { github: this.#github });
    const made = await shaOf(git, given, marker);
    if ('problem' in made) return { outcome: 'conflict', problem: made.problem };
    const ref = { id: made.sha };
    const tip = await git.tip(branch);
    if (tip === made.sha) return { outcome: 'exists', ref };
    if ((tip ?? null) !== given.expected) {
      // The effect is done, and further commits have been added since.
      if (tip !== undefined && (await git.isAncestor(made.sha, tip))) return { outcome: 'exists', ref };
      return { outcome: 'conflict', problem: describeTip(branch, tip, given.expected) };
    }
    try {
      await (tip === undefined ? git.createBranch(branch, made.sha) : git.moveBranch(branch, made.sha));
      return { outcome: 'created', ref };
    } catch (error) {
      if (!hasCode(error, 'github-refused')) throw error;
      // The branch changed between the read and the write.
      const now = await git.tip(branch);
      if (now === made.sha) return { outcome: 'exists', ref };
      return now === tip
        ? Promise.reject(error)
        : { outcome: 'conflict', problem: describeTip(branch, now, given.expected) };
    }
  }
}

async function shaOf(git: GitData, body: Body, marker: Marker): Promise<{ sha: string } | { problem: string }> {
  if ('sha' in body) return { sha: body.sha };
  if ('commit' in body) {
    const { files, ...commit } = body.commit;
    return { sha: await git.write({ ...commit, message: withTrailer(commit.message, marker) }, files.map(entryOf)) };
  }
  const { commit, ...revert } = body.revert;
  const found = await revertEntries(git, commit, revert.parent);
  if ('problem' in found) return found;
  return { sha: await git.write({ ...revert, message: withTrailer(revert.message, marker) }, found.entries) };
}

function describeTip(branch: string, tip: string | undefined, expected: string | null): string {
  const is = tip === undefined ? 'does not exist' : `is at ${tip}`;
  return `the branch ${branch} ${is}, and ${expected === null ? 'nothing' : expected} was expected`;
}
