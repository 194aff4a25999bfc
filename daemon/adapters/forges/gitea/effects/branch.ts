import { BranchBodySchema, BranchTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import type { Marker } from '../../../../../protocols/effects/marker.ts';
import { withoutHost } from '../../../../../protocols/repositories/repository-name.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import type { Clones } from '../../../../../roles/ports/forge/clones.ts';
import { setBranch } from '../../shared/branches/set-branch.ts';
import { decodeInput } from '../../shared/rest.ts';
import { CloneObjects } from '../clone-objects.ts';

/**
 * Creates or moves a branch with git (E1). Gitea's API cannot write a merge commit or the mode of a file, and does not
 * compare the old tip.
 */
export class BranchEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #clones: Clones;

  constructor(clones: Clones) {
    this.#clones = clones;
  }

  async create(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const { repository, branch } = decodeInput('branch', BranchTargetSchema, target);
    const spec = decodeInput('branch', BranchBodySchema, body);
    return this.#clones.withClone(withoutHost(repository), signal, (clone) =>
      setBranch(new CloneObjects(clone), branch, spec, { marker, isSigned: false }),
    );
  }
}
