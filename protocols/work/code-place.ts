import * as z from 'zod';

/** Lines of a file at the reviewed commit. They count from 1, and include `to`. */
export const CodePlaceSchema = z.object({
  path: z.string(),
  from: z.int().positive(),
  to: z.int().positive(),
  /** The lines are those of the file before the change. */
  isBase: z.literal(true).optional(),
});
export type CodePlace = z.infer<typeof CodePlaceSchema>;
