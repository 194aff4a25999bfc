import type { EventId } from '#protocols/ids.ts';
import type { OfferNote } from '#protocols/work/offer-note.ts';

const CAPACITY = 4_096;

/** Ring buffer of the last `CAPACITY` offers. */
export class OffersLog {
  readonly #notes: { readonly eventId: EventId; readonly note: OfferNote }[] = [];
  #next = 0;

  add(eventId: EventId, note: OfferNote): void {
    this.#notes[this.#next] = { eventId, note };
    this.#next = (this.#next + 1) % CAPACITY;
  }

  /** Returns the offers for an event, oldest first. */
  list(eventId: EventId): OfferNote[] {
    const inOrder = [...this.#notes.slice(this.#next), ...this.#notes.slice(0, this.#next)];
    return inOrder.filter((each) => each.eventId === eventId).map(({ note }) => note);
  }
}
