import type { Remedy } from '#protocols/api/operator.ts';
import { runAction } from '../actions.ts';
import { ActionButton } from './action-button.tsx';
import { RetryQueueButton } from './dead-letters.tsx';
import { RetryReviewButton } from './review-card.tsx';

/** Buttons for the remedy of a concern. Another node may have sent it, so each asks for confirmation. */
export function Remedies({ remedy }: { readonly remedy: Remedy | undefined }) {
  const { action, target } = remedy ?? {};
  if (action === 'retry-dead-letters') {
    return (
      <div class="acts">
        <RetryQueueButton />
      </div>
    );
  }
  if (target === undefined) return null;
  if (action === 'retry-review') {
    return (
      <div class="acts">
        <RetryReviewButton subject={target} confirm={`Retries the review of ${target}.`} />
      </div>
    );
  }
  if (action !== 'resolve-dead-letter') return null;
  return (
    <div class="acts">
      <ActionButton
        confirm={`Retries the dead letters of ${target}.`}
        run={() => runAction('retry', { id: target }, `Retrying ${target}.`)}
      >
        Retry
      </ActionButton>
      <ActionButton
        confirm={`Removes the tasks of ${target} from the dead-letter queue. They stay in the log.`}
        run={() => runAction('drop', { id: target }, `Dropped ${target}.`)}
      >
        Drop
      </ActionButton>
    </div>
  );
}
