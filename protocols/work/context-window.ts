import * as z from 'zod';

/** A context window that neither a catalog nor the model's server states: a guess, or the account's rate limit. */
export const AssumedContextSchema = z.object({
  /** `PROVIDER/MODEL` */
  model: z.string(),
  tokens: z.int(),
  /** `tokens` is the account's limit of tokens per minute, which is lower than the model's window. */
  isRateLimit: z.boolean().optional(),
});
export type AssumedContext = z.infer<typeof AssumedContextSchema>;

/** Type of the audit action with a `ContextFull`. */
export const CONTEXT_FULL = 'context-full';

/** How the size of the context window limited a task. */
export const ContextFullSchema = z.object({
  /** Number of tool results that were removed from the conversation. */
  removed: z.int().optional(),
  /** The model had to answer without further tool calls. */
  toolsEnded: z.boolean().optional(),
  /** The diff did not fit into one prompt. */
  isSplit: z.boolean().optional(),
  assumed: AssumedContextSchema.optional(),
});
export type ContextFull = z.infer<typeof ContextFullSchema>;
