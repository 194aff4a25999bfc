import * as z from 'zod';
import { SeveritySchema } from '../events/event.ts';
import { EventIdSchema } from '../ids.ts';

/** Why the new alerts of a notification are investigated, or are not. */
export type AlertReason =
  /** Investigated: their incident has no investigation yet, or incidents are disabled. */
  | 'first'
  /** Investigated: more severe than every investigated alert of their incident. */
  | 'more-severe'
  /** Investigated: further critical alerts of an incident. */
  | 'new-critical'
  /** Investigated: further alerts of an incident. */
  | 'new'
  /** Investigated: a person sent the command `investigate`. */
  | 'requested'
  /** Not investigated: the pending investigation `coveredBy` will see them. */
  | 'covered'
  /** Not investigated: the same alerts, or those of other Pods of their workloads, were investigated just before. */
  | 'repeated'
  /** Not investigated: `alerts.investigationsPerHour` is reached. */
  | 'limit'
  /** Not investigated: only an org's own generals get them. */
  | 'unrouted'
  /** Not investigated: alerts have ended, and none is new. */
  | 'resolved';

/** Whether and when a general works on a notification. */
const AlertPlanSchema = z.object({
  isInvestigated: z.boolean(),
  /** An `AlertReason`, or one of a newer version. */
  reason: z.string(),
  /** Wall-clock time before which the investigation is not offered, so that it sees the alerts that follow. */
  startsAt: z.int().nonnegative().optional(),
  /** The event whose investigation sees these alerts. */
  coveredBy: EventIdSchema.optional(),
  /** The new alerts that the general's labels select. Absent: all. */
  alertIds: z.array(z.string()).optional(),
  /** The limit for each hour that was reached. */
  limit: z.int().positive().optional(),
});
export type AlertPlan = z.infer<typeof AlertPlanSchema>;

/** What the owner decided about a notification. Its own plan is that of the built-in generals. */
export const AlertOutcomeSchema = z.object({
  /** The first event of its incident. Absent with `alerts.incidents: off`. */
  incident: EventIdSchema.optional(),
  ...AlertPlanSchema.shape,
  /** The plans of the org's own generals that follow incidents. */
  generals: z.array(AlertPlanSchema.extend({ general: z.string() })).optional(),
});
export type AlertOutcome = z.infer<typeof AlertOutcomeSchema>;

/** Part of a distribution. It has all that later decisions need, so that any orchestrator can continue an incident. */
export const AlertDecisionSchema = AlertOutcomeSchema.extend({
  receivedAt: z.int().nonnegative(),
  severity: SeveritySchema,
  /** `KIND:HASH` of the new and the resolved alerts, and of what links the new ones to others. */
  keys: z.array(z.string()),
  /** Number of links between the notification and the first of its incident. */
  distance: z.int().nonnegative(),
});
export type AlertDecision = z.infer<typeof AlertDecisionSchema>;
