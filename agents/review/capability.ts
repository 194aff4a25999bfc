import type { Capability } from '#roles/orchestrator/capability.ts';
import { LESSONS } from '../repository/lessons/table.ts';
import { PendingReviews } from './followers/pending-reviews.ts';
import { SpecialistStarter } from './followers/specialist-starter.ts';
import { Reviews } from './routing/reviews.ts';
import { OUTCOMES, PROVED_REMARKS } from './tables/outcomes.ts';
import { OVERRIDES } from './tables/overrides.ts';
import { PENDING_REVIEWS } from './tables/pending-reviews.ts';
import { PULLS } from './tables/pulls.ts';
import { REVIEW_ENDS } from './tables/review-ends.ts';
import { REVIEWS } from './tables/reviews.ts';

/** Reviews pull requests. A general starts at `default-workflow/workflow.ts`, and `publishing/publisher.ts` posts. */
export const REVIEW_CAPABILITY: Capability = {
  name: 'review',
  projections: [OUTCOMES, PROVED_REMARKS, REVIEWS, PULLS, REVIEW_ENDS, PENDING_REVIEWS, OVERRIDES, LESSONS],
  advisers: (parts) => [new Reviews(parts.options.people ?? {}, parts)],
  followers: [PendingReviews, SpecialistStarter],
};
