import { BranchBodySchema, BranchTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import { setBranch } from '../../shared/branches/set-branch.ts';
import { decodeInput, splitRepository } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { GitData } from '../git-data.ts';

export interface BranchEffectOptions {
  /** True for an App, whose commits GitHub signs. */
  readonly isSigned?: boolean;
}

/**
 * Creates or moves a branch, together with its commit (E1). If the branch already has the commit, the effect is done.
 * REST cannot compare the old sha, but it only fast-forwards a ref, and new commits are always based on the expected
 * tip. So no commits are lost, and if two nodes each create the commit, only one succeeds.
 * https://docs.github.com/rest/git/refs
 */
export class BranchEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #github: GitHub;
  readonly #isSigned: boolean;

  constructor({ github }: { readonly github: GitHub }, { isSigned = false }: BranchEffectOptions = {}) {
    this.#github = github;
    this.#isSigned = isSigned;
  }

  async create(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { repository, branch } = decodeInput('branch', BranchTargetSchema, target);
    const spec = decodeInput('branch', BranchBodySchema, body);
    const git = new GitData({ place: splitRepository(repository), signal }, { github: this.#github });
    return setBranch(git, branch, spec, { marker, isSigned: this.#isSigned });
  }
}
