import { findRunObstacle } from '#agents/develop/developer/fix/obstacles.ts';
import type { HandlerParts } from '#agents/handlers.ts';
import { loadProofs } from '#agents/review/queries/proofs.ts';
import type { ReviewFinding } from '#protocols/api/review.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Proof } from '#protocols/work/proof.ts';
import type { ReviewTarget, TargetParts } from '../target.ts';
import { type ProofRun, proveFindings } from './prove-findings.ts';
import { prepareWorkspaces } from './workspaces.ts';

interface CheckedReview extends Pick<ProofRun, 'event' | 'remarks' | 'onProgress'> {
  readonly findings: readonly ReviewFinding[];
}

/**
 * Returns the function that adds proofs to the findings of a review. Refuses before the review is paid for.
 * @throws MeshError `usage` for code that may not run (T6), `sandbox-missing`
 */
export async function openProver(target: ReviewTarget, targetParts: TargetParts) {
  const { pull, forge, change } = target;
  const { signal } = targetParts;
  const obstacle = change.kind === 'pull-request' && (await findRunObstacle(pull, { forge }, signal));
  if (obstacle) {
    const problem = `--prove does not run the code of ${change.name}, because ${obstacle}`;
    const fix = 'Omit --prove. If the author has write permission, set a token that can read permissions.';
    throw new MeshError('usage', { problem }, { fix });
  }
  const withWorkspaces = await prepareWorkspaces(target, targetParts);
  return async ({ findings, ...review }: CheckedReview, parts: HandlerParts) => {
    const { model, syntax } = parts;
    if (!model || !syntax) throw new MeshError('internal', { problem: 'a proof requires a model and the parsers' });
    const notes = await proveFindings({ ...review, pull, withWorkspaces, signal }, { ...parts, forge, model, syntax });
    const proofs = await loadProofs(review.event.subject, parts.tables);
    return { findings: addProofs(findings, proofs), proofs, notes };
  };
}

/** Reproduced findings come first. */
function addProofs(findings: readonly ReviewFinding[], proofs: readonly Proof[]): readonly ReviewFinding[] {
  const rank = ({ proof }: ReviewFinding) => (proof?.result === 'reproduced' ? 0 : 1);
  return findings
    .map((finding) => {
      const found = proofs.find(({ remark }) => remark === finding.id);
      if (found === undefined) return finding;
      const { result, atBase, reason, test, passedWith, model, usage } = found;
      return { ...finding, proof: { result, atBase, reason, test, passedWith, model, usage } };
    })
    .toSorted((a, b) => rank(a) - rank(b));
}
