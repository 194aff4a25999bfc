import type { PeerId } from '#protocols/ids.ts';
import type { ProtocolId, Topic } from '#protocols/names.ts';
import type { GossipMessages } from '#protocols/wire/gossip-validation.ts';

/** A long-lived, framed stream to one peer. */
export interface Link {
  readonly peer: PeerId;
  /**
   * Resolves once the stream accepts more (back-pressure), not once the peer has read the frame.
   * @throws MeshError `peer-unreachable` once the link is closed.
   */
  send(frame: Uint8Array): Promise<void>;
  /** Ends the stream. The reason only appears in this node's log. */
  close(reason: string): void;
}

export interface LinkHandler {
  /**
   * Called for each whole frame, in order. Throwing closes the link. A returned promise pauses the stream until it
   * settles, so that back-pressure reaches the sender and memory stays bounded. If the promise rejects, the link closes
   * too.
   */
  frame(bytes: Uint8Array): void | Promise<void>;
  closed(): void;
}

/** The network as roles see it. The adapter is libp2p; the simulator uses a seeded fake. */
export interface Mesh {
  /** Peers with an open, admitted connection. */
  connected(): readonly PeerId[];
  /** Calls `listener` whenever a peer connects or disconnects. */
  onPeer(listener: (peer: PeerId, connected: boolean) => void): void;
  /** Opens a stream of the protocol to a connected peer. @throws MeshError `peer-unreachable`. */
  open(protocol: ProtocolId, peer: PeerId, handler: LinkHandler): Promise<Link>;
  /** Handles streams that peers open. One handler per protocol, set before the node starts. */
  serve(protocol: ProtocolId, accept: (link: Link) => LinkHandler): void;
  /**
   * Calls `listener` with the sender of each whole frame on any link. Only that node can have sent the frame, and only
   * just now (W1).
   */
  onFrame?(listener: (peer: PeerId) => void): void;
  onDialFailure?(listener: (peer: PeerId, problem: string) => void): void;
  /**
   * Sends a hint to every node of the org. It may be lost and is not repeated (gossipsub keeps nothing for absent
   * nodes).
   */
  publish<T extends Topic>(topic: T, message: GossipMessages[T]): void;
  onGossip<T extends Topic>(topic: T, listener: (from: PeerId, message: GossipMessages[T]) => void): void;
}
