import * as z from 'zod';

/** Lines of a file at the reviewed commit. They count from 1, and include `to`. */
const CodePlaceSchema = z.object({
  path: z.string(),
  from: z.int().positive(),
  to: z.int().positive(),
  /** The lines are those of the file before the change. */
  isBase: z.literal(true).optional(),
});
export type CodePlace = z.infer<typeof CodePlaceSchema>;

/** The code outside the diff that a reviewer was shown. The check of findings reads it again. */
export const ShownCodeSchema = z.object({
  /** In its prompt. */
  given: z.array(CodePlaceSchema),
  /** In the results of its tools. */
  fetched: z.array(CodePlaceSchema),
});
export type ShownCode = z.infer<typeof ShownCodeSchema>;
