import * as z from 'zod';
import { UsageSchema } from '#protocols/work/result.ts';
import { ReviewSchema } from '../pull/feedback.ts';

export const MAX_SUGGESTIONS = 20;

/** The model's answer when it may only suggest changes. */
export const ProposalSchema = z.object({
  suggestions: z
    .array(
      z.object({
        path: z.string().min(1).max(300),
        /** First and last line of the new version. */
        line: z.int().positive(),
        endLine: z.int().positive(),
        /** Empty to delete the lines. */
        replacement: z.string().max(8_000),
        why: z.string().max(1_000),
      }),
    )
    .max(MAX_SUGGESTIONS),
  notes: z.string().max(8_000),
});
export type Proposal = z.infer<typeof ProposalSchema>;

/** State of a fix that runs nothing. */
export const SuggestionStateSchema = z.object({
  review: ReviewSchema,
  /** The commits that the suggestions are for. */
  head: z.string(),
  base: z.object({ ref: z.string(), sha: z.string() }),
  /** Why no commit is pushed; follows "because". */
  obstacle: z.string(),
  answer: z
    .object({
      proposal: ProposalSchema,
      model: z.string(),
      usage: UsageSchema,
      /** Changed files that the model did not see in full. */
      unread: z.int(),
    })
    .optional(),
});
export type SuggestionState = z.infer<typeof SuggestionStateSchema>;
