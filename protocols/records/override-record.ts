import * as z from 'zod';
import { EventIdSchema } from '../ids.ts';
import { RecordVersionSchema } from './version-schema.ts';

export const OVERRIDE_LIMITS = { reasonChars: 300, perPullRequest: 200 } as const;

const at = z.int().nonnegative();

/** A head with its full sha, on one base branch; one finding, by the id of its remark; or accepted files. */
const OverrideTargetSchema = z.union([
  z.object({ base: z.string(), head: z.string() }),
  z.object({ remark: z.string() }),
]);
export type OverrideTarget = z.infer<typeof OverrideTargetSchema>;

/**
 * compat: 0.6.0 reads, keeps and repeats such a target unchanged, as the dismissal of a finding that does not exist. It
 * would skip a new kind of target, and drop a new field when it repeats the record.
 */
const FILES_PREFIX = 'files:';

/** @param codes those of the accepted files */
export function toFilesTarget(codes: readonly string[]): OverrideTarget {
  return { remark: `${FILES_PREFIX}${codes.join()}` };
}

/** Returns the codes of the files that a target accepts; undefined if it is a head or a finding. */
export function getAcceptedCodes(target: OverrideTarget): string[] | undefined {
  const isFiles = 'remark' in target && target.remark.startsWith(FILES_PREFIX);
  return isFiles ? target.remark.slice(FILES_PREFIX.length).split(',') : undefined;
}

/** A person's decision that a head passes the check, that a finding does not count, or that files may stay unread (W14). */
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
