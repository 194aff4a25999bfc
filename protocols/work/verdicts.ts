import * as z from 'zod';
import { UsageSchema } from './result.ts';

/** Type of the `action` records that judge remarks on a pull request after they were found. */
export const REMARKS_JUDGED = 'remarks_judged';

const VerdictSchema = z.object({
  /** Id of the remark. */
  remark: z.string(),
  /**
   * rejected: the code does not support the remark · merged: it duplicates the remark `into` · withdrawn: an objection
   * was right · wrong-fix: the remark is valid, but its suggested replacement does not fix the problem
   */
  outcome: z.enum(['rejected', 'merged', 'withdrawn', 'wrong-fix']),
  into: z.string().optional(),
  /** For operators of the mesh, not for the public. */
  title: z.string(),
  reason: z.string(),
});
export type Verdict = z.infer<typeof VerdictSchema>;

/**
 * Payload of such a record: a verification of findings, or a withdrawal. An empty one marks the start of a
 * verification.
 */
export const JudgementSchema = z.object({
  /** Of a withdrawal: login of the person who objected. It repeats the record's `actor`, for readers of the audit. */
  by: z.string().optional(),
  /**
   * Ids of the remarks that were submitted for verification. Those without a verdict are kept. None is verified twice.
   */
  remarks: z.array(z.string()),
  verdicts: z.array(VerdictSchema),
  /** Ids of the remarks that the model compared, earlier ones included. They are distinct unless a verdict merges them. */
  compared: z.array(z.string()).optional(),
  /** At the start of a verification: how long it may take. */
  timeoutMs: z.number().positive().optional(),
  /** How many of the remarks no model has verified, and why. */
  unchecked: z.object({ count: z.int().positive(), problem: z.string() }).optional(),
  /** No model was asked, because a verification could neither have unblocked a merge nor found a duplicate. */
  isSkipped: z.literal(true).optional(),
  model: z.string().optional(),
  usage: UsageSchema.optional(),
});
export type Judgement = z.infer<typeof JudgementSchema>;
