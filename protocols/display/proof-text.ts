/** Results of an attempt to reproduce a remark with a test, the most conclusive first. */
export const PROOF_RESULTS = ['reproduced', 'not-reproduced', 'not-run'] as const;
export type ProofResult = (typeof PROOF_RESULTS)[number];

export const PROOF_LABELS: Readonly<Record<ProofResult, string>> = {
  reproduced: 'reproduced',
  'not-reproduced': 'not reproduced',
  'not-run': 'could not be run',
};
