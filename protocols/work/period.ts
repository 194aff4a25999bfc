import { DAY_MS, formatUtcDay } from '../time.ts';

/** The periods of sums. Shared by the node, the CLI and the dashboard. Loads no schema. */

export const DEFAULT_PERIOD_DAYS = 30;

/** A period consists of whole UTC days or hours, and includes the current one: 7 days are today and the six before. */
export function findPeriodStart(lengthMs: number, now: number, stepMs = DAY_MS): number {
  return Math.floor(Math.max(0, now - Math.max(0, lengthMs - stepMs)) / stepMs) * stepMs;
}

/** Returns the first UTC day of a period of days. */
export function findFirstDay(now: number, days = DEFAULT_PERIOD_DAYS): string {
  return formatUtcDay(findPeriodStart(days * DAY_MS, now));
}

export function findFirstDayOfMonth(now: number): string {
  return findFirstDay(now, new Date(now).getUTCDate());
}

/** `since 2026-11-21 00:00 UTC`. @param start a UTC day, or wall-clock milliseconds */
export function formatPeriod(start: string | number): string {
  return `since ${new Date(start).toISOString().slice(0, 'yyyy-mm-ddThh:mm'.length).replace('T', ' ')} UTC`;
}
