import type { PeerId, Position } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import type { Offer, OfferReply } from '../../../protocols/work/dispatch.ts';

/** Reports what a running node does, for the checks and the trace. */
export interface Probe {
  /** A record has reached the tables of this node. */
  committed(node: string, record: MeshRecord, position: Position, own: boolean): void;
  /** An offer is being sent; the returned function is called with the answer. */
  offering(node: string, to: PeerId, offer: Offer): (answer: OfferReply['type'] | 'unreachable') => void;
  /** The node promised to do the task; its disk should contain that too. */
  promised(node: string, offer: Offer, isOnDisk: boolean): void;
  /** Something needs an operator's attention. */
  trouble(node: string, phrase: string, facts: object): void;
  /** The node's process ends by itself. */
  ended(node: string, problem: string): void;
}
