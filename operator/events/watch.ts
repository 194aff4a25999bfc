import { BoundedMap } from '#lib/bounded-map.ts';
import type { EventLine } from '#protocols/api/operator.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { CommittedRecord, Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getSummarizedEventId } from '#roles/replica/tables/summaries.ts';
import { eventLineFromHistory } from './line.ts';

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
  readonly #parts: EventWatchParts;
  readonly #listeners = new Set<Listener>();
  /** Last reported state by event. */
  readonly #reported: BoundedMap<EventId, string>;
  /** Events with new records since the last flush. */
  readonly #dirty = new Set<EventId>();
  #isFlushing = false;

  constructor({ remembered = 1_000 }: EventWatchOptions, parts: EventWatchParts) {
    this.#reported = new BoundedMap(remembered);
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** The returned function unsubscribes. */
  onEvent(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      // The next listener has not received any state yet.
      if (this.#listeners.size === 0) this.#reported.clear();
    };
  }

  #onCommit(entries: readonly CommittedRecord[]): void {
    if (this.#listeners.size === 0) return;
    for (const { decoded } of entries) {
      const eventId = decoded.ok ? getSummarizedEventId(decoded.record) : undefined;
      if (eventId !== undefined) this.#dirty.add(eventId);
    }
    if (!this.#isFlushing) void this.#flush();
  }

  /** Processes events sequentially, so that the states of one event are reported in order. */
  async #flush(): Promise<void> {
    this.#isFlushing = true;
    for (const eventId of this.#dirty) {
      this.#dirty.delete(eventId);
      try {
        this.#emit(eventLineFromHistory(await loadEventHistory(eventId, this.#parts)));
      } catch (error) {
        this.#parts.runtime.log.warn(
          { eventId, problem: errorMessage(error) },
          'cannot report the state of an event to watchers; live views may miss this update',
        );
      }
    }
    this.#isFlushing = false;
  }

  #emit(line: EventLine | undefined): void {
    if (line === undefined || this.#reported.get(line.eventId) === (line.hold ?? line.state)) return;
    for (const listener of this.#listeners) listener(line);
    if (this.#listeners.size > 0) this.#reported.set(line.eventId, line.hold ?? line.state);
  }
}
