import { DEVELOP_ROWS } from './develop.ts';
import { INVESTIGATE_ROWS } from './investigate.ts';
import { META_ROWS, SUMMARY_ROWS } from './local.ts';
import { MESH_ROWS } from './mesh.ts';
import { PEOPLE_ROWS } from './people.ts';
import { REVIEW_ROWS } from './review.ts';
import { RUNS_ROWS } from './runs.ts';

/** Tables that projections derive from the logs, and can rebuild from them (L9). */
const PROJECTED_ROWS = {
  ...MESH_ROWS,
  ...REVIEW_ROWS,
  ...DEVELOP_ROWS,
  ...RUNS_ROWS,
  ...INVESTIGATE_ROWS,
  ...PEOPLE_ROWS,
};

/**
 * Every table, with the schema of its rows. Keys are text, ordered by their UTF-8 bytes, with parts joined by U+0000.
 * Values are JSON. A released name is never reused.
 */
export const ROWS = { ...PROJECTED_ROWS, ...SUMMARY_ROWS, ...META_ROWS };
export type TableName = keyof typeof ROWS;

export const TABLES = Object.keys(ROWS) as readonly TableName[];
export const PROJECTION_TABLES = Object.keys(PROJECTED_ROWS) as readonly TableName[];
export const SUMMARY_TABLES = Object.keys(SUMMARY_ROWS) as readonly TableName[];

/** Tables whose keys are event ids. Their rows expire with the event. */
export const EVENT_TABLES: readonly TableName[] = [
  'facts',
  'open',
  'settled',
  'reopened',
  'kept_events',
  'stale_events',
  'summarized',
  'unpriced_calls',
  'alert_decisions',
  'counted_starts',
];

/** Tables whose keys begin with an event id. Their rows expire with the event. */
export const TASK_TABLES: readonly TableName[] = [
  'dead',
  'inbox',
  'ended',
  'effects',
  'runs',
  'openRuns',
  'sessions',
  'sessionEnds',
  'approvals_asked',
  'session_orders',
  'owed_reviews',
];
