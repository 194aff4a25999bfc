const ISO_LIKE =
  /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d(?:[.,]\d+)?)? ?(?:Z|UTC|([+-]\d\d):?(\d\d)?(?: [A-Z]{3,5})?)?$/i;
const RFC_2822 = /^(?:\w{3}, )?\d\d? \w{3} \d{4} \d\d:\d\d:\d\d (?:GMT|UTC|[+-]\d{4})$/;
/** As seconds this is the year 5138, as milliseconds 1973. */
const MIN_MILLISECONDS = 1e11;

/**
 * Converts the time formats of scripts and databases to RFC 3339: a space for the `T`, no seconds, an offset like
 * `+0000` or none (UTC), RFC 2822, or Unix time. Anything else is returned unchanged.
 */
export function asRfc3339(time: unknown): unknown {
  if (typeof time === 'number') return new Date(time < MIN_MILLISECONDS ? time * 1_000 : time).toJSON() ?? time;
  if (typeof time !== 'string') return time;
  if (RFC_2822.test(time)) return new Date(time).toJSON() ?? time;
  const [, day, minute, seconds = ':00', hours, minutes = '00'] = ISO_LIKE.exec(time) ?? [];
  if (day === undefined) return time;
  return `${day}T${minute}${seconds.replace(',', '.')}${hours === undefined ? 'Z' : `${hours}:${minutes}`}`;
}
