import { ignoreError } from '#lib/ignore-error.ts';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { plural } from '#lib/plural.ts';
import type { Page } from '#protocols/api/page.ts';
import type { DeadLetter, DeadLetterChange, DeadLetterSelection, DeadLettersQuery } from '#protocols/api/work.ts';
import { formatSeenLetters, parseSeenLetters } from '#protocols/display/seen-state.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import {
  computeDigest,
  type EventId,
  EventIdSchema,
  generalOfSlot,
  resolveShortId,
  type SlotId,
} from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import type { DecisionFields } from '#protocols/work/decision.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, newestFirst, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getSessionOrders } from '#roles/replica/queries/session-orders.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { isPendingDeadLetter } from '#roles/replica/tables/ends.ts';
import { type EventHistory, findLastFailure, type Task } from '#roles/replica/tables/event-history.ts';
import { type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { type KeyedItem, paginate, sortAfter } from '../paging.ts';
import { stateChangedError } from '../state-changed.ts';
import { describeLastOrder, formatTasksState, hasChanged, nameTask } from './dead-letter-changes.ts';
import { isRetryFutile, listDeadTasks, toDeadLetter } from './task-lines.ts';

export interface DeadLettersParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
  /** Finds an event by its id or a suffix of it. */
  readonly findEvent: (id: string) => Promise<EventId | undefined>;
}

/** A request to GitHub, e.g. `GET /repos/acme/app/issues/7`. */
const GITHUB_REQUEST = /\b[A-Z]{3,6} \/repos\/[^\s,:)]+/g;
/** Commits, ids and amounts. An HTTP status stays, because it distinguishes causes. */
const VARIABLE_PARTS =
  /#\d+|\b(?=[a-f]*\d)[\da-f]{7,}\b|(?<![\w-])(?![45]\d\d\b(?! tokens| s\b))\d+(?:\.\d+)?(?![\w-])/g;
/** The orchestrator's description of how the task ended, which precedes the code of the last failure. */
const ENDING_PREFIX = /^.*?(?=\b[a-z]+(?:-[a-z]+)+: )/;

/** Returns how many dead letters wait for an operator. */
export async function countDeadLetters(tables: Tables): Promise<number> {
  return (await rangeRows(tables, 'dead')).filter(([, row]) => isPendingDeadLetter(row)).length;
}

function noDeadLetterError(id: string, slot: string | undefined): MeshError {
  return new MeshError(
    'not-found',
    { what: 'dead letter of', id: slot === undefined ? id : `${id} ${slot}` },
    { fix: 'Run `mindmesh dlq ls` to list the dead letters. To repeat cancelled work, run `mindmesh replay EVENT`.' },
  );
}

/** Events whose orders share a commit. */
const BATCH_SIZE = 100;
/** How many of the newest decided letters are read to name the last decision. */
const MAX_READ_DECISIONS = 100;

const PAST_TENSE = { retry: 'retried', drop: 'dropped' } as const;
type Order = keyof typeof PAST_TENSE;

export type DeadLettersFilter = DeadLettersQuery & { readonly limit: number };

/**
 * The dead-letter queue of the whole org (W4). An operator can retry or drop its slots. Both are records, so the owner
 * of the event acts on them, whichever node wrote them.
 */
export class DeadLetters {
  readonly #parts: DeadLettersParts;
  readonly #deciding = new KeyedMutex();

  constructor(parts: DeadLettersParts) {
    this.#parts = parts;
  }

