import * as z from 'zod';
import { UsageSchema } from './result.ts';

/** Type of the `action` records that judge remarks on a pull request after they were found. */
export const REMARKS_JUDGED = 'remarks_judged';

const VerdictSchema = z.object({
  /** Id of the remark. */
  remark: z.string(),
  /**
   * rejected: the code does not bear it out · merged: it is the same problem as the remark `into` · withdrawn: an
   * objection was right · wrong-fix: it stands, but its replacement does not mend it
   */
  outcome: z.enum(['rejected', 'merged', 'withdrawn', 'wrong-fix']),
  into: z.string().optional(),
  /** For operators of the mesh, not for the public. */
  title: z.string(),
  reason: z.string(),
});
export type Verdict = z.infer<typeof VerdictSchema>;

/** The payload of such a record: a check of findings, or a withdrawal. An empty one says that a check has begun. */
export const JudgementSchema = z.object({
  /** Ids of the remarks that a check was asked about. Those without a verdict stand, and none is checked again. */
  remarks: z.array(z.string()),
  verdicts: z.array(VerdictSchema),
  /** How many of them no model has judged, and why. */
  unchecked: z.object({ count: z.int().positive(), problem: z.string() }).optional(),
  model: z.string().optional(),
  usage: UsageSchema.optional(),
});
export type Judgement = z.infer<typeof JudgementSchema>;
