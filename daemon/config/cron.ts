import { Cron } from 'croner';
import { errorMessage } from '../../protocols/errors.ts';
import type { RouteSchedule } from '../../protocols/work/cron.ts';

/**
 * Returns the first time of a schedule after a given one, both wall-clock milliseconds; undefined if none follows.
 * Changes of daylight saving time are treated as Vixie cron does.
 */
export function findNextTime(
  { cron, timeZone }: Pick<RouteSchedule, 'cron' | 'timeZone'>,
  after: number,
): number | undefined {
  // Without a function it starts no timer.
  const calendar = new Cron(cron, { timezone: timeZone, mode: '5-part', fixedTimeRule: 'no-wildcard' });
  return calendar.nextRun(new Date(after))?.getTime();
}

/** Returns why a text is no cron expression that ever fires; undefined if it is one. */
export function findCronProblem(cron: string): string | undefined {
  const example = 'write minute, hour, day, month and weekday, such as "0 8 * * MON-FRI"';
  // The library would take a text with a colon for a single date.
  if (!/^(@\w+|[^\s:]+(\s+[^\s:]+){4})$/.test(cron)) return `is not a cron expression: ${example}`;
  try {
    return findNextTime({ cron, timeZone: 'UTC' }, Date.now()) === undefined
      ? 'names a day that never comes'
      : undefined;
  } catch (error) {
    return `is not a cron expression (${errorMessage(error).replace(/^CronPattern: /, '')}): ${example}`;
  }
}

/**
 * Other abbreviations have several meanings, or not the expected one: to `Intl`, BST is Bangladesh, and EST has no
 * daylight saving time.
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
