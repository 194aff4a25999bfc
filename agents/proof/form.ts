import * as z from 'zod';
import { EditPathSchema, ReplacementSchema } from '../develop/developer/form.ts';

const ProposedTestSchema = z.object({
  path: EditPathSchema,
  /** As the runner reports it. */
  name: z.string().min(1).max(200),
  /** A new file, or text that is appended to an existing one. */
  code: z.string().min(1),
});
export type ProposedTest = z.infer<typeof ProposedTestSchema>;

/** Has no command and no result: only code decides how a test runs, and what it shows. */
export const ProofAnswerSchema = z.object({
  verdict: z.enum(['test', 'wrong', 'untestable']),
  reason: z.string().max(2_000),
  test: ProposedTestSchema.nullable(),
  fix: z.array(ReplacementSchema.extend({ path: EditPathSchema })).max(10),
});
export type ProofAnswer = z.infer<typeof ProofAnswerSchema>;

export const PROOF_FORM = { name: 'proof', schema: ProofAnswerSchema };
