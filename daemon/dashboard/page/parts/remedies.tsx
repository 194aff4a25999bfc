import { runAction } from '../actions.ts';
import { ActionButton } from './action-button.tsx';
import { RetryQueueButton } from './dead-letters.tsx';
import { RetryReviewButton } from './review-card.tsx';

/** Buttons for the commands that the fix of a concern names. Another node may have written it, so each asks first. */
export function Remedies({ fix }: { readonly fix: string }) {
  if (fix.includes('`mindmesh dlq retry --cause ID`')) {
    return (
      <div class="acts">
        <RetryQueueButton />
      </div>
    );
  }
  const subject = /`mindmesh dlq retry (\S+\/\S+#\d+)`/.exec(fix)?.[1];
  if (subject !== undefined) {
    return (
      <div class="acts">
        <RetryReviewButton subject={subject} confirm={`Retries the review of ${subject}.`} />
      </div>
    );
  }
  const id = /`mindmesh dlq retry ([\w-]+:[\w.:@#/-]+)`/.exec(fix)?.[1];
  if (id === undefined) return null;
  return (
    <div class="acts">
      <ActionButton
        confirm={`Retries the dead letters of ${id}.`}
        run={() => runAction('retry', { id }, `Retrying ${id}.`)}
      >
        Retry
      </ActionButton>
      <ActionButton
        confirm={`Removes the tasks of ${id} from the dead-letter queue. They stay in the log.`}
        run={() => runAction('drop', { id }, `Dropped ${id}.`)}
      >
        Drop
      </ActionButton>
    </div>
  );
}
