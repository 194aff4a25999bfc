import type { Capability } from '../../roles/orchestrator/capability.ts';
import { Reviews } from '../../roles/orchestrator/reviews/reviews.ts';
import { LESSONS } from '../../roles/replica/tables/lessons.ts';
import { OUTCOMES, PROVED_REMARKS } from '../../roles/replica/tables/outcomes.ts';
import { OVERRIDES } from '../../roles/replica/tables/overrides.ts';
import { PENDING_REVIEWS } from '../../roles/replica/tables/pending-reviews.ts';
import { PULLS } from '../../roles/replica/tables/pulls.ts';
import { REVIEW_ENDS } from '../../roles/replica/tables/review-ends.ts';
import { REVIEWS } from '../../roles/replica/tables/reviews.ts';
import { PendingReviews } from './followers/pending-reviews.ts';
import { SpecialistStarter } from './followers/specialist-starter.ts';

/** Reviews pull requests. A general starts at `default-workflow/workflow.ts`, and `publisher.ts` posts the results. */
export const REVIEW_CAPABILITY: Capability = {
  name: 'review',
  projections: [OUTCOMES, PROVED_REMARKS, REVIEWS, PULLS, REVIEW_ENDS, PENDING_REVIEWS, OVERRIDES, LESSONS],
  advisers: (parts) => [new Reviews(parts.options.people ?? {}, parts)],
  followers: [PendingReviews, SpecialistStarter],
};
