import * as z from 'zod';
import { SeveritySchema } from '../events/event.ts';

/** A person's decision that a finding does not count, although it is not fixed. */
export const DismissalSchema = z.object({
  /** override: by `/mindmesh override` · resolved: its thread was resolved · withdrawn: after an objection */
  how: z.enum(['override', 'resolved', 'withdrawn']),
  /** Login of the person who overrode, resolved or objected. */
  by: z.string(),
  /** Of an override, in the person's words. Untrusted. */
  reason: z.string().optional(),
  /** Number of the pull request on which it was decided, if that is another one. */
  pull: z.int().positive().optional(),
});
export type Dismissal = z.infer<typeof DismissalSchema>;

/** A dismissal on another pull request that covers a remark, because its code is the same. */
export const CarriedDismissalSchema = z.object({
  /** Id of the remark. */
  remark: z.string(),
  dismissal: DismissalSchema,
  /** The finding as the person knew it. */
  known: z.object({ severity: SeveritySchema, isWish: z.literal(true).optional() }),
});
export type CarriedDismissal = z.infer<typeof CarriedDismissalSchema>;

/** Types of the `action` records of a change in a finding's thread. Only the forge knows who resolved it. */
export const FINDING_RESOLVED = 'finding_resolved';
export const FINDING_REOPENED = 'finding_reopened';

/** Payload of both. */
export const ThreadChangeSchema = z.object({
  /** Login of the person who resolved the thread. Absent if it was reopened. */
  by: z.string().optional(),
  /** Id of the remark. */
  remark: z.string(),
  severity: SeveritySchema,
  title: z.string(),
  /** Orders the changes of one thread, from 0. */
  number: z.int().nonnegative(),
});
export type ThreadChange = z.infer<typeof ThreadChangeSchema>;
