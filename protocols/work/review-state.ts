import * as z from 'zod';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { formatCause, isUnjudgedCause } from './incomplete.ts';
import { REPOSITORY_PAUSED } from './pause.ts';
import { WaitingFileSchema } from './waiting-files.ts';

/** Name of the check that summarises the whole review of a commit. */
export const REVIEW_CHECK = 'mindmesh';

/** `leftOut` of a general whose manifest excludes the trust level of the pull request. */
export const UNTRUSTED = 'trust';

/** Values of `cause` that are neither a service, a setting nor a cause of an incomplete result. */
export const REVIEW_CAUSES = {
  /** With `dead`. */
  cancelled: 'cancelled',
  /** With `queued` and `running`. */
  paused: 'paused',
  /** With `lost`: a person requested the review, and a task skipped it nevertheless. */
  requested: 'requested',
  /** With `lost`, and with `incomplete` after the retries: fixed rules answered, although a node has a model. */
  rules: 'rules',
  /** With `no-node`: the same, and no node that runs the reviewer has both a model and a credential for the forge. */
  unequipped: 'unequipped',
  /** With `queued` and `running`: the nodes that can do the task have been offline for longer than a lease. */
  offline: 'offline',
  /** With `queued`, and with `lost` after an hour: the code reviewer requested a specialist, which has no task yet. */
  specialist: 'specialist',
} as const;

/** Values of `cause` for a review that the org in `partner` does. */
export const PARTNER_CAUSES = {
  /** With `unavailable`: a person there has not decided yet. */
  approval: 'partner-approval',
  /** With `unavailable`. */
  disconnected: 'partner-disconnected',
  /** With `unavailable`: it has no capacity, or the quota is used up. */
  busy: 'partner-busy',
  /** With `no-node`: no node offers its general. */
  unoffered: 'partner-unoffered',
  /** With `dead`: by its policy or its approver, or because its general failed. */
  rejected: 'partner-rejected',
  /** With `dead`. */
  overdue: 'partner-overdue',
} as const;

const PARTNER_TEXTS: ReadonlyMap<string, (org: string) => string> = new Map([
  [PARTNER_CAUSES.approval, (org: string) => `waiting for a person at ${org} to approve the task`],
  [PARTNER_CAUSES.disconnected, (org: string) => `the partner ${org} is not connected`],
  [PARTNER_CAUSES.busy, (org: string) => `the partner ${org} is not accepting more work`],
  [PARTNER_CAUSES.unoffered, (org: string) => `the partner ${org} is not connected, or does not lend this reviewer`],
  [PARTNER_CAUSES.rejected, (org: string) => `the partner ${org} rejected the task`],
  [PARTNER_CAUSES.overdue, (org: string) => `the partner ${org} was unavailable until the deadline`],
]);

const REASONS = [
  /** Pending: the event is not routed yet, or its task is queued. */
  'queued',
  /** Pending. */
  'running',
  /** Pending: an attempt failed, and another follows. */
  'failed',
  /** Pending: the task waits for the service in `cause`. */
  'unavailable',
  /** Pending: the review was incomplete because of `cause`, and is retried. */
  'retry',
  /** Pending: no live node offers the general, or none has what `cause` says. */
  'no-node',
  /** Pending, and failed after an hour: the tasks that should have reviewed this head ended without doing so. */
  'lost',
  /** Failed permanently: the review stayed incomplete because of `cause`. Pending if only a maintainer has to act. */
  'incomplete',
  /** Failed permanently: the task is a dead letter. */
  'dead',
  /** Skipped: `cause` is the setting of the repository that excludes the pull request, `closed`, `trust` or a pause. */
  'excluded',
  /** Skipped: no route sends the pull request to a reviewer. */
  'no-route',
  /** Skipped: no event requested a review of this head, e.g. it was pushed before the repository was connected. */
  'not-requested',
] as const;

