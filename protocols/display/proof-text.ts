/** Results of an attempt to reproduce a remark with a test, the most conclusive first. */
export const PROOF_RESULTS = ['reproduced', 'not-reproduced', 'not-run'] as const;
export type ProofResult = (typeof PROOF_RESULTS)[number];

/** How a test fared at the base. `failed` includes a test of code that does not exist there. */
export const BASE_RESULTS = ['passed', 'failed', 'unknown'] as const;
export type BaseResult = (typeof BASE_RESULTS)[number];

/**
 * What people see, the most conclusive first. `observed` is the kind of `not-reproduced` whose test fails with the
 * change and passes with a fix, but is not confirmed by the base. Any new behaviour has such a test.
 */
export const PROOF_GRADES = ['reproduced', 'observed', 'not-reproduced', 'not-run'] as const;
export type ProofGrade = (typeof PROOF_GRADES)[number];

export const PROOF_LABELS: Readonly<Record<ProofGrade, string>> = {
  reproduced: 'reproduced',
  observed: 'behaviour observed',
  'not-reproduced': 'not reproduced',
  'not-run': 'could not be run',
};

interface GradedProof {
  readonly result: ProofResult;
  readonly atBase?: BaseResult;
}

export function gradeProof({ result, atBase }: GradedProof): ProofGrade {
  return result === 'not-reproduced' && (atBase === 'failed' || atBase === 'unknown') ? 'observed' : result;
}

export function labelProof(proof: GradedProof): string {
  return PROOF_LABELS[gradeProof(proof)];
}

/** Whether the test fails because the code behaves as the finding says, be that a defect or not. */
export function showsBehaviour(proof: GradedProof): boolean {
  return proof.result === 'reproduced' || gradeProof(proof) === 'observed';
}

/** Returns a count of the outcomes, so that each remark is in one grade. */
export function countGrade(
  grade: ProofGrade,
  { proofs, observed = 0 }: { readonly proofs?: Readonly<Record<ProofResult, number>>; readonly observed?: number },
): number {
  if (grade === 'observed') return observed;
  return (proofs?.[grade] ?? 0) - (grade === 'not-reproduced' ? observed : 0);
}
