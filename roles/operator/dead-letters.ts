import { MeshError } from '../../protocols/errors.ts';
import { type EventId, EventIdSchema, isShortFor } from '../../protocols/ids.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { Page } from '../../protocols/page.ts';
import type { MeshRecord } from '../../protocols/record.ts';
import type { DeadLetter, DeadLetterChange, DeadLettersQuery } from '../../protocols/work-view.ts';
import type { Journal } from '../ports/journal.ts';
import type { Runtime } from '../ports/runtime.ts';
import { KEY_SEPARATOR, newestFirst, type Tables, tableKey } from '../ports/tables.ts';
import { isListed } from '../replica/project-ends.ts';
import { rangeRows } from '../replica/rows.ts';
import { loadStory } from '../replica/stories.ts';
import { putOffUntil, type Story, type Task } from '../replica/story.ts';
import { type Keyed, pageOf, sortedAfter } from './paging.ts';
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

  async *#matching({ general }: DeadLettersQuery, after = ''): AsyncGenerator<Keyed<DeadLetter>> {
    const listed = (await rangeRows(this.#parts.tables, 'dead'))
      .filter(([, row]) => isListed(row))
      .map(([task, row]) => [tableKey(newestFirst(row.letter?.at ?? 0), task), task] as const);
    for (const [key, task] of sortedAfter(listed, after)) {
      const [eventId, slot] = task.split(KEY_SEPARATOR);
      const story = await loadStory(EventIdSchema.parse(eventId), this.#parts);
      const [letter] = deadTasks(story, slot).flatMap((dead) => deadLetterOf(story, dead) ?? []);
      if (letter !== undefined && (general === undefined || letter.general === general)) yield [key, letter];
    }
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
      if (task.state !== 'dead' && !isPutOff) return undefined;
      return { type: 'retried', slot: task.slot, round: task.round + 1, attempts: task.attempts.length };
    });
  }

  /** Removes slots from the list. Resolves once the order is on disk. @throws MeshError `not-found` */
  drop(id: string, slot?: string): Promise<DeadLetterChange> {
    return this.#answer(id, slot, (task) =>
      task.state === 'dead' ? { type: 'dropped', slot: task.slot, round: task.round } : undefined,
    );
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
    const { journal, runtime } = this.#parts;
    const about = { v: WIRE_VERSION, at: Math.max(0, Math.round(runtime.wall())), eventId: story.eventId } as const;
    await Promise.all(answers.map((answer) => journal.append({ ...about, ...answer })));
    return { eventId: story.eventId, slots: answers.map((answer) => answer.slot) };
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

type Fields<T> = T extends unknown ? Omit<T, 'v' | 'at' | 'eventId'> : never;
type Answer = Fields<Extract<MeshRecord, { type: 'retried' | 'dropped' }>>;
