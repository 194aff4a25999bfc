import * as z from 'zod';

/** A pull request, or a commit without one. Its diff is that from `base` to `head`. */
const CodeChangeSchema = z.object({
  base: z.string(),
  head: z.string(),
  title: z.string(),
  author: z.string(),
  pull: z.object({ number: z.int().positive(), url: z.string() }).optional(),
  /** The first of its changed files, without excluded ones. */
  paths: z.array(z.string()),
  /** Only the old commit has it, as after a rollback. */
  isUndone: z.literal(true).optional(),
});
export type CodeChange = z.infer<typeof CodeChangeSchema>;

const ShownLinesSchema = z.object({ path: z.string(), from: z.int(), to: z.int() });
export type ShownLines = z.infer<typeof ShownLinesSchema>;

/** What one call of a code tool showed to an investigation. Commits are full hashes, and texts are masked. */
export const CodeReadSchema = z.object({
  kind: z.enum(['changes', 'diff', 'file', 'search']),
  repository: z.string(),
  /** Absent for a file and a search, which read only `to`. */
  from: z.string().optional(),
  to: z.string(),
  /** For `changes`: the two ends as the model named them, such as tags. */
  asked: z.object({ from: z.string(), to: z.string() }).optional(),
  /** The prefix of those tags, if no version tag of the repository has another. */
  solePrefix: z.string().optional(),
  /** The files whose lines were shown. */
  paths: z.array(z.string()),
  /** For a diff and a file: which lines, numbered as in `to`. */
  lines: z.array(ShownLinesSchema).optional(),
  /** For a diff: those of `lines` that it adds, or that border on a removal. */
  changedLines: z.array(ShownLinesSchema).optional(),
  /** Other changes or files of the range were not shown. */
  isPartial: z.literal(true).optional(),
  changes: z.array(CodeChangeSchema).optional(),
});
export type CodeRead = z.infer<typeof CodeReadSchema>;
