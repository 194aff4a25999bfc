import { BranchBodySchema, BranchTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { withoutHost } from '#protocols/repositories/repository-name.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Clones } from '#roles/ports/forge/clones.ts';
import { setBranch } from '../../shared/branches/set-branch.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { decodeInput } from '../../shared/rest.ts';
import { CloneObjects } from '../clone-objects.ts';

/**
 * Creates or moves a branch with git (E1). Gitea's API cannot write a merge commit or the mode of a file, and does not
 * compare the old tip.
 */
export async function writeBranch(
  clones: Clones,
  { target, marker, body, signal }: Creation,
): Promise<CreationOutcome> {
  const { repository, branch } = decodeInput('branch', BranchTargetSchema, target);
  const spec = decodeInput('branch', BranchBodySchema, body);
  return clones.withClone(withoutHost(repository), signal, (clone) =>
    setBranch(new CloneObjects(clone), branch, spec, { marker, isSigned: false }),
  );
}
