import type { DeadLetter, DeadLetterChange } from '../../../../protocols/api/work.ts';
import { act } from '../acts.ts';
import { hrefOf } from '../place.ts';
import { ActButton } from './act-button.tsx';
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
        <Text>{isMany ? `${count(cause.count, 'task')} with one cause` : `${slot} · ${subject}`}</Text>
      </h3>
      <p>
        <Text>{reason}</Text>
      </p>
      {fix && (
        <p>
          To repair it: <Text>{fix}</Text>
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
          confirm={`All ${count(cause.count, 'task')} disappear from this list. The log keeps them.`}
          run={() => act('dropAll', of, confirmation('Dropped'))}
        >
          Drop all
        </ActButton>
      </div>
      <details>
        <summary>{letters.length < cause.count ? `The newest ${letters.length}` : 'Each of them'}</summary>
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
        after {count(attempts, 'attempt')}, <Ago at={at} /> · <a href={hrefOf('events', eventId)}>the event</a>
      </p>
      <div class="acts">
        <ActButton isMain={isMain} run={() => act('retry', of, `${slot} is tried again.`)}>
          Retry
        </ActButton>
        <ActButton
          confirm="It disappears from this list. The log keeps it."
          run={() => act('drop', of, `${slot} is off the list.`)}
        >
          Drop
        </ActButton>
      </div>
    </>
  );
}
