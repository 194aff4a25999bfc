import { BranchBodySchema, BranchTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Clones } from '#roles/ports/forge/clones.ts';
import { setBranch } from '../../shared/branches/set-branch.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput, splitRepository } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { GitData } from '../git-data.ts';

interface BranchParts {
  readonly github: GitHub;
  readonly clones: Clones;
  /** True for an App, whose commits GitHub signs. */
  readonly isSigned: boolean;
}

/**
 * Creates or moves a branch, together with its commit (E1). If the branch already has the commit, the effect is done.
 * REST cannot compare the old sha, but it only fast-forwards a ref, and new commits are always based on the expected
 * tip. So no commits are lost, and if two nodes each create the commit, only one succeeds.
 * https://docs.github.com/rest/git/refs
 */
export async function writeBranch(
  { github, clones, isSigned }: BranchParts,
  { target, marker, body, signal }: Creation,
): Promise<CreationOutcome> {
  const { repository, branch } = decodeInput('branch', BranchTargetSchema, target);
  const spec = decodeInput('branch', BranchBodySchema, body);
  const git = new GitData({ place: splitRepository(repository), signal }, { github, clones });
  return setBranch(git, branch, spec, { marker, isSigned });
}
