import * as z from 'zod';
import { PROOF_RESULTS, type ProofResult } from '../display/proof-text.ts';
import { ActionRecordSchema } from './agent-records.ts';
import { KeptEndingSchema } from './alert-ending.ts';
import { AuditLineSchema } from './audit-line.ts';
import { ExposureSchema } from './experiment-records.ts';
import { RecordVersionSchema } from './version-schema.ts';

/**
 * Possible outcomes of a remark. Each occurs at most once, and they are not exclusive. `rejected`: dropped by the
 * verification of findings, so never posted. `resolved`: a person resolved its thread. `withdrawn`: the mesh retracted
 * it as wrong.
 */
export const REMARK_OUTCOMES = [
  'posted',
  'fixed',
  'resolved',
  'objected',
  'withdrawn',
  'thumbsUp',
  'thumbsDown',
  'rejected',
] as const;
export type RemarkOutcome = (typeof REMARK_OUTCOMES)[number];

const at = z.int().nonnegative();

/** The outcomes of a remark that one node knows of. */
export const RemarkOutcomesSchema = z.object({
  /** The pull request, as `acme/app#7`. */
  subject: z.string(),
  /** Short id of the remark. */
  id: z.string(),
  /** Wall clock of its first outcome. All its outcomes count on that day. */
  since: at,
  /** The first general that found it. Like `model` and `language`, empty if it is not known. */
  general: z.string(),
  /** `offline-rules` if no model was used. */
  model: z.string(),
  language: z.string(),
  repository: z.string(),
  /** Names of `REMARK_OUTCOMES`, of `PROOF_GRADES`, or of a later version. */
  outcomes: z.array(z.string()),
  /** Wall clock of the last closing of the pull request after which its thread was read. */
  closedAt: at.optional(),
});
export type RemarkOutcomes = z.infer<typeof RemarkOutcomesSchema>;

/** A remark that was proved more than once counts with its most conclusive result. */
export function findProofResult({ outcomes }: RemarkOutcomes): ProofResult | undefined {
  return PROOF_RESULTS.find((result) => outcomes.includes(result));
}

/** Records about one remark are merged, so any node may repeat what another has recorded. */
export const OutcomesRecordSchema = z.object({
  v: RecordVersionSchema,
  at,
  type: z.literal('outcomes'),
  remarks: z.array(RemarkOutcomesSchema),
  /** Outcomes of the tasks of variants. */
  trials: z.array(ExposureSchema).optional(),
  /** People's decisions, which the audit keeps as long as outcomes. */
  decisions: z.array(AuditLineSchema).optional(),
  /** How alerts have ended. */
  endings: z.array(KeptEndingSchema).optional(),
  /** Subject of a group of alerts that its sender has just reported as still firing. */
  reminded: z.string().optional(),
  /** Old actions about the findings of open pull requests. As records of their own they would look new to followers. */
  actions: z.array(ActionRecordSchema).optional(),
});
export type OutcomesRecord = z.infer<typeof OutcomesRecordSchema>;

/** The lists of that record, which carry the rows that outlive the retention. */
export type OutcomeField = 'remarks' | 'trials' | 'decisions' | 'endings' | 'actions';
export type OutcomeItem<F extends OutcomeField> = NonNullable<OutcomesRecord[F]>[number];

export const OutcomeCountsSchema = z.record(z.enum(REMARK_OUTCOMES), z.int().nonnegative());
export type OutcomeCounts = z.infer<typeof OutcomeCountsSchema>;

export function buildOutcomeCounts(count: (outcome: RemarkOutcome) => number): OutcomeCounts {
  // The cast is safe: every key is present, but `fromEntries` loses the key type.
  return Object.fromEntries(REMARK_OUTCOMES.map((outcome) => [outcome, count(outcome)])) as OutcomeCounts;
}
