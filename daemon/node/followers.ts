import { AlertFollowUps } from '../../roles/orchestrator/alert-follow-ups.ts';
import { PartStarter } from '../../roles/orchestrator/issues/part-starter.ts';
import type { FollowerClass } from '../../roles/orchestrator/orchestrator.ts';
import { PullWatch } from '../../roles/orchestrator/repairs/pull-watch.ts';
import { PendingReviews } from '../../roles/orchestrator/reviews/pending-reviews.ts';
import { SpecialistStarter } from '../../roles/orchestrator/reviews/specialist-starter.ts';

/** The agents' background work on every orchestrator. */
export const FOLLOWERS: readonly FollowerClass[] = [
  PendingReviews,
  SpecialistStarter,
  AlertFollowUps,
  PullWatch,
  PartStarter,
];
