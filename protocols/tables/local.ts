import * as z from 'zod';
import { PostedProblemSchema } from '../effects/posted-problem.ts';
import { EpochSchema } from '../ids.ts';
import { NodeCardSchema } from '../presence.ts';
import { at, count } from './fields.ts';

/**
 * Summaries of events, which a node computes from the logs in the background or when it is queried. So nodes with the
 * same records may have different rows.
 */
export const SUMMARY_ROWS = {
  /** Event id → number of its records that its summary does not reflect yet. */
  stale_events: count,
  /** Subject → the same for records that change the state of its remarks. */
  stale_subjects: count,
  /** Event id → number of its model calls without a price, which the sums of usage do not show. */
  unpriced_calls: count,
  /** Event id → the fields from which the keys of its rows in the following tables are made. */
  summarized: z.object({ at, kind: z.string(), subject: z.string(), repository: z.string(), hasRemarks: z.boolean() }),
  /**
   * (inverted time, event id) → what searches and figures need of the event's history.
   * operator/results/summary.ts has their type. The version of their projection guards it.
   */
  summaries: z.unknown(),
  /** The same without texts, for the events that count for a figure. */
  counted_summaries: z.unknown(),
  /** (facet such as a repository, inverted time, event id) → nothing. */
  event_index: z.literal(true),
  /** Subject → number of changes to its summaries that its line does not reflect yet. */
  stale_lines: count,
  /** Subject → the key of its line, and whether all its events are routine. */
  line_keys: z.object({ key: z.string(), isRoutine: z.boolean() }),
  /** (list, inverted time, event id) → the line of a subject. operator/results/later-states.ts has its type. */
  subject_lines: z.unknown(),
} as const;

/** Bookkeeping of a node, written in the same batches as the projections. */
export const META_ROWS = {
  /** (origin, epoch) → number of the log's records that each projection has processed, by name. */
  positions: z.record(z.string(), count),
  /** Name of a projection → version with which its tables were written. */
  versions: z.string(),
  /** (origin, epoch) → why this log is no longer followed (L2). */
  quarantine: z.object({ at, length: count, ours: z.string(), theirs: z.string(), from: z.string() }),
  /** Peer → its presence when this node last saw it start, leave or fall silent (W1). */
  sightings: z.object({ card: NodeCardSchema, epoch: EpochSchema, at, state: z.enum(['live', 'left', 'silent']) }),
  /** Id of a chat channel → the problems of `status` that were posted there. */
  posted_problems: z.array(PostedProblemSchema),
  /** Times that say how far back this node may request missing reviews (W12), and since when repositories are missing. */
  coverage: z.number(),
  /** (route, expression, time zone) → the last time that this node saw fired, or when it first had the schedule. */
  schedules: at,
} as const;
