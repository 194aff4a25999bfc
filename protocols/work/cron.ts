import type { EventId } from '../ids.ts';
import { buildQuestionId } from './question.ts';

/** When a route fires by itself, and what its generals are asked then. */
export interface RouteSchedule {
  readonly cron: string;
  readonly timeZone: string;
  readonly ask: string;
  /** Absent: any cluster. */
  readonly clusters?: string[];
  /** How late a time is still fired, milliseconds. */
  readonly catchUp: number;
}

/** The subject of all events of a schedule. They are questions, which older builds neither own nor get. */
export function buildCronSubject(route: string): string {
  return buildQuestionId(`cron-${route}`);
}

/**
 * Every node derives the same id for a time, so that it is one event (I2). Ids of a route sort by their time.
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