  /** Returns the newest first. */
  list(filter: DeadLettersFilter): Promise<Page<DeadLetter>> {
    return paginate('dead letters', filter, (after) => this.#iterateMatching(filter, after));
  }

  async *#iterateMatching(selection: DeadLetterSelection, after: string): AsyncGenerator<KeyedItem<DeadLetter>> {
    const listed = await listLetters(selection, this.#parts.tables, isPendingDeadLetter);
    const byCause = Map.groupBy(listed, ([, { cause }]) => cause);
    for (const [key, { eventId, slot, cause }] of sortAfter(listed, after)) {
      const history = await loadEventHistory(eventId, this.#parts);
      const [letter] = listDeadTasks(history, slot).flatMap((dead) => toDeadLetter(history, dead) ?? []);
      if (letter) yield [key, { ...letter, cause: { id: cause, count: byCause.get(cause)?.length ?? 1 } }];
    }
  }

  /**
   * Retries or drops all listed letters of a selection, the oldest first. With `seen`, newer letters stay. A retry skips
   * those for which it cannot succeed. Resolves once the orders are on disk.
   * @throws MeshError `not-found` for a cause that none has, `state-changed`, `retry-futile`
   */
  applyToAll(
    order: Order,
    { seen, by, ...selection }: DeadLetterSelection & DecisionFields,
  ): Promise<DeadLetterChange[]> {
    return this.#inTurn(async () => {
      const all = sortAfter(await listLetters(selection, this.#parts.tables, isPendingDeadLetter), '').map(
        ([, letter]) => letter,
      );
      const listed = seen === undefined ? all : await this.#selectSeen(order, all, seen, selection);
      if (listed.length === 0 && selection.cause !== undefined) {
        throw new MeshError(
          'not-found',
          { what: 'dead letter with the cause', id: selection.cause },
          { fix: 'Run `mindmesh dlq ls` to list the causes and their ids.' },
        );
      }
      const events = [...Map.groupBy(listed.toReversed(), ({ eventId }) => eventId)];
      const changes: DeadLetterChange[] = [];
      let futile: MeshError | undefined;
      for (let from = 0; from < events.length; from += BATCH_SIZE) {
        const written = events.slice(from, from + BATCH_SIZE).map(async ([eventId, letters]) => {
          const history = await loadEventHistory(eventId, this.#parts);
          const tasks = letters.flatMap(({ slot }) => listDeadTasks(history, slot));
          futile ??= this.#explainFutile(order, eventId, tasks);
          return this.#write(
            order,
            eventId,
            tasks.filter((task) => this.#applies(order, eventId, task)),
            by,
          );
        });
        changes.push(...(await Promise.all(written)).filter(({ slots }) => slots.length > 0));
      }
      if (changes.length === 0 && futile !== undefined) throw futile;
      return changes;
    });
  }

  /** @throws MeshError `state-changed` unless all letters that the person saw are still listed */
  async #selectSeen(
    order: Order,
    letters: readonly DeadLetterRef[],
    seen: string,
    selection: DeadLetterSelection,
  ): Promise<DeadLetterRef[]> {
    const { until, count } = parseSeenLetters(seen) ?? {};
    if (until === undefined)
      throw new MeshError(
        'usage',
        { problem: `${seen} is no state of several dead letters` },
        { fix: 'Copy the value of --seen from `mindmesh dlq ls`.' },
      );
    const left = letters.filter(({ at }) => at <= until);
    if (left.length === count) return left;
    const isDecided = ({ retried, dropped }: Row<'dead'>) => (retried ?? dropped) !== undefined;
    const decided = sortAfter(await listLetters(selection, this.#parts.tables, isDecided), '').slice(
      0,
      MAX_READ_DECISIONS,
    );
    const last = await describeLastOrder(
      decided.map(([, letter]) => letter),
      this.#parts,
    );
    const change = `the list has ${plural(left.length, 'such dead letter')} instead of ${count}${last ? `. Most recently, ${last}` : ''}`;
    const current = left.length === 0 ? undefined : formatSeenLetters({ until, count: left.length });
    throw stateChangedError(PAST_TENSE[order], change, current);
  }

  /**
   * Retries slots with all attempts and the full deadline. Event and slots stay the same, and so do their effects.
   * A task that has failed and waits for its next attempt continues at once. Resolves once the order is on disk.
   * @throws MeshError `not-found`, `state-changed`, `retry-futile`
   */
  retry(id: string, slot?: string, decision: DecisionFields = {}): Promise<DeadLetterChange> {
    return this.#applyOrder('retry', id, slot, decision);
  }

  /** The same, but resolves with undefined if no slot can be retried. */
  retryIfStopped(id: string, slot?: string): Promise<DeadLetterChange | undefined> {
    return ignoreError(this.retry(id, slot), (error) => hasCode(error, 'not-found') || hasCode(error, 'retry-futile'));
  }

  /** Removes slots from the list. Resolves once the order is on disk. @throws MeshError `not-found`, `state-changed` */
  drop(id: string, slot?: string, decision: DecisionFields = {}): Promise<DeadLetterChange> {
    return this.#applyOrder('drop', id, slot, decision);
  }

  #applyOrder(
    order: Order,
    id: string,
    slot: string | undefined,
    { seen, by }: DecisionFields,
  ): Promise<DeadLetterChange> {
    return this.#inTurn(async () => {
      const history = await this.#find(id);
      if (history?.event === undefined) throw noDeadLetterError(id, slot);
      const { eventId } = history;
      const tasks = history.tasks.filter((task) => slot === undefined || task.slot === slot);
      const isRepeat = (task: Task) => seen !== undefined && order === 'drop' && task.dead?.dropped;
      const affected = tasks.filter((task) => this.#applies(order, eventId, task) && !isRepeat(task));
      const futile = affected.length === 0 && this.#explainFutile(order, eventId, tasks);
      if (futile) throw futile;
      if (seen !== undefined && hasChanged(seen, tasks, affected)) {
        const last = await describeLastOrder(
          tasks.map(({ slot }) => ({ eventId, slot })),
          this.#parts,
        );
        const again = affected.some(({ dead }) => !dead?.dropped) && last ? ', and has failed again' : '';
        const change = `${last ?? `the dead letter of ${history.event.subject} has changed`}${again}`;
        throw stateChangedError(PAST_TENSE[order], change, formatTasksState(affected) || undefined);
      }
      if (affected.length === 0) throw noDeadLetterError(id, slot);
      return this.#write(order, eventId, affected, by);
    });
  }

