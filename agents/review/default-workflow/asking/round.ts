import * as z from 'zod';
import { EventIdSchema } from '#protocols/ids.ts';

const ChildSchema = z.object({
  id: EventIdSchema,
  general: z.string(),
  cluster: z.string().optional(),
  partner: z.string().optional(),
  tokens: z.int().nonnegative().optional(),
});
export type Child = z.infer<typeof ChildSchema>;

/** The questions of one turn. They are checkpointed before they are sent, so that a repeated step sends the same. */
export const RoundSchema = z.object({
  /** Wall clock. */
  deadline: z.int().nonnegative(),
  calls: z.array(
    z.object({
      /** Position among the calls of the turn. */
      index: z.int().nonnegative(),
      question: z.string(),
      children: z.array(ChildSchema),
      /** Why some or all addressees are not asked. */
      problems: z.array(z.string()),
    }),
  ),
});
export type Round = z.infer<typeof RoundSchema>;
