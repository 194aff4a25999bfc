import { type Proof, ProofSchema, REMARK_PROVED } from '#protocols/work/proof.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadRecordedActions, type Recorded } from '#roles/replica/queries/subject-actions.ts';

export const PROOF_ID_PREFIX = 'proof-';

export type RecordedProof = Recorded<Proof>;

/** Returns every attempt to prove a remark of a pull request, oldest first. */
export async function loadProofs(subject: string, tables: Tables): Promise<readonly RecordedProof[]> {
  const kind = { idPrefix: PROOF_ID_PREFIX, type: REMARK_PROVED, schema: ProofSchema };
  return (await loadRecordedActions(subject, kind, tables)).map(requireBase);
}

// compat: 0.2.0 records `reproduced` for any test that passes with a fix, and has no `atBase`.
function requireBase(proof: RecordedProof): RecordedProof {
  if (proof.result !== 'reproduced' || proof.atBase !== undefined) return proof;
  if (proof.passedWith?.kind === 'base') return { ...proof, atBase: 'passed' };
  const reason = `A new test fails, and passes with a fix. An older version of mindmesh ran it, and did not require it to pass at the base. ${proof.reason}`;
  return { ...proof, result: 'not-reproduced', atBase: 'unknown', reason: reason.trim(), passedWith: undefined };
}
