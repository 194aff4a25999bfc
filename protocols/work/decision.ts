import * as z from 'zod';

export const MAX_SEEN_CHARS = 200;

/** Fields of every request that approves, denies, retries or drops. */
export const decisionFields = {
  seen: z
    .string()
    .min(1)
    .max(MAX_SEEN_CHARS)
    .optional()
    .describe('The state that the person saw. If it has changed, the request fails with `state-changed`.'),
  /** Name of the person, for the record. */
  by: z.string().min(1).max(100).optional(),
};

export type DecisionFields = z.infer<z.ZodObject<typeof decisionFields>>;
