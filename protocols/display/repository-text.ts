import type { RepositoryLine, RepositoryPoll } from '../api/repositories.ts';
import type { ReviewState } from '../work/review-state.ts';
import { describeDismissal, describeHeadOverride } from './dismissal-text.ts';

/** Shared by the CLI and the dashboard. Loads no schema. */

/** States of a review, those that need attention first. */
export const REVIEW_STATES: readonly ReviewState['state'][] = ['given-up', 'pending', 'reviewed', 'skipped'];

const POLL_PROBLEMS: Readonly<Partial<Record<RepositoryPoll['state'], string>>> = {
  failed: 'poll failed',
  offline: 'aggregator offline',
};

export function formatReviewState(state: string): string {
  return state === 'given-up' ? 'failed permanently' : state;
}

/** Returns what people let through in the merged pull requests of a repository. The texts are not escaped. */
export function listMergedDecisions({ overridden = [], dismissed = [] }: RepositoryLine) {
  return [
    ...overridden.map((each) => ({
      subject: each.subject,
      text: `${each.isUnread ? 'unreviewed ' : ''}commit ${describeHeadOverride(each)}`,
    })),
    ...dismissed.map((each) => ({
      subject: each.subject,
      text: `${each.severity} finding ${describeDismissal(each)}`,
    })),
  ];
}

/** Returns why the events of a repository do not arrive; undefined if nothing is known to prevent it. */
export function findRepositoryProblem({ poll, webhookAt }: RepositoryLine): string | undefined {
  if (poll !== undefined) return POLL_PROBLEMS[poll.state];
  return webhookAt === undefined ? 'not connected' : undefined;
}
