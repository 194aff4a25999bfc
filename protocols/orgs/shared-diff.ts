import * as z from 'zod';
import { FileModeSchema } from '../repositories/file-mode.ts';

export const SHARED_DIFF_LIMITS = {
  /** The diff as JSON. */
  bytes: 128 * 1024,
  /** The diff and the rest of its event. Encrypted, they have to fit into one record of the partner. */
  eventBytes: 176 * 1024,
  files: 300,
} as const;

const count = z.int().nonnegative();

/** The change of a pull request as one org shows it to another. */
export const SharedDiffSchema = z.object({
  /** The most relevant first. */
  files: z
    .array(
      z.object({
        path: z.string(),
        previousPath: z.string().optional(),
        status: z.enum(['added', 'removed', 'modified', 'renamed', 'other']),
        mode: FileModeSchema.optional(),
        previousMode: FileModeSchema.optional(),
        additions: count,
        deletions: count,
        /** Unified diff without file headers. */
        patch: z.string().optional(),
        isBinary: z.literal(true).optional(),
        /** Its patch is not included. */
        isOmitted: z.literal(true).optional(),
      }),
    )
    .max(SHARED_DIFF_LIMITS.files),
  /** The change has more files than are listed. */
  isCut: z.boolean(),
});
export type SharedDiff = z.infer<typeof SharedDiffSchema>;
