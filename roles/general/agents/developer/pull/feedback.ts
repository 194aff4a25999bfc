import * as z from 'zod';

const RemarkSchema = z.object({
  by: z.string(),
  text: z.string(),
  place: z.string().optional(),
  /** Id of the first comment of the review thread that it is in, where its answer goes. */
  thread: z.int().optional(),
});
export type Remark = z.infer<typeof RemarkSchema>;

const MergeSchema = z.object({
  /** The base branch, its newest commit, and its last one that the pull request has. */
  branch: z.string(),
  tip: z.string(),
  mergeBase: z.string(),
  /** Newest commit of the pull request. */
  head: z.string(),
  /** False if the pull request is only behind. */
  isConflict: z.boolean(),
  /** True if nothing else is to be done. */
  isAlone: z.boolean().optional(),
  /** Number of the first changes, which hold the files of the pull request. Absent until they are merged. */
  seeds: z.int().optional(),
  /** Files that got conflict markers. */
  conflicts: z.array(z.string()).optional(),
});
export type BaseMerge = z.infer<typeof MergeSchema>;

/** What to do on an open pull request: answer a person's remarks, repair it, or build a new text of its issue. */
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
  /** What the failed checks of the head report. */
  checks: z.string().optional(),
  /** Set if the commit also merges the base. */
  merge: MergeSchema.optional(),
  /** Begins the answer, in Markdown: why there is work that nobody asked for. */
  reason: z.string().optional(),
});
export type ReviewFeedback = z.infer<typeof ReviewSchema>;

/** Returns the threads that await an answer. The model knows each by its position, from 1. */
export function listThreads({ remarks }: Pick<ReviewFeedback, 'remarks'>): readonly number[] {
  return [...new Set(remarks.flatMap(({ thread }) => thread ?? []))];
}
