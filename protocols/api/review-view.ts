import * as z from 'zod';
import { ReviewStateSchema } from '../work/review-state.ts';

/** The state of a pull request's review, worded for operators. */
export const ReviewViewSchema = ReviewStateSchema.extend({
  /** `reason` and `cause` in words. */
  why: z.string(),
  /** What an operator can do. Absent while the review needs no attention. */
  fix: z.string().optional(),
  generals: z.array(ReviewStateSchema.shape.generals.element.extend({ why: z.string() })),
});
export type ReviewView = z.infer<typeof ReviewViewSchema>;
