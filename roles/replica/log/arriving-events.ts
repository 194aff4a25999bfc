import type { EventId } from '#protocols/ids.ts';
import type { Writers } from '../tables/writers.ts';
import type { ReceivedItem } from './group.ts';

/**
 * Events of other nodes that are waiting to be synced here. An offer usually arrives right after the record of its
 * event.
 */
export class ArrivingEvents {
  readonly #writers: Writers;
  readonly #ids = new Set<EventId>();

  constructor(writers: Writers) {
    this.#writers = writers;
  }

  has(id: EventId): boolean {
    return this.#ids.has(id);
  }

  /** Tracks the events of an item until it is written. */
  async trackUntil(written: Promise<void>, { batch: { head, from }, decoded = [] }: ReceivedItem): Promise<void> {
    const ids = decoded.flatMap((each, i) => {
      if (!each.ok || each.record.type !== 'event') return [];
      const isAuthorised = this.#writers.authorise({ origin: head.origin, epoch: head.epoch, seq: from + i }, each).ok;
      return isAuthorised ? [each.record.event.id] : [];
    });
    for (const id of ids) this.#ids.add(id);
    try {
      await written;
    } finally {
      for (const id of ids) this.#ids.delete(id);
    }
  }
}
