import { DAY_MS, HOUR_MS } from '../../protocols/time.ts';

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: HOUR_MS, d: DAY_MS };
/**
 * For example `x-ratelimit-reset-tokens` of OpenAI or `anthropic-ratelimit-input-tokens-reset` of Anthropic. The header
 * for the remaining amount has `remaining` instead of `reset`.
 */
const RESET_HEADER = /^(x|anthropic)-ratelimit-.*\breset\b/;

/**
 * Returns the wall time from which a provider accepts requests again. Without a `retry-after`, this is the latest reset
 * of the limits that are used up.
 * https://developers.openai.com/api/docs/guides/rate-limits, https://platform.claude.com/docs/en/api/rate-limits
 */
export function parseRetryAt(headers: Headers | undefined, now: number): number | undefined {
  if (headers === undefined) return undefined;
  const ms = Number(headers.get('retry-after-ms') ?? Number.NaN);
  if (ms >= 0) return now + ms;
  const retryAfter = headers.get('retry-after');
  const retryAt =
    retryAfter === null ? undefined : parseTime(/^[\d.]+$/.test(retryAfter) ? `${retryAfter}s` : retryAfter, now);
  if (retryAt !== undefined) return retryAt;
  const times = [...headers].flatMap(([name, value]) => {
    const isExhausted =
      RESET_HEADER.test(name) && Number(headers.get(name.replace('reset', 'remaining')) ?? Number.NaN) === 0;
    return isExhausted ? (parseTime(value, now) ?? []) : [];
  });
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Parses a duration such as `6m0s`, `1.5s` or `20ms`, or a date. */
function parseTime(text: string, now: number): number | undefined {
  const parts = [...text.matchAll(/([\d.]+)(ms|[smhd])/g)];
  if (parts.length > 0 && parts.map(([part]) => part).join('') === text) {
    return now + parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNITS_MS[unit] ?? 0), 0);
  }
  const at = Date.parse(text);
  return Number.isNaN(at) ? undefined : at;
}
