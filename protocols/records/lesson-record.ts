import * as z from 'zod';
import { WIRE_VERSION } from '../names.ts';

export const LESSON_LIMITS = { textChars: 500, paths: 5, pathChars: 200, perRepository: 100 } as const;
export const LESSON_ID_DIGITS = 8;

const at = z.int().nonnegative();

/** What somebody who may approve has taught the reviewers of one repository. */
export const LessonSchema = z.object({
  id: z.string().max(64),
  /** The name that the repository has in subjects (W1). */
  repository: z.string(),
  /** Whole sentences of its author. */
  text: z.string().max(LESSON_LIMITS.textChars),
  /** Patterns of the files that it is about. None: all files. */
  paths: z.array(z.string().max(LESSON_LIMITS.pathChars)).max(LESSON_LIMITS.paths),
  /** Login of its author. */
  by: z.string(),
  /** The comment that it was taken from. */
  url: z.string(),
  taughtAt: at,
});
export type Lesson = z.infer<typeof LessonSchema>;

/** A lesson, or with `forgotten` and without text its end, which is final. Repeated to outlive the retention (L10). */
export const LessonRecordSchema = LessonSchema.extend({
  v: z.literal(WIRE_VERSION),
  type: z.literal('lesson'),
  at,
  forgotten: z.object({ by: z.string(), at }).optional(),
});
export type LessonRecord = z.infer<typeof LessonRecordSchema>;
