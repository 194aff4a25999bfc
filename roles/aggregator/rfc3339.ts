const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/;

/**
 * Returns a payload's time, given in milliseconds or as text, in RFC 3339 form; undefined if it is invalid. Always
 * formats it again, because a text may look like a time without being one (30 February, an offset of 99 hours).
 */
export function toRfc3339(time: unknown): string | undefined {
  if (typeof time !== 'number' && !(typeof time === 'string' && RFC_3339.test(time))) return undefined;
  const date = new Date(time);
  const year = date.getUTCFullYear();
  return year >= 0 && year <= 9999 ? date.toISOString() : undefined;
}
