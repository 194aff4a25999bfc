import * as z from 'zod';

/** The response to every failed request (RFC 9457). Programs compare `code`, people read `detail` and `fix`. */
export const ProblemSchema = z.object({
  type: z.string(),
  title: z.string(),
  status: z.int(),
  detail: z.string(),
  /** Path of the request. */
  instance: z.string().optional(),
  code: z.string(),
  fix: z.string(),
  /** True if the same request may succeed later. */
  retryable: z.boolean(),
  /** With `state-changed`: send this as `seen` to decide anyway. Absent if nothing is left to decide. */
  current: z.string().optional(),
  /** The log has more under this id. */
  requestId: z.string().optional(),
});
export type Problem = z.infer<typeof ProblemSchema>;
