import type { PeerId, SlotId } from '../ids.ts';

/** One offer of this node and its outcome. Only a hint for people: the records say what really happened. */
export interface OfferNote {
  readonly slot: SlotId;
  readonly to: PeerId;
  /** Wall-clock milliseconds of the answer. */
  readonly at: number;
  readonly answer: string;
}
