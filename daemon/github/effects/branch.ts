import { BranchBodySchema, BranchTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectTarget } from '../../../protocols/effects.ts';
import { hasCode } from '../../../protocols/errors.ts';
import type { Marker } from '../../../protocols/marker.ts';
import type { CreationOutcome, ExactAdapter } from '../../../roles/ports/effects.ts';
import { decodeInput, splitRepository } from '../../forge/rest.ts';
import type { GitHub } from '../client.ts';
import { GitData } from '../git-data.ts';
import { prepareTip } from '../new-tip.ts';

export interface BranchEffectOptions {
  /** True for an App, whose commits GitHub signs. */
  readonly isSigned?: boolean;
}

/**
 * Creates or moves a branch, together with its commit (E1). The ref is created, or moved from the expected tip, only
 * once: if the branch has the commit already, the effect is done. REST cannot compare the old sha, but it moves a ref
 * only forwards, and new commits are always based on the expected tip, so no one's commits are lost, and of two nodes
 * that each made the commit only one succeeds.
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
    const wanted = await prepareTip(spec, { marker, isSigned: this.#isSigned }, git);
    if ('problem' in wanted) return { outcome: 'conflict', problem: wanted.problem };
    const explain = async (tip: string | undefined): Promise<CreationOutcome> => {
      const id = tip === undefined ? undefined : await wanted.findIn(tip);
      if (id !== undefined) return { outcome: 'exists', ref: { id } };
      return { outcome: 'conflict', problem: describeTip(branch, tip, spec.expected) };
    };
    const tip = await git.tip(branch);
    if ((tip ?? null) !== spec.expected) return explain(tip);
    const sha = await wanted.write();
    if (sha === tip) return { outcome: 'exists', ref: { id: sha } };
    try {
      await (tip === undefined ? git.createBranch(branch, sha) : git.moveBranch(branch, sha));
      return { outcome: 'created', ref: { id: sha } };
    } catch (error) {
      if (!hasCode(error, 'github-refused')) throw error;
      // The branch changed between the read and the write.
      const currentTip = await git.tip(branch);
      return currentTip === tip ? Promise.reject(error) : explain(currentTip);
    }
  }
}

function describeTip(branch: string, tip: string | undefined, expected: string | null): string {
  const state = tip === undefined ? 'does not exist' : `is at ${tip}`;
  return `the branch ${branch} ${state}, and ${expected === null ? 'nothing' : expected} was expected`;
}
