import { Cron } from 'croner';
import { errorMessage } from '../../protocols/errors.ts';
import type { RouteSchedule } from '../../protocols/work/cron.ts';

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

/** Returns a problem if the text is not a cron expression that ever fires. */
export function findCronProblem(cron: string): string | undefined {
  const example = 'use minute, hour, day, month and weekday, such as "0 8 * * MON-FRI"';
  // The library would parse a text with a colon as a single date.
  if (!/^(@\w+|[^\s:]+(\s+[^\s:]+){4})$/.test(cron)) return `is not a cron expression: ${example}`;
  try {
    return findNextTime({ cron, timeZone: 'UTC' }, Date.now()) === undefined
      ? 'never fires, because the date does not exist'
      : undefined;
  } catch (error) {
    return `is not a cron expression (${errorMessage(error).replace(/^CronPattern: /, '')}): ${example}`;
  }
}

/**
 * Other abbreviations are ambiguous or surprising: to `Intl`, BST is Bangladesh, and EST has no daylight saving time.
 */
const CLEAR_ABBREVIATION = /^(?:UTC|UCT|GMT|[CEMW]ET|JST|PRC|RO[CK])$/i;

export function isTimeZone(timeZone: string): boolean {
  if (/^[a-z]{3}$/i.test(timeZone) && !CLEAR_ABBREVIATION.test(timeZone)) return false;
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}
