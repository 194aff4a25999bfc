import { Cron } from 'croner';
import { errorMessage } from '../errors.ts';
import { HOUR_MS } from '../time.ts';
import type { RouteSchedule } from '../work/cron.ts';

/**
 * Returns the schedule's first time after `after`, both in wall-clock milliseconds, or undefined if there is none.
 * Daylight saving time changes are handled as in Vixie cron.
 */
export function findNextTime(
  { cron, timeZone }: Pick<RouteSchedule, 'cron' | 'timeZone'>,
  after: number,
): number | undefined {
  // Without a callback, the library starts no timer.
  const calendar = new Cron(cron, { timezone: timeZone, mode: '5-part', fixedTimeRule: 'no-wildcard' });
  return calendar.nextRun(new Date(after))?.getTime();
}

/** Expressions have no year, so any time will do, and a fixed one gives every node the same result. */
const REFERENCE_TIME = Date.UTC(2024, 0, 1);

/** Returns a problem if the text is not a cron expression that ever fires. */
export function findCronProblem(cron: string): string | undefined {
  const example = 'use minute, hour, day, month and weekday, such as "0 8 * * MON-FRI"';
  // The library would parse a text with a colon as a single date.
  if (!/^(@\w+|[^\s:]+(\s+[^\s:]+){4})$/.test(cron)) return `is not a cron expression: ${example}`;
  try {
    return findNextTime({ cron, timeZone: 'UTC' }, REFERENCE_TIME) === undefined
      ? 'never fires, because the date does not exist'
      : undefined;
  } catch (error) {
    return `is not a cron expression (${errorMessage(error).replace(/^CronPattern: /, '')}): ${example}`;
  }
}

/** Whether a valid expression fires more often than this in an hour in which it fires. */
export function exceedsTimesPerHour(cron: string, limit: number): boolean {
  // The most frequent nickname is `@hourly`.
  if (cron.startsWith('@')) return limit < 1;
  const [minutes] = cron.split(/\s/, 1);
  const times = new Cron(`${minutes} * * * *`, { timezone: 'UTC', mode: '5-part' }).nextRuns(
    limit + 1,
    new Date(REFERENCE_TIME - 1_000),
  );
  return times.every((time) => time.getTime() < REFERENCE_TIME + HOUR_MS);
}

/**
 * Other abbreviations are ambiguous or surprising: to `Intl`, BST is Bangladesh, and EST has no daylight saving time.
 */
const CLEAR_ABBREVIATION = /^(?:UTC|UCT|GMT|[CEMW]ET|JST|PRC|RO[CK])$/i;

export const AMBIGUOUS_ZONE_MESSAGE = 'is an ambiguous abbreviation: write a time zone like Europe/Berlin';

export function isAmbiguousZone(timeZone: string): boolean {
  return /^[a-z]{3}$/i.test(timeZone) && !CLEAR_ABBREVIATION.test(timeZone);
}

export function isTimeZone(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}
