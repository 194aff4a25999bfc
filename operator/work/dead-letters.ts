import type { Page } from '#protocols/api/page.ts';
import type { DeadLetter, DeadLetterChange, DeadLetterSelection, DeadLettersQuery } from '#protocols/api/work.ts';
import { MeshError } from '#protocols/errors.ts';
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
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, newestFirst, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getSessionOrders } from '#roles/replica/queries/session-orders.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { isPendingDeadLetter } from '#roles/replica/tables/ends.ts';
import { type EventHistory, findLastFailure, type Task } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { type KeyedItem, paginate, sortAfter } from '../paging.ts';
import { listDeadTasks, toDeadLetter } from './task-lines.ts';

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

export type DeadLettersFilter = DeadLettersQuery & { readonly limit: number };

/**
 * The dead-letter queue of the whole org (W4). An operator can retry or drop its slots. Both are records, so the owner
 * of the event acts on them, whichever node wrote them.
 */
export class DeadLetters {
  readonly #parts: DeadLettersParts;

  constructor(parts: DeadLettersParts) {
    this.#parts = parts;
  }

  /** Returns the newest first. */
  list(filter: DeadLettersFilter): Promise<Page<DeadLetter>> {
    return paginate('dead letters', filter, (after) => this.#iterateMatching(filter, after));
  }

  async *#iterateMatching(selection: DeadLetterSelection, after: string): AsyncGenerator<KeyedItem<DeadLetter>> {
    const listed = await listLetters(selection, this.#parts.tables);
    const byCause = Map.groupBy(listed, ([, { cause }]) => cause);
    for (const [key, { eventId, slot, cause }] of sortAfter(listed, after)) {
      const history = await loadEventHistory(eventId, this.#parts);
      const [letter] = listDeadTasks(history, slot).flatMap((dead) => toDeadLetter(history, dead) ?? []);
      if (letter) yield [key, { ...letter, cause: { id: cause, count: byCause.get(cause)?.length ?? 1 } }];
    }
  }

  /**
   * Retries or drops all listed letters of a selection, the oldest first. Resolves once the orders are on disk.
   * @throws MeshError `not-found` for a cause that none has
   */
  async applyToAll(order: 'retry' | 'drop', selection: DeadLetterSelection): Promise<DeadLetterChange[]> {
    const listed = sortAfter(await listLetters(selection, this.#parts.tables), '').toReversed();
    if (listed.length === 0 && selection.cause !== undefined) {
      throw new MeshError(
        'not-found',
        { what: 'dead letter with the cause', id: selection.cause },
        { fix: 'Run `mindmesh dlq ls` to list the causes and their ids.' },
      );
    }
    const events = [...Map.groupBy(listed, ([, { eventId }]) => eventId)];
    const changes: DeadLetterChange[] = [];
    for (let from = 0; from < events.length; from += BATCH_SIZE) {
      const written = events.slice(from, from + BATCH_SIZE).map(async ([eventId, letters]) => {
        const history = await loadEventHistory(eventId, this.#parts);
        const tasks = letters.flatMap(([, { slot }]) => listDeadTasks(history, slot));
        return this.#write(eventId, tasks.map(ORDERS[order]));
      });
      changes.push(...(await Promise.all(written)));
    }
    // Another operator may have handled them concurrently.
    return changes.filter(({ slots }) => slots.length > 0);
  }

  /**
   * Retries slots with all attempts and the full deadline. Event and slots stay the same, and so do their effects.
   * A task that has failed and waits for its next attempt continues at once. Resolves once the order is on disk.
   * @throws MeshError `not-found`
   */
  async retry(id: string, slot?: string): Promise<DeadLetterChange> {
    const change = await this.retryIfStopped(id, slot);
    if (change === undefined) throw noDeadLetterError(id, slot);
    return change;
  }

  /** The same, but resolves with undefined if no slot is dead or waits after a failure. */
  retryIfStopped(id: string, slot?: string): Promise<DeadLetterChange | undefined> {
    const { tables } = this.#parts;
    return this.#applyOrder(id, slot, (task, eventId) => {
      // A cancel is final, so every attempt would fail. Only a new event repeats the work.
      if (getSessionOrders({ eventId, slot: task.slot }, tables).state === 'cancelled') return undefined;
      const isWaiting = task.state === 'failed' && findLastFailure(task) !== undefined;
      return task.state === 'dead' || isWaiting ? ORDERS.retry(task) : undefined;
    });
  }

  /** Removes slots from the list. Resolves once the order is on disk. @throws MeshError `not-found` */
  async drop(id: string, slot?: string): Promise<DeadLetterChange> {
    const change = await this.#applyOrder(id, slot, (task) => (task.state === 'dead' ? ORDERS.drop(task) : undefined));
    if (change === undefined) throw noDeadLetterError(id, slot);
    return change;
  }

  /** @param toOrder returns undefined for a slot to which the order does not apply */
  async #applyOrder(
    id: string,
    slot: string | undefined,
    toOrder: (task: Task, eventId: EventId) => DeadLetterOrder | undefined,
  ): Promise<DeadLetterChange | undefined> {
    const history = await this.#find(id);
    if (history?.event === undefined) return undefined;
    const tasks = history.tasks.filter((task) => slot === undefined || task.slot === slot);
    const orders = tasks.flatMap((task) => toOrder(task, history.eventId) ?? []);
    return orders.length === 0 ? undefined : this.#write(history.eventId, orders);
  }

  async #write(eventId: EventId, orders: readonly DeadLetterOrder[]): Promise<DeadLetterChange> {
    const { journal, runtime } = this.#parts;
    const common = { at: timestamp(runtime), eventId } as const;
    await Promise.all(orders.map((fields) => journal.append({ ...common, ...fields })));
    return { eventId, slots: orders.map((fields) => fields.slot) };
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
}

/** Reads only rows, so that counting loads no event history. */
async function listLetters(selection: DeadLetterSelection, tables: Tables): Promise<KeyedItem<DeadLetterRef>[]> {
  return (await rangeRows(tables, 'dead')).flatMap(([task, row]) => {
    if (row.letter === undefined || !isPendingDeadLetter(row)) return [];
    // The projection builds the key from these two.
    const [eventId, slot] = task.split(KEY_SEPARATOR) as [EventId, SlotId];
    if (selection.general !== undefined && generalOfSlot(slot) !== selection.general) return [];
    const cause = computeCauseId(row.letter.reason, getEventRow(eventId, tables)?.repository ?? '');
    if (selection.cause !== undefined && cause !== selection.cause) return [];
    return [[tableKey(newestFirst(row.letter.at), task), { eventId, slot, cause }] as const];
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
