import type { Remedy } from '#protocols/api/operator.ts';
import { isAboutEvents, useQuery } from '../use-query.ts';
import { DeadTaskActions, RetryQueueButton } from './dead-letters.tsx';
import { RetryReviewButton } from './review-card.tsx';
import { Text } from './text.tsx';

/** Buttons for the remedy of a concern. Another node may have sent it, so each names its object. */
export function Remedies({ remedy }: { readonly remedy: Remedy | undefined }) {
  const { action, target } = remedy ?? {};
  if (action === 'retry-dead-letters') return <QueueRemedy />;
  if (target === undefined) return null;
  if (action === 'retry-review') {
    return (
      <div class="acts">
        <RetryReviewButton subject={target} confirm={`Retries the review of ${target}.`} />
      </div>
    );
  }
  return action === 'resolve-dead-letter' ? <EventRemedy id={target} /> : null;
}

function QueueRemedy() {
  const { answer: letters = [] } = useQuery('deadLetters', { limit: 200 });
  return (
    <div class="acts">
      <RetryQueueButton letters={letters} />
    </div>
  );
}

function EventRemedy({ id }: { readonly id: string }) {
  const { answer: event } = useQuery(
    'explain',
    { id },
    {
      changes: (message) =>
        isAboutEvents(message) || (message.type === 'changed' && message.lists.includes('deadLetters')),
    },
  );
  return event?.tasks
    .filter(({ state, isDropped }) => state === 'dead' && !isDropped)
    .map((task) => (
      <div key={task.slot}>
        <Text>{`${task.slot} · ${event.subject}`}</Text>
        <DeadTaskActions eventId={event.eventId} subject={event.subject} task={task} />
      </div>
    ));
}
