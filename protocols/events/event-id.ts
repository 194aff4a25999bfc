import type { $brand } from 'zod';

/**
 * `<source>:<delivery id>`. The schema uses the same pattern; it is separate because a listener thread does not load
 * the schema.
 */
export const EVENT_ID = /^[a-z][a-z0-9-]*:[\x21-\x7e]{1,200}$/;

/** Follows the source `replay` in the id of a review's retry (W10). */
export const RETRY_ID_PREFIX = 'owed-';

export function isEventId(text: string): text is string & $brand<'EventId'> {
  return EVENT_ID.test(text);
}
