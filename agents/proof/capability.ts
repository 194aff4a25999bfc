import type { Capability } from '#roles/orchestrator/capability.ts';
import { ProofWatch } from './mesh/proof-watch.ts';

/** Reproduces findings with tests. A general starts at `mesh/handler.ts`, and `judge.ts` decides what a test shows. */
export const PROOF_CAPABILITY: Capability = {
  name: 'proof',
  followers: [ProofWatch],
};
