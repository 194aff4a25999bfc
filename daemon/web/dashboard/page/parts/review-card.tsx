import type { ReviewView } from '#protocols/api/review-view.ts';
import { formatReviewState } from '#protocols/display/repository-text.ts';
import { runAction } from '../actions.ts';
import { buildHref } from '../router.ts';
import { ActionButton } from './action-button.tsx';
import { Fix } from './fix.tsx';
import { State } from './state.tsx';
import { Text } from './text.tsx';
import { Due } from './time.tsx';

interface ReviewCardProps {
  readonly review: ReviewView;
  /** On the pull request's own page, which needs no link to it. */
  readonly isOnSubject?: boolean;
}

/** An unfinished review: the reason for each reviewer, its next attempt, and the fix. */
export function ReviewCard({ review, isOnSubject = false }: ReviewCardProps) {
  const { subject, head, state, why, fix, canRetry } = review;
  const behind = review.generals.filter((each) => each.state === 'pending' || each.state === 'given-up');
  return (
    <section class="card review">
      <p>
        <strong>
          {isOnSubject ? (
            `Review of ${head.slice(0, 7)}`
          ) : (
            <a href={buildHref('results', subject)}>
              <Text>{subject}</Text>
            </a>
          )}
        </strong>{' '}
        <State is={formatReviewState(state)} />
      </p>
      <ul>
        {behind.length === 0 && <li>{why}</li>}
        {behind.map(({ general, state, why, nextAttemptAt }) => (
          <li key={general}>
            <Text>{`${general}: ${why}.`}</Text>
            {state === 'given-up' && ' No more automatic retries.'}
            {nextAttemptAt !== undefined && (
              <>
                {' Next attempt '}
                <Due at={nextAttemptAt} />.
              </>
            )}
          </li>
        ))}
      </ul>
      {fix && (
        <p class="quiet">
          <Fix>{fix}</Fix>
        </p>
      )}
      {canRetry && (
        <div class="acts">
          <RetryReviewButton subject={subject} />
        </div>
      )}
    </section>
  );
}

export function RetryReviewButton({ subject, confirm }: { readonly subject: string; readonly confirm?: string }) {
  return (
    <ActionButton
      confirm={confirm}
      run={() => runAction('retryReview', { subject }, `Retrying the review of ${subject}.`)}
    >
      Retry now
    </ActionButton>
  );
}
