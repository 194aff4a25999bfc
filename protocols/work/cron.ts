import type { EventId } from '../ids.ts';
import { HOUR_MS } from '../time.ts';
import { buildQuestionId } from './question.ts';

/** The schedule of a route, and the prompt for its generals. */
export interface RouteSchedule {
  readonly cron: string;
  readonly timeZone: string;
  readonly ask: string;
  /** Absent: any cluster. */
  readonly clusters?: string[];
  /** Patterns. Each time is then a campaign over the connected repositories that match. */
  readonly repositories?: string[];
  /** How long after a missed time the route still fires, in milliseconds. Markdown generals have none: until the next time. */
  readonly catchUp?: number;
}

/** Without `catchUp`, a time this recent fires even if the schedule is new to the node. */
export const MIN_CATCH_UP_MS = HOUR_MS;

/** The subject of all events of a schedule. See `isQuestionSubject`. */
export function buildCronSubject(route: string): string {
  return buildQuestionId(`cron-${route}`);
}

/**
 * Every node derives the same id for a scheduled time, so there is only one event (I2). A route's ids sort by time.
 * @param time wall clock
 */
export function buildCronEventId(route: string, time: number): EventId {
  const minute = new Date(time).toISOString().slice(0, 16).replaceAll(/[-:]/g, '');
  return buildQuestionId(`cron-${route}-${minute}Z`);
}

/** Returns the route whose schedule fired an event; undefined for any other event. */
export function parseCronRoute(eventId: string): string | undefined {
  return /^question:cron-(.+)-\d{8}T\d{4}Z$/.exec(eventId)?.[1];
}

/** Missed times are counted up to this number. */
export const MAX_COUNTED_MISSES = 100;
