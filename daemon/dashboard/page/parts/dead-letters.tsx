import type { DeadLetter, DeadLetterChange } from '../../../../protocols/api/work.ts';
import { act } from '../acts.ts';
import { hrefOf } from '../place.ts';
import { ActButton } from './act-button.tsx';
import { Fix } from './fix.tsx';
import { Text } from './text.tsx';
import { Ago } from './time.tsx';
import { count } from './words.ts';

interface LettersProps {
  /** Newest first. */
  readonly letters: readonly DeadLetter[];
}

/** One card for each cause. */
export function DeadLetters({ letters }: LettersProps) {
  const groups = Map.groupBy(letters, ({ cause, reason }) => cause?.id ?? reason);
  return (
    <>
      {[...groups].map(([key, group]) => (
        <Cause key={key} letters={group} />
      ))}
    </>
  );
}

function Cause({ letters }: LettersProps) {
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
      {isMany ? <Together cause={cause} letters={letters} /> : <Letter letter={newest} isMain />}
    </section>
  );
}

function Together({ cause, letters }: LettersProps & { readonly cause: NonNullable<DeadLetter['cause']> }) {
  const of = { cause: cause.id };
  const confirmation = (what: string) => (changes: readonly DeadLetterChange[]) =>
    `${what}: ${count(changes.flatMap(({ slots }) => slots).length, 'task')}.`;
  return (
    <>
      <div class="acts">
        <ActButton isMain run={() => act('retryAll', of, confirmation('Retried'))}>
          Retry all
        </ActButton>
        <ActButton
          confirm={`Removes all ${count(cause.count, 'task')} from the dead-letter queue. They stay in the log.`}
          run={() => act('dropAll', of, confirmation('Dropped'))}
        >
          Drop all
        </ActButton>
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
  const of = { id: eventId, slot };
  return (
    <>
      <p class="quiet">
        after {count(attempts, 'attempt')}, <Ago at={at} /> · <a href={hrefOf('events', eventId)}>view event</a>
      </p>
      <div class="acts">
        <ActButton isMain={isMain} run={() => act('retry', of, `Retrying ${slot}.`)}>
          Retry
        </ActButton>
        <ActButton
          confirm="Removes the task from the dead-letter queue. It stays in the log."
          run={() => act('drop', of, `Dropped ${slot}.`)}
        >
          Drop
        </ActButton>
      </div>
    </>
  );
}
