import { PartStarter } from '../../agents/develop/followers/part-starter.ts';
import { PullWatch } from '../../agents/develop/followers/pull-watch.ts';
import { AlertFollowUps } from '../../agents/investigate/alert-follow-ups.ts';
import { PendingReviews } from '../../agents/review/followers/pending-reviews.ts';
import { SpecialistStarter } from '../../agents/review/followers/specialist-starter.ts';
import type { FollowerClass } from '../../roles/orchestrator/orchestrator.ts';

/** The agents' background work on every orchestrator. */
export const FOLLOWERS: readonly FollowerClass[] = [
  PendingReviews,
  SpecialistStarter,
  AlertFollowUps,
  PullWatch,
  PartStarter,
];
