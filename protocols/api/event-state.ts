/**
 * Progress of an event. received: not distributed yet · waiting: no node offers the generals of its route · offered,
 * accepted, running, failed: state of the most advanced open task · done, partly, dead: settled.
 */
export const EVENT_STATES = [
  'received',
  'waiting',
  'offered',
  'accepted',
  'running',
  'failed',
  'done',
  'partly',
  'dead',
] as const;
export type EventState = (typeof EVENT_STATES)[number];
