import * as z from 'zod';
import { SeveritySchema } from '../events/event.ts';
import { EventIdSchema } from '../ids.ts';

/** Why a notification about an alert group is investigated, or is not. */
export type AlertReason =
  /** Investigated: its incident has no investigation yet, or incidents are disabled. */
  | 'first'
  /** Investigated: more severe than every investigated group of its incident. */
  | 'more-severe'
  /** Investigated: no critical group of its incident has its alert name. */
  | 'new-critical'
  /** Investigated: a new group in its incident, or something new in a group. */
  | 'new'
  /** Not investigated: the pending investigation `coveredBy` will see the group. */
  | 'covered'
  /** Not investigated: nothing is new since an earlier notification of the group. */
  | 'repeated'
  /** Not investigated: `alerts.investigationsPerHour` is reached. */
  | 'limit'
  /** Not investigated: all alerts of the group have ended. */
  | 'resolved';

/** What the owner decided about a notification of an alert group. */
export const AlertOutcomeSchema = z.object({
  /** The first event of its incident. Absent with `alerts.incidents: off`. */
  incident: EventIdSchema.optional(),
  isInvestigated: z.boolean(),
  /** An `AlertReason`, or one of a newer version. */
  reason: z.string(),
  /** Wall-clock time before which the investigation is not offered, so that it sees the groups that follow. */
  startsAt: z.int().nonnegative().optional(),
  /** The event whose investigation sees this group. */
  coveredBy: EventIdSchema.optional(),
  /** The limit for each hour that was reached. */
  limit: z.int().positive().optional(),
});
export type AlertOutcome = z.infer<typeof AlertOutcomeSchema>;

/** Part of a distribution. It has all that later decisions need, so that any orchestrator can continue an incident. */
export const AlertDecisionSchema = AlertOutcomeSchema.extend({
  receivedAt: z.int().nonnegative(),
  severity: SeveritySchema,
  /** `KIND:HASH` of the group's cluster, alert names, workloads, nodes, namespaces and other labels. */
  keys: z.array(z.string()),
  /** Number of links between the group and the first group of its incident. */
  distance: z.int().nonnegative(),
});
export type AlertDecision = z.infer<typeof AlertDecisionSchema>;
