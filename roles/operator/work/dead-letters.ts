import type { Page } from '../../../protocols/api/page.ts';
import type {
  DeadLetter,
  DeadLetterChange,
  DeadLetterSelection,
  DeadLettersQuery,
} from '../../../protocols/api/work.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { type EventId, EventIdSchema, generalOfSlot, isShortFor, type SlotId } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { timestamp } from '../../../protocols/time.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { KEY_SEPARATOR, newestFirst, type Tables, tableKey } from '../../ports/tables.ts';
import { loadStory } from '../../replica/queries/event-histories.ts';
import { lineOf } from '../../replica/queries/subject-events.ts';
import { isListed } from '../../replica/tables/ends.ts';
import { putOffUntil, type Story, type Task } from '../../replica/tables/event-history.ts';
import { rangeRows } from '../../replica/tables/rows.ts';
import { type Keyed, pageOf, sortedAfter } from '../paging.ts';
import { causeOf } from './dead-letter-cause.ts';
import { deadLetterOf, deadTasks } from './task-lines.ts';

export interface DeadLettersParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
  /** Finds an event by its id or the end of its id. */
  readonly findEvent: (id: string) => Promise<EventId | undefined>;
}

/** Returns how many dead letters wait for an operator. */
export async function deadLetterCount(tables: Tables): Promise<number> {
  return (await rangeRows(tables, 'dead')).filter(([, row]) => isListed(row)).length;
}

/** Events whose orders share a commit. */
const AT_ONCE = 100;

export type DeadLettersFilter = DeadLettersQuery & { readonly limit: number };

/**
 * Slots of the whole org that were given up (W4). An operator can retry or drop them. Both are records, so the owner of
 * the event acts on them, whichever node wrote them.
 */
export class DeadLetters {
  readonly #parts: DeadLettersParts;

  constructor(parts: DeadLettersParts) {
    this.#parts = parts;
  }

