import * as z from 'zod';

/** The last message about a problem of `status` in one chat channel. Times are wall-clock milliseconds. */
export const PostedProblemSchema = z.object({
  channel: z.string(),
  /** Of the concern. */
  id: z.string(),
  /** Counts all messages about it, so of two entries the higher one holds. */
  number: z.int(),
  state: z.enum(['warning', 'error', 'closed']),
  at: z.number(),
  /** False until the channel has accepted the message. */
  isSent: z.boolean(),
  /** The start of its text. */
  summary: z.string(),
  /** Names of some nodes that reported it. */
  nodes: z.array(z.string()),
  /** Roughly when it was last reported. */
  seenAt: z.number(),
  /** Since it was opened. */
  reminders: z.int(),
  /** How often in a row it has returned soon after it was closed. */
  relapses: z.int(),
});
export type PostedProblem = z.infer<typeof PostedProblemSchema>;
