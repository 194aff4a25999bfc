import type { DeadLetter, DeadLetterChange } from '#protocols/api/work.ts';
import { runAction } from '../actions.ts';
import { buildEventHref } from '../router.ts';
import { ActionButton } from './action-button.tsx';
import { Fix } from './fix.tsx';
import { count } from './format.ts';
import { Text } from './text.tsx';
import { Ago } from './time.tsx';

interface DeadLettersProps {
  /** Newest first. */
  readonly letters: readonly DeadLetter[];
}

/** One card for each cause. */
export function DeadLetters({ letters }: DeadLettersProps) {
  const groups = Map.groupBy(letters, ({ cause, reason }) => cause?.id ?? reason);
  return (
    <>
      {groups.size > 1 && (
        <div class="acts">
          <RetryQueueButton />
        </div>
      )}
      {[...groups].map(([key, group]) => (
        <CauseCard key={key} letters={group} />
      ))}
    </>
  );
}

export function RetryQueueButton() {
  return (
    <ActionButton
      confirm="Retries every task in the dead-letter queue. Tasks whose cause is not fixed will fail again, and may use tokens."
      run={() => runAction('retryAll', {}, describeChanges('Retried'))}
    >
      Retry all dead letters
    </ActionButton>
  );
}

function describeChanges(verb: string): (changes: readonly DeadLetterChange[]) => string {
  return (changes) => `${verb}: ${count(changes.flatMap(({ slots }) => slots).length, 'task')}.`;
}

function CauseCard({ letters }: DeadLettersProps) {
  const [newest] = letters;
  if (newest === undefined) return null;
  const { cause, slot, subject, reason, fix } = newest;
  const isMany = cause !== undefined && cause.count > 1;
  return (
    <section class="card">
      <h3>
        <Text>{isMany ? `${count(cause.count, 'task')} with the same cause` : `${slot} · ${subject}`}</Text>
      </h3>
      <p>
        <Text>{reason}</Text>
      </p>
      {fix && (
        <p>
          <Fix>{fix}</Fix>
        </p>
      )}
      {isMany ? <LetterGroup cause={cause} letters={letters} /> : <Letter letter={newest} isMain />}
    </section>
  );
}

function LetterGroup({ cause, letters }: DeadLettersProps & { readonly cause: NonNullable<DeadLetter['cause']> }) {
  const target = { cause: cause.id };
  return (
    <>
      <div class="acts">
        <ActionButton isMain run={() => runAction('retryAll', target, describeChanges('Retried'))}>
          Retry all
        </ActionButton>
        <ActionButton
          confirm={`Removes all ${count(cause.count, 'task')} from the dead-letter queue. They stay in the log.`}
          run={() => runAction('dropAll', target, describeChanges('Dropped'))}
        >
          Drop all
        </ActionButton>
      </div>
      <details>
        <summary>{letters.length < cause.count ? `Show the newest ${letters.length}` : 'Show tasks'}</summary>
        {letters.map((letter) => (
          <div key={`${letter.eventId} ${letter.slot}`}>
            <h4>
              <Text>{`${letter.slot} · ${letter.subject}`}</Text>
            </h4>
            <Letter letter={letter} isMain={false} />
          </div>
        ))}
      </details>
    </>
  );
}

function Letter({ letter, isMain }: { readonly letter: DeadLetter; readonly isMain: boolean }) {
  const { eventId, slot, attempts, at } = letter;
  return (
    <>
      <p class="quiet">
        after {count(attempts, 'attempt')}, <Ago at={at} /> · <a href={buildEventHref(eventId)}>view event</a>
      </p>
      <DeadLetterActions id={eventId} slot={slot} isMain={isMain} />
    </>
  );
}

export function DeadLetterActions({ isMain, ...target }: { id: string; slot: string; isMain: boolean }) {
  return (
    <div class="acts">
      <ActionButton isMain={isMain} run={() => runAction('retry', target, `Retrying ${target.slot}.`)}>
        Retry
      </ActionButton>
      <ActionButton
        confirm="Removes the task from the dead-letter queue. It stays in the log."
        run={() => runAction('drop', target, `Dropped ${target.slot}.`)}
      >
        Drop
      </ActionButton>
    </div>
  );
}
