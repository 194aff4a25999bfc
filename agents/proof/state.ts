import * as z from 'zod';
import { ProofSchema } from '#protocols/work/proof.ts';
import { EMPTY_TRANSCRIPT, TranscriptSchema } from '../runtime/loop/transcript.ts';
import { ProofAnswerSchema } from './form.ts';

/** The finding to prove. Its lines are those of the head. */
export const ClaimSchema = z.object({
  id: z.string(),
  title: z.string(),
  detail: z.string(),
  path: z.string(),
  line: z.int().optional(),
  /** Exactly what the remark offers. */
  suggestion: z.object({ line: z.int(), endLine: z.int(), replacement: z.string() }).optional(),
});
export type Claim = z.infer<typeof ClaimSchema>;

/** The results of the checks of the environment at this commit, by package. */
const ChecksSchema = z.record(
  z.string(),
  z.object({
    /** Why its tests cannot run. */
    problem: z.string().optional(),
    /** The command with which an existing test passed. */
    command: z.string().optional(),
  }),
);

export const ProofStateSchema = z.object({
  claim: ClaimSchema,
  commits: z.object({ head: z.string(), base: z.string() }),
  next: z.enum(['think', 'act', 'judge']),
  /** Empty until the first turn. */
  prompt: TranscriptSchema.shape.messages,
  transcript: TranscriptSchema,
  model: z.string().optional(),
  /** The answer that is judged next. */
  answer: ProofAnswerSchema.optional(),
  /** Number of judged tests. */
  attempts: z.int(),
  /** The result of the last of them, which stands if no better one follows. */
  last: ProofSchema.optional(),
  /** The same, if a test failed because of the environment and none has shown anything since. */
  blocked: ProofSchema.optional(),
  checks: ChecksSchema.optional(),
});
export type ProofState = z.infer<typeof ProofStateSchema>;

/** @param checks those of the previous proof at the same commits */
export function createProofState(
  claim: Claim,
  commits: ProofState['commits'],
  checks?: ProofState['checks'],
): ProofState {
  // With `leftAt`, the time budget starts at the first step.
  return {
    claim,
    commits,
    checks,
    next: 'think',
    prompt: [],
    transcript: { ...EMPTY_TRANSCRIPT, leftAt: 0 },
    attempts: 0,
  };
}
