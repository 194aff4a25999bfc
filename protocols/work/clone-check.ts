// How the job of a run has its clone checked for excluded files. The job can read the repository, and the node knows the rules.

import * as z from 'zod';

const FileSchema = z.object({ path: z.string(), content: z.base64() });

/** The job repeats its request with what the response needs, until the response needs nothing. */
export const CloneCheckSchema = z.object({
  /** Names the repository in errors. */
  repository: z.string().max(500),
  /** Of the default branch. */
  settings: FileSchema,
  /** All files of the commit that is checked. */
  paths: z.array(z.string()).optional(),
  /** The start of each file that was needed so far. */
  files: z.array(FileSchema).default([]),
});
export type CloneCheck = z.infer<typeof CloneCheckSchema>;

export interface CloneNeeds {
  /** `paths`, or the paths of further `files`. */
  readonly needs?: 'paths' | readonly string[];
}
