import type { TaskView } from '#protocols/api/operator.ts';
import type { DeadLetter, DeadLetterChange } from '#protocols/api/work.ts';
import { formatLetterState, formatListState } from '#protocols/display/seen-state.ts';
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
          <RetryQueueButton letters={letters} />
        </div>
      )}
      {[...groups].map(([key, group]) => (
        <CauseCard key={key} letters={group} />
      ))}
    </>
  );
}

export function RetryQueueButton({ letters }: DeadLettersProps) {
  if (!canRetry(letters)) return null;
  return (
    <ActionButton
      confirm="Retries every task in the dead-letter queue. Tasks whose cause is not fixed will fail again, and may use tokens."
      run={(_, seen = formatListState(letters)) => runAction('retryAll', { seen }, describeChanges('Retried'))}
    >
      Retry all dead letters
    </ActionButton>
  );
}

function canRetry(letters: readonly DeadLetter[]): boolean {
  return letters.some(({ isFinal }) => !isFinal);
}

const MAX_NAMED_REPOSITORIES = 3;

function formatRepositories(letters: readonly DeadLetter[]): string {
  const names = [...new Set(letters.map(({ repository }) => repository))];
  return `${names.slice(0, MAX_NAMED_REPOSITORIES).join(', ')}${names.length > MAX_NAMED_REPOSITORIES ? ' and others' : ''}`;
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
        <Text>
          {isMany
            ? `${count(cause.count, 'task')} with the same cause · ${formatRepositories(letters)}`
            : `${slot} · ${subject}`}
        </Text>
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
  const order =
    (name: 'retryAll' | 'dropAll', verb: string) =>
    (_: string, seen = formatListState(letters)) =>
      runAction(name, { cause: cause.id, seen }, describeChanges(verb));
  return (
    <>
      <div class="acts">
        {canRetry(letters) && (
          <ActionButton isMain run={order('retryAll', 'Retried')}>
            Retry all
          </ActionButton>
        )}
        <ActionButton
          confirm={`Removes the tasks of ${formatRepositories(letters)} with this cause from the dead-letter queue. They stay in the log.`}
          run={order('dropAll', 'Dropped')}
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
  const { eventId, attempts, at } = letter;
  return (
    <>
      <p class="quiet">
        after {count(attempts, 'attempt')}, <Ago at={at} /> · <a href={buildEventHref(eventId)}>view event</a>
      </p>
      <DeadLetterActions letter={letter} isMain={isMain} />
    </>
  );
}

/** The actions of a dead task, as the view of its event describes it. */
export function DeadTaskActions({
  eventId,
  subject,
  task,
}: Pick<DeadLetter, 'subject'> & { readonly eventId: string; readonly task: TaskView }) {
  const { slot, round = 0, isDropped: dropped = false, isFinal } = task;
  return <DeadLetterActions letter={{ eventId, subject, slot, round, dropped, isFinal }} isMain />;
}

interface DeadLetterActionsProps {
  readonly letter: Pick<DeadLetter, 'slot' | 'subject' | 'round' | 'dropped' | 'isFinal'> & {
    readonly eventId: string;
  };
  readonly isMain: boolean;
}

function DeadLetterActions({ letter, isMain }: DeadLetterActionsProps) {
  const { eventId: id, slot, subject, dropped, isFinal } = letter;
  const task = `${slot} of ${subject}`;
  const order =
    (name: 'retry' | 'drop', verb: string) =>
    (_: string, seen = formatLetterState(letter)) =>
      runAction(name, { id, slot, seen }, `${verb} ${task}.`);
  return (
    <div class="acts">
      {!isFinal && (
        <ActionButton isMain={isMain} run={order('retry', 'Retrying')}>
          Retry
        </ActionButton>
      )}
      {!dropped && (
        <ActionButton
          confirm={`Removes the task ${task} from the dead-letter queue. It stays in the log.`}
          run={order('drop', 'Dropped')}
        >
          Drop
        </ActionButton>
      )}
    </div>
  );
}
