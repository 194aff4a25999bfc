import * as z from 'zod';

/** A reviewer that a Markdown file defines. The check waits for it, even if no node runs it. */
export const DefinedReviewerSchema = z.object({
  general: z.string(),
  /** Its file is part of the applied set. */
  isApplied: z.literal(true).optional(),
  /** It reviews only some paths, so it is no evidence for other files. */
  hasPaths: z.literal(true).optional(),
  /** A service answers for it. */
  hasService: z.literal(true).optional(),
});
export type DefinedReviewer = z.infer<typeof DefinedReviewerSchema>;

/** How definitions changed the reviewers of a head (W12). */
export const DefinedReviewSchema = z.object({
  /** Digest of the routes that decided. */
  routes: z.string().optional(),
  reviewers: z.array(DefinedReviewerSchema),
  /** Reviewers that the head would get without the applied set. */
  omitted: z.array(z.string()),
  /** Reviewers whose model or clusters a route of the applied set chose. */
  restricted: z.array(z.string()),
});
export type DefinedReview = z.infer<typeof DefinedReviewSchema>;
