import type { RouteSchedule } from '#protocols/work/cron.ts';

/** Returns the first time of a schedule after a given one, both wall-clock milliseconds; undefined if none follows. */
export type FindNextTime = (schedule: Pick<RouteSchedule, 'cron' | 'timeZone'>, after: number) => number | undefined;
