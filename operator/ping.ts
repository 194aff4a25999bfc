import type { PeerView, PingView } from '#protocols/api/operator.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';

/**
 * Measures the round trip to a peer; to this node itself it is 0.
 * @param target peer id or name of the node
 * @param ping returns milliseconds
 * @throws MeshError `not-found`, and what `ping` throws
 */
export async function pingPeer(
  target: string,
  peers: readonly Pick<PeerView, 'peer' | 'name' | 'self' | 'live'>[],
  ping: (peer: PeerId) => Promise<number>,
): Promise<PingView> {
  const matches = peers.filter(({ peer, name }) => peer === target || name === target);
  // A node that lost its disk returns with its name and a new key.
  const found = matches.find(({ live }) => live) ?? matches[0];
  if (found === undefined) throw new MeshError('not-found', { what: 'peer', id: target });
  const { peer, name, self } = found;
  return { peer, name, rttMs: self ? 0 : await ping(peer) };
}
