import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';

/** One offer of this node and its outcome. Only a hint for people: the records say what really happened. */
export interface OfferNote {
  readonly slot: SlotId;
  readonly to: PeerId;
  /** Wall-clock milliseconds of the answer. */
  readonly at: number;
  readonly answer: string;
}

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