  /** Returns the newest first. */
  list(filter: DeadLettersFilter): Promise<Page<DeadLetter>> {
    return pageOf('dead letters', filter, (after) => this.#matching(filter, after));
  }

  async *#matching(selection: DeadLetterSelection, after: string): AsyncGenerator<Keyed<DeadLetter>> {
    const listed = await listedLetters(selection, this.#parts.tables);
    const byCause = Map.groupBy(listed, ([, { cause }]) => cause);
    for (const [key, { eventId, slot, cause }] of sortedAfter(listed, after)) {
      const story = await loadStory(eventId, this.#parts);
      const [letter] = deadTasks(story, slot).flatMap((dead) => deadLetterOf(story, dead) ?? []);
      if (letter) yield [key, { ...letter, cause: { id: cause, count: byCause.get(cause)?.length ?? 1 } }];
    }
  }

  /**
   * Retries or drops all listed letters of a selection, the oldest first. Resolves once the orders are on disk.
   * @throws MeshError `not-found` for a cause that none has
   */
  async answerAll(order: 'retry' | 'drop', selection: DeadLetterSelection): Promise<DeadLetterChange[]> {
    const listed = sortedAfter(await listedLetters(selection, this.#parts.tables), '').toReversed();
    if (listed.length === 0 && selection.cause !== undefined) {
      throw new MeshError('not-found', { what: 'dead letter with the cause', id: selection.cause });
    }
    const events = [...Map.groupBy(listed, ([, { eventId }]) => eventId)];
    const changes: DeadLetterChange[] = [];
    for (let from = 0; from < events.length; from += AT_ONCE) {
      const written = events.slice(from, from + AT_ONCE).map(async ([eventId, letters]) => {
        const story = await loadStory(eventId, this.#parts);
        const tasks = letters.flatMap(([, { slot }]) => deadTasks(story, slot));
        return this.#write(eventId, tasks.map(ANSWERS[order]));
      });
      changes.push(...(await Promise.all(written)));
    }
    // Somebody else may have been faster.
    return changes.filter(({ slots }) => slots.length > 0);
  }

  /**
   * Retries slots with all attempts and the full deadline. Event and slots stay the same, and so do their effects.
   * Postponed work continues at once, e.g. after a budget was raised. Resolves once the order is on disk. @throws
   * MeshError `not-found`
   */
  retry(id: string, slot?: string): Promise<DeadLetterChange> {
    const now = this.#parts.runtime.wall();
    return this.#answer(id, slot, (task) => {
      const isPutOff = (putOffUntil(task) ?? 0) > now;
      return task.state === 'dead' || isPutOff ? ANSWERS.retry(task) : undefined;
    });
  }

  /** Removes slots from the list. Resolves once the order is on disk. @throws MeshError `not-found` */
  drop(id: string, slot?: string): Promise<DeadLetterChange> {
    return this.#answer(id, slot, (task) => (task.state === 'dead' ? ANSWERS.drop(task) : undefined));
  }

  /** @param say returns undefined for a slot that the order does not concern */
  async #answer(
    id: string,
    slot: string | undefined,
    say: (task: Task) => Answer | undefined,
  ): Promise<DeadLetterChange> {
    const story = await this.#find(id);
    const tasks = (story?.tasks ?? []).filter((task) => slot === undefined || task.slot === slot);
    const answers = tasks.map(say).filter((answer) => answer !== undefined);
    if (story?.event === undefined || answers.length === 0) {
      throw new MeshError('not-found', { what: 'dead letter of', id: slot === undefined ? id : `${id} ${slot}` });
    }
    return this.#write(story.eventId, answers);
  }

  async #write(eventId: EventId, answers: readonly Answer[]): Promise<DeadLetterChange> {
    const { journal, runtime } = this.#parts;
    const about = { v: WIRE_VERSION, at: timestamp(runtime), eventId } as const;
    await Promise.all(answers.map((answer) => journal.append({ ...about, ...answer })));
    return { eventId, slots: answers.map((answer) => answer.slot) };
  }

  /** Dead letters may belong to old events, so a short id is also looked up among them. */
  async #find(id: string): Promise<Story | undefined> {
    const { tables, findEvent } = this.#parts;
    const known = (await findEvent(id)) ?? (await this.#fitting(tables, id));
    return known && loadStory(known, this.#parts);
  }

  async #fitting(tables: Tables, id: string): Promise<EventId | undefined> {
    const ids = (await rangeRows(tables, 'dead')).map(([key]) => key.split(KEY_SEPARATOR)[0] ?? '');
    const fits = [...new Set(ids)].filter((each) => isShortFor(each, id));
    return fits.length === 1 ? EventIdSchema.parse(fits[0]) : undefined;
  }
}

interface Listed {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly cause: string;
}

/** Reads only rows, so that counting takes no story. */
async function listedLetters(selection: DeadLetterSelection, tables: Tables): Promise<Keyed<Listed>[]> {
  return (await rangeRows(tables, 'dead')).flatMap(([task, row]) => {
    if (row.letter === undefined || !isListed(row)) return [];
    // The projection made the key of them.
    const [eventId, slot] = task.split(KEY_SEPARATOR) as [EventId, SlotId];
    if (selection.general !== undefined && generalOfSlot(slot) !== selection.general) return [];
    const cause = causeOf(row.letter.reason, lineOf(eventId, tables)?.repository ?? '');
    if (selection.cause !== undefined && cause !== selection.cause) return [];
    return [[tableKey(newestFirst(row.letter.at), task), { eventId, slot, cause }] as const];
  });
}

const ANSWERS = {
  retry: ({ slot, round, attempts }: Task): Answer => ({
    type: 'retried',
    slot,
    round: round + 1,
    attempts: attempts.length,
  }),
  drop: ({ slot, round }: Task): Answer => ({ type: 'dropped', slot, round }),
};

type Fields<T> = T extends unknown ? Omit<T, 'v' | 'at' | 'eventId'> : never;
type Answer = Fields<Extract<MeshRecord, { type: 'retried' | 'dropped' }>>;
