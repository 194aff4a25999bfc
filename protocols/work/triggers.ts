import * as z from 'zod';

/** Of one general in one repository. Untrusted authors have their own share, so they cannot use up that of members. */
export const MAX_STARTS_PER_HOUR = { trusted: 30, untrusted: 10 } as const;

/** The command of a Markdown general, as of the decision about a comment. */
export const DefinedCommandSchema = z.object({
  name: z.string(),
  general: z.string(),
  title: z.string(),
  /** Whether the other conditions of its `when` match the comment. */
  applies: z.boolean(),
});
export type DefinedCommand = z.infer<typeof DefinedCommandSchema>;

/** The generals whose hourly limit an event counts against. None of them reviews. */
export const CountedStartSchema = z.object({
  generals: z.array(z.string()),
  /** The repository, and whether the author is trusted. */
  share: z.string(),
  /** Events with the same cause count once. */
  cause: z.string(),
});

/** A general that a route chose, and that was not started (T13). */
export const WithheldSchema = z.object({
  general: z.string(),
  /** `limit`, `loop`, `command` or `permission`. Newer versions may add values. */
  reason: z.string(),
  limit: z.int().optional(),
});
export type Withheld = z.infer<typeof WithheldSchema>;
