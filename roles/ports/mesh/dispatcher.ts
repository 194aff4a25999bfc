import type { PeerId } from '#protocols/ids.ts';
import type { Note, Offer, OfferReply } from '#protocols/work/dispatch.ts';

/** Sends requests over the one dispatch stream between two peers. */
export interface Dispatcher {
  /** @throws MeshError `peer-unreachable` or `request-timeout`; in both cases ask the next candidate. */
  offer(peer: PeerId, offer: Offer): Promise<OfferReply>;
  /** Sends a hint. Losing it only costs time. */
  note(peer: PeerId, note: Note): void;
}

/** Handles requests at the other end. */
export interface DispatchHandler {
  offer(from: PeerId, offer: Offer): Promise<OfferReply>;
  note(from: PeerId, note: Note): void;
}
