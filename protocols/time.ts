export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** Returns the wall clock as the timestamp of a record, which the schema requires to be a non-negative integer. */
export function timestamp(clock: { wall(): number }): number {
  return Math.max(0, Math.round(clock.wall()));
}

/** Like `2026-11-05`. */
export function formatUtcDay(wall: number): string {
  return new Date(wall).toISOString().slice(0, 'yyyy-mm-dd'.length);
}