  /** Of two orders that arrive at once, the second must see the first. A selection may include any letter. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#deciding.run('', work);
  }

  #applies(order: Order, eventId: EventId, task: Task): boolean {
    if (order === 'drop') return task.state === 'dead';
    // A cancel is final, so every attempt would fail. Only a new event repeats the work.
    if (getSessionOrders({ eventId, slot: task.slot }, this.#parts.tables).state === 'cancelled') return false;
    const isWaiting = task.state === 'failed' && findLastFailure(task) !== undefined;
    return isWaiting || (task.state === 'dead' && !isRetryFutile(task));
  }

  #explainFutile(order: Order, eventId: EventId, tasks: readonly Task[]): MeshError | undefined {
    const task = order === 'retry' ? tasks.find(isRetryFutile) : undefined;
    if (task === undefined) return undefined;
    const what = nameTask({ eventId, slot: task.slot }, this.#parts);
    return new MeshError('retry-futile', { what, reason: findLastFailure(task)?.message ?? '' });
  }

  async #write(order: Order, eventId: EventId, tasks: readonly Task[], by?: string): Promise<DeadLetterChange> {
    const { journal, runtime } = this.#parts;
    const common = { at: timestamp(runtime), eventId, by } as const;
    await Promise.all(tasks.map((task) => journal.append({ ...common, ...ORDERS[order](task) })));
    return { eventId, slots: tasks.map(({ slot }) => slot) };
  }

  /** A short id that several events share may still be unique among the dead letters. */
  async #find(id: string): Promise<EventHistory | undefined> {
    const { tables, findEvent } = this.#parts;
    const known = (await findEvent(id)) ?? (await this.#findByShortId(tables, id));
    return known && loadEventHistory(known, this.#parts);
  }

  async #findByShortId(tables: Tables, id: string): Promise<EventId | undefined> {
    const ids = (await rangeRows(tables, 'dead')).map(([key]) => key.split(KEY_SEPARATOR)[0] ?? '');
    return EventIdSchema.optional().parse(resolveShortId(ids, id));
  }
}

interface DeadLetterRef {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly cause: string;
  readonly at: number;
}

/** Reads only rows, so that counting loads no event history. */
async function listLetters(
  selection: DeadLetterSelection,
  tables: Tables,
  isWanted: (row: Row<'dead'>) => boolean,
): Promise<KeyedItem<DeadLetterRef>[]> {
  return (await rangeRows(tables, 'dead')).flatMap(([task, row]) => {
    if (row.letter === undefined || !isWanted(row)) return [];
    // The projection builds the key from these two.
    const [eventId, slot] = task.split(KEY_SEPARATOR) as [EventId, SlotId];
    if (selection.general !== undefined && generalOfSlot(slot) !== selection.general) return [];
    const cause = computeCauseId(row.letter.reason, getEventRow(eventId, tables)?.repository ?? '');
    if (selection.cause !== undefined && cause !== selection.cause) return [];
    return [[tableKey(newestFirst(row.letter.at), task), { eventId, slot, cause, at: row.letter.at }] as const];
  });
}

const ORDERS = {
  retry: ({ slot, round, attempts }: Task): DeadLetterOrder => ({
    type: 'retried',
    slot,
    round: round + 1,
    attempts: attempts.length,
  }),
  drop: ({ slot, round }: Task): DeadLetterOrder => ({ type: 'dropped', slot, round }),
};

type OrderFields<T> = T extends unknown ? Omit<T, 'v' | 'at' | 'eventId'> : never;
type DeadLetterOrder = OrderFields<Extract<MeshRecord, { type: 'retried' | 'dropped' }>>;

/**
 * Returns the id of a dead letter's cause: the same for reasons that differ only in the issue, commit or amount that they
 * name. Errors of GitHub or git are separate causes for each repository, because each needs its own fix.
 */
export function computeCauseId(reason: string, repository: string): string {
  const failure = reason.replace(ENDING_PREFIX, '');
  const scope = /^git(?:hub)?-/.test(failure) ? repository.toLowerCase() : '';
  return computeDigest([scope, failure.replace(GITHUB_REQUEST, '').replace(VARIABLE_PARTS, '')], 8);
}
