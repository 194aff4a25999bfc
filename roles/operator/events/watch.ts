import type { EventLine } from '../../../protocols/api/operator.ts';
import { messageOf } from '../../../protocols/errors.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { Committed, Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/tables.ts';
import { loadStory } from '../../replica/queries/event-histories.ts';
import { eventIdOfRecord } from '../../replica/tables/event-history.ts';
import { eventLineOfStory } from './line.ts';

export interface EventWatchOptions {
  /**
   * Number of events whose last reported state is remembered. Default: 1 000. Each costs about 100 bytes; for a
   * forgotten event, the same state may be reported twice.
   */
  readonly remembered?: number;
}

export interface EventWatchParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'log'>;
}

type Listener = (line: EventLine) => void;

/** Reports new events and changed states to listeners: one line for each state, however many records led to it. */
export class EventWatch {
  readonly #remembered: number;
  readonly #parts: EventWatchParts;
  readonly #listeners = new Set<Listener>();
  /** Event → last reported state, oldest report first. */
  readonly #told = new Map<EventId, string>();
  /** Events with new records since the last look. */
  readonly #due = new Set<EventId>();
  #looking = false;

  constructor({ remembered = 1_000 }: EventWatchOptions, parts: EventWatchParts) {
    this.#remembered = remembered;
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#note(entries));
  }

  /** The returned function unsubscribes. */
  onEvent(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      // The next listener has not heard of any state yet.
      if (this.#listeners.size === 0) this.#told.clear();
    };
  }

  #note(entries: readonly Committed[]): void {
    if (this.#listeners.size === 0) return;
    for (const { decoded } of entries) {
      const eventId = decoded.ok ? eventIdOfRecord(decoded.record) : undefined;
      if (eventId !== undefined) this.#due.add(eventId);
    }
    if (!this.#looking) void this.#look();
  }

  /** Looks at events one after the other, so that states of one event are reported in order. */
  async #look(): Promise<void> {
    this.#looking = true;
    for (const eventId of this.#due) {
      this.#due.delete(eventId);
      try {
        this.#tell(eventLineOfStory(await loadStory(eventId, this.#parts)));
      } catch (error) {
        this.#parts.runtime.log.warn({ eventId, problem: messageOf(error) }, 'event not reported');
      }
    }
    this.#looking = false;
  }

  #tell(line: EventLine | undefined): void {
    if (line === undefined || this.#told.get(line.eventId) === line.state) return;
    for (const listener of this.#listeners) listener(line);
    this.#remember(line);
  }

  #remember({ eventId, state }: EventLine): void {
    if (this.#listeners.size === 0) return;
    this.#told.delete(eventId);
    this.#told.set(eventId, state);
    const [oldest] = this.#told.keys();
    if (this.#told.size > this.#remembered && oldest !== undefined) this.#told.delete(oldest);
  }
}
