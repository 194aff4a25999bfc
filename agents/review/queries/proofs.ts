import { type Proof, ProofSchema, REMARK_PROVED } from '../../../protocols/work/proof.ts';
import type { Tables } from '../../../roles/ports/store/tables.ts';
import { loadRecordedActions, type Recorded } from '../../../roles/replica/queries/subject-actions.ts';

export const PROOF_ID_PREFIX = 'proof-';

export type RecordedProof = Recorded<Proof>;

/** Returns every attempt to prove a remark of a pull request, oldest first. */
export function loadProofs(subject: string, tables: Tables): Promise<readonly RecordedProof[]> {
  return loadRecordedActions(subject, { idPrefix: PROOF_ID_PREFIX, type: REMARK_PROVED, schema: ProofSchema }, tables);
}
