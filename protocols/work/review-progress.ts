import * as z from 'zod';

/**
 * Which files a partial review and the reviews before it have read, so that the next one can build on it. It lists no
 * paths, because a record could not hold those of a large change.
 */
export const ReviewProgressSchema = z.object({
  /** Digest of the sorted paths of the files that need a review. */
  files: z.string(),
  /** One character for each of these paths: `+` if the file was read in full. */
  read: z.string(),
  /** Set if a size limit ended the review: the characters in the patches of a change that is within that limit. */
  fittingChars: z.int().nonnegative().optional(),
});
export type ReviewProgress = z.infer<typeof ReviewProgressSchema>;
