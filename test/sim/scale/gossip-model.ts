import { packGossip } from '../../../daemon/adapters/mesh/gossip/encoding.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import type { Degrees } from './gossip-graph.ts';

/** Settings of gossipsub that affect traffic. */
export interface GossipModel extends Degrees {
  bytesOf(author: PeerId, message: object): number;
  /** Whether an author sends its own messages to all of this many peers, not only to its neighbours. */
  floods(peers: number): boolean;
  /** Number of other nodes that receive announcements at each heartbeat. */
  announcedTo(peers: number, degree: number): number;
  /** Milliseconds for which a message is announced. */
  readonly announcedMs: number;
  announcementBytes(messages: number): number;
}

export interface GossipSettings extends Degrees {
  readonly Dlazy: number;
  readonly gossipFactor: number;
  /** Number of windows in the message cache that are announced, one heartbeat each. */
  readonly mcacheGossip: number;
  floods(peers: number): boolean;
}

/**
 * Overhead of a message: author, key, sequence number, topic, signature and protobuf (171), the RPC (2), yamux and
 * noise (30).
 */
const ENVELOPE_BYTES = 203;
/** An announcement contains the key and sequence number of each message, plus topic, protobuf, yamux and noise. */
const MESSAGE_ID_BYTES = 46;
const ANNOUNCEMENT_BYTES = 55;
const HEARTBEAT_MS = 1_000;

export function gossipModel(settings: GossipSettings): GossipModel {
  const { D, Dlo, Dhi, Dlazy, gossipFactor, mcacheGossip } = settings;
  return {
    D,
    Dlo,
    Dhi,
    bytesOf: (author, message) => packGossip(author, Buffer.from(JSON.stringify(message))).length + ENVELOPE_BYTES,
    floods: settings.floods,
    announcedTo: (peers, degree) => {
      const others = Math.max(0, peers - degree);
      return Math.floor(Math.min(others, Math.max(Dlazy, gossipFactor * others)));
    },
    announcedMs: mcacheGossip * HEARTBEAT_MS,
    announcementBytes: (messages) => ANNOUNCEMENT_BYTES + MESSAGE_ID_BYTES * messages,
  };
}