const ProgressSchema = z.object({
  state: z.enum(['reviewed', 'skipped', 'pending', 'given-up']),
  /** Absent if it is reviewed. */
  reason: z.enum(REASONS).optional(),
  cause: z.string().optional(),
  /** With `unavailable`: the id of the service, such as `model` or `endpoint`. `cause` is its display name. */
  service: z.string().optional(),
  /** With one of `PARTNER_CAUSES`, and for a cancelled task of a partner: the name of that partner. */
  partner: z.string().optional(),
  /** Who cancelled or paused the review. */
  by: z.string().optional(),
  /** Wall-clock milliseconds at which it entered this state. */
  since: z.int(),
  /** Wall-clock milliseconds by which the next attempt begins. Absent: as soon as possible, or never. */
  nextAttemptAt: z.int().optional(),
  /** Whether an operator can retry it now. */
  canRetry: z.boolean(),
});
export type ReviewProgress = z.infer<typeof ProgressSchema>;

export const GeneralReviewSchema = ProgressSchema.extend({
  general: z.string(),
  /** Its latest task, or the event that waits for it. */
  eventId: EventIdSchema.optional(),
  slot: SlotIdSchema.optional(),
  /** Reviews of this head that have ended, and executions of the task in progress. */
  attempts: z.int().nonnegative(),
});
export type GeneralReview = z.infer<typeof GeneralReviewSchema>;

/** The review progress of a pull request's head (W12). `reason` comes from the general that is furthest behind. */
export const ReviewStateSchema = ProgressSchema.extend({
  subject: z.string(),
  base: z.string(),
  head: z.string(),
  generals: z.array(GeneralReviewSchema),
  /** The files of a fork that a maintainer must still accept. Absent if only an override passes them. */
  waiting: z.array(WaitingFileSchema).optional(),
});
export type ReviewState = z.infer<typeof ReviewStateSchema>;

/** Whether a failed review certainly has a cause outside its pull request, so that a repair resumes it (W12). */
export function awaitsRepair({ reason, cause, by }: Pick<ReviewProgress, 'reason' | 'cause' | 'by'>): boolean {
  const isOutage = reason === 'no-node' || (reason === 'incomplete' && (cause === 'model' || cause === 'budget'));
  return isOutage && by === undefined;
}

/** Whether the reviewer has done all that it can, and only a maintainer can judge the remaining files. */
export function awaitsInspection({ reason, cause }: Pick<ReviewProgress, 'reason' | 'cause'>): boolean {
  return reason === 'incomplete' && isUnjudgedCause(cause);
}

/** Returns why a review is in its state, in lower case. Safe to publish: no model text and no service errors. */
export function formatReviewReason({
  reason,
  cause = '',
  by,
  partner = '',
}: Pick<ReviewProgress, 'reason' | 'cause' | 'by' | 'partner'>): string {
  if (by !== undefined) return `${cause === REVIEW_CAUSES.paused ? 'paused' : 'cancelled'} by ${by}`;
  const describePartner = PARTNER_TEXTS.get(cause);
  if (describePartner !== undefined) return describePartner(partner);
  if (cause === REVIEW_CAUSES.rules) return 'only fixed rules checked this commit, although a model is configured';
  if (cause === REVIEW_CAUSES.unequipped) return 'no reviewer has both a model and a credential for this forge';
  if (cause === REVIEW_CAUSES.offline) return 'waiting for a reviewer that is offline';
  if (cause === REVIEW_CAUSES.requested) return 'the requested review has not started';
  if (cause === REVIEW_CAUSES.specialist) return 'the requested specialist has not started';
  switch (reason) {
    case undefined:
      return 'the review is complete';
    case 'queued':
      return 'the review is queued';
    case 'running':
      return 'the review is in progress';
    case 'failed':
      return 'an attempt failed';
    case 'unavailable':
      return `${cause} is not available`;
    case 'retry':
    case 'incomplete':
      return formatCause({ cause });
    case 'no-node':
      return 'the reviewer is not available';
    case 'lost':
      return 'this commit was never reviewed';
    case 'dead':
      return 'the attempts failed too many times, or for too long';
    case 'excluded':
      if (cause === UNTRUSTED) return 'the reviewer is configured to skip authors with this trust level';
      if (cause === REPOSITORY_PAUSED) return 'mindmesh is paused';
      if (cause === 'reviews.once') return `${cause} skips pushes after a review`;
      return cause === 'closed' ? 'the pull request was closed' : `${cause} excludes this pull request`;
    case 'no-route':
      return 'no reviewer is configured for this pull request';
    case 'not-requested':
      return 'no review of this commit was requested';
  }
}
