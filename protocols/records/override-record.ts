import * as z from 'zod';
import { EventIdSchema } from '../ids.ts';
import { RecordVersionSchema } from './version-schema.ts';

export const OVERRIDE_LIMITS = { reasonChars: 300, perPullRequest: 200 } as const;

const at = z.int().nonnegative();

/** A head with its full sha, on one base branch; or one finding, by the id of its remark. */
const OverrideTargetSchema = z.union([
  z.object({ base: z.string(), head: z.string() }),
  z.object({ remark: z.string() }),
]);
export type OverrideTarget = z.infer<typeof OverrideTargetSchema>;

/** A person's decision that a head passes the check, or that a finding does not count (W14). */
export const OverrideFieldsSchema = z.object({
  target: OverrideTargetSchema,
  /** Login of the person. */
  by: z.string(),
  /** One masked line in the person's words. Untrusted: escape it wherever it is shown. */
  reason: z.string().max(OVERRIDE_LIMITS.reasonChars),
  /** The event of the comment. */
  eventId: EventIdSchema,
  /** When the comment was received. Unlike `at`, it is the same in every repeat of the record. */
  decidedAt: at,
});

/** Repeated to outlive the retention (L10). */
export const OverrideRecordSchema = OverrideFieldsSchema.extend({
  v: RecordVersionSchema,
  type: z.literal('override'),
  at,
  subject: z.string(),
});
export type OverrideRecord = z.infer<typeof OverrideRecordSchema>;
