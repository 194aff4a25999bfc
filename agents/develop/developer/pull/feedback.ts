import * as z from 'zod';

const RemarkSchema = z.object({
  by: z.string(),
  text: z.string(),
  place: z.string().optional(),
  /** Id of the first comment in its review thread, where the reply is posted. */
  thread: z.int().optional(),
});
export type Remark = z.infer<typeof RemarkSchema>;

const MergeSchema = z.object({
  /** The base branch, its latest commit, and the merge base. */
  branch: z.string(),
  tip: z.string(),
  mergeBase: z.string(),
  /** Newest commit of the pull request. */
  head: z.string(),
  /** False if the pull request is only behind. */
  isConflict: z.boolean(),
  /** True if nothing else is to be done. */
  isAlone: z.boolean().optional(),
  /** Number of leading changes that hold the files of the pull request. Absent before the merge. */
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
  /** Its base and head when the work started, so that a later push does not change the diff. */
  commits: z.object({ base: z.string(), head: z.string() }).optional(),
  /** A person's remarks, then those of the generals on the same commit. Empty if the reason is a new issue text. */
  remarks: z.array(RemarkSchema),
  /** Files that the pull request changes. */
  paths: z.array(z.string()),
  /** The conversation before the remarks, oldest first. */
  talk: z.array(RemarkSchema).optional(),
  /** In place of `talk` if the work answers nobody: what people who may approve have requested, ready for a prompt. */
  requests: z.string().optional(),
  /** The developer's own notes in the description. Absent if they may not be replaced. */
  description: z.string().optional(),
  /** Notes for the model about omitted comments. */
  omissions: z.array(z.string()).optional(),
  /** True if all requests are in review threads. */
  isInThreads: z.boolean().optional(),
  /** Output of the failed checks on the head. */
  checks: z.string().optional(),
  /** Set if the commit also merges the base. */
  merge: MergeSchema.optional(),
  /** Number of leading changes that add the tests of proofs. */
  proofSeeds: z.int().optional(),
  /** Markdown that starts the reply and explains why the developer acted without a request. */
  reason: z.string().optional(),
});
export type ReviewFeedback = z.infer<typeof ReviewSchema>;

export function isNamedIn({ remarks }: Pick<ReviewFeedback, 'remarks'>, path: string): boolean {
  return remarks.some(({ text, place = '' }) => `${place} ${text}`.includes(path));
}

/** Returns the threads that await an answer. The model knows each by its position, from 1. */
export function listThreads({ remarks }: Pick<ReviewFeedback, 'remarks'>): readonly number[] {
  return [...new Set(remarks.flatMap(({ thread }) => thread ?? []))];
}
