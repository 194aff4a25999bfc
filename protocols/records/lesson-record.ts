import * as z from 'zod';
import { RecordVersionSchema } from './version-schema.ts';

export const LESSON_LIMITS = { textChars: 500, paths: 5, pathChars: 200, perRepository: 100 } as const;
export const LESSON_ID_DIGITS = 8;

const at = z.int().nonnegative();

/** A statement by a maintainer that later reviews of the repository take into account. */
export const LessonSchema = z.object({
  id: z.string().max(64),
  /** The name that the repository has in subjects (W1). */
  repository: z.string(),
  /** Complete sentences, in the author's words. */
  text: z.string().max(LESSON_LIMITS.textChars),
  /** Patterns of the files to which the lesson applies. Empty means all files. */
  paths: z.array(z.string().max(LESSON_LIMITS.pathChars)).max(LESSON_LIMITS.paths),
  /** Login of its author. */
  by: z.string(),
  /** The comment that it was taken from. */
  url: z.string(),
  taughtAt: at,
});
export type Lesson = z.infer<typeof LessonSchema>;

/** A lesson, or its tombstone (`forgotten`, without text), which is final. Rewritten to outlive the retention (L10). */
export const LessonRecordSchema = LessonSchema.extend({
  v: RecordVersionSchema,
  type: z.literal('lesson'),
  at,
  forgotten: z.object({ by: z.string(), at }).optional(),
});
export type LessonRecord = z.infer<typeof LessonRecordSchema>;
