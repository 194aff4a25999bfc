import * as z from 'zod';

/** Human-readable type of a key's value, where the schema alone does not convey it. */
export const TYPE_HINTS = z.registry<{ readonly takes: string }>();

export const TOKEN_COUNT_HINT = 'token count';
export const SECRET_TYPE_HINT = '{file: PATH} or {env: NAME}';
export const INLINE_SECRET_MESSAGE = `must not contain the secret itself: use ${SECRET_TYPE_HINT}`;

/** A list for which people may write a single value. */
export function listOf<T extends z.ZodType>(item: T) {
  return z.preprocess((value) => (value === undefined || Array.isArray(value) ? value : [value]), z.array(item));
}
