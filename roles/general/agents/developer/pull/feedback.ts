import * as z from 'zod';

const RemarkSchema = z.object({
  by: z.string(),
  text: z.string(),
  place: z.string().optional(),
  /** Id of the first comment of the review thread that it is in, where its answer goes. */
  thread: z.int().optional(),
});
export type Remark = z.infer<typeof RemarkSchema>;

/** What to answer on an open pull request: a person's remarks, or a newly approved text of its issue. */
export const ReviewSchema = z.object({
  /** Number of the pull request. */
  number: z.int(),
  generationId: z.string(),
  /** A person's remarks, then those of the generals on the same commit. Empty if the reason is a new issue text. */
  remarks: z.array(RemarkSchema),
  /** Files that the pull request changes. */
  paths: z.array(z.string()),
  /** The conversation before the remarks, oldest first. */
  talk: z.array(RemarkSchema).optional(),
  /** What the model is told of comments that it does not see. */
  omissions: z.array(z.string()).optional(),
  /** True if nothing was asked below the pull request. */
  isInThreads: z.boolean().optional(),
});
export type ReviewFeedback = z.infer<typeof ReviewSchema>;

/** Returns the threads that await an answer. The model knows each by its position, from 1. */
export function listThreads({ remarks }: Pick<ReviewFeedback, 'remarks'>): readonly number[] {
  return [...new Set(remarks.flatMap(({ thread }) => thread ?? []))];
}
