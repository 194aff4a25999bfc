import { hasCategory } from '#protocols/errors.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { GitObjects } from './git-objects.ts';
import { type BranchBody, prepareTip, type Signing } from './new-tip.ts';

/** Creates a branch, or moves it from the expected tip. If it has the commit already, the effect is done (E1). */
export async function setBranch(
  git: GitObjects,
  branch: string,
  spec: BranchBody,
  signing: Signing,
): Promise<CreationOutcome> {
  const wanted = await prepareTip(spec, signing, git);
  if ('problem' in wanted) return { outcome: 'conflict', ...wanted };
  const explain = async (tip: string | undefined): Promise<CreationOutcome> => {
    const id = tip === undefined ? undefined : await wanted.findIn(tip);
    if (id !== undefined) return { outcome: 'exists', ref: { id } };
    const fix = 'revert' in spec ? 'Use that branch, or delete it and try again.' : undefined;
    return { outcome: 'conflict', problem: describeTip(branch, tip, spec.expected), ...(fix && { fix }) };
  };
  const tip = await git.tip(branch);
  if ((tip ?? null) !== spec.expected) return explain(tip);
  const sha = await wanted.write();
  if (sha === tip) return { outcome: 'exists', ref: { id: sha } };
  try {
    await (tip === undefined ? git.createBranch(branch, sha) : git.moveBranch(branch, sha, tip));
    return { outcome: 'created', ref: { id: sha } };
  } catch (error) {
    if (!hasCategory(error, 'refused') && !hasCategory(error, 'forbidden')) throw error;
    // The branch changed between the read and the write.
    const currentTip = await git.tip(branch);
    return currentTip === tip ? Promise.reject(error) : explain(currentTip);
  }
}

function describeTip(branch: string, tip: string | undefined, expected: string | null): string {
  const state = tip === undefined ? 'does not exist' : `is at ${tip}`;
  return `the branch ${branch} ${state}, but was expected ${expected === null ? 'not to exist' : `at ${expected}`}`;
}
