/**
 * A connection to a peer that may have several. Both sides may dial at once, and a peer that lost its connection
 * silently dials again while the other side still holds the old one. Both sides must keep the same connection, in
 * whatever order they saw the events.
 */
export interface ConnectionCandidate {
  /** Monotonic milliseconds of this node. */
  readonly openedAt: number;
  readonly direction: 'inbound' | 'outbound';
}

/**
 * Connections opened within this time of each other come from both sides dialling at once, because a handshake takes
 * 2.5 s at most. An older connection was lost by the other side, since no node dials a connected peer.
 */
export const SIMULTANEOUS_MS = 5_000;

/**
 * Returns the connection to keep. Of those opened at about the same time, this is the newest outbound one of the peer
 * with the smaller id; otherwise it is the newest.
 */
export function pickPreferredConnection<T extends ConnectionCandidate>(
  candidates: readonly T[],
  hasSmallerId: boolean,
): T | undefined {
  const newestFirst = candidates.toSorted((a, b) => b.openedAt - a.openedAt);
  const [newest] = newestFirst;
  if (newest === undefined) return undefined;
  const winning = hasSmallerId ? 'outbound' : 'inbound';
  return (
    newestFirst.find(
      (candidate) => candidate.direction === winning && newest.openedAt - candidate.openedAt <= SIMULTANEOUS_MS,
    ) ?? newest
  );
}

/**
 * Returns the connections that this side closes. Of two opened at once by both sides, only the peer with the smaller id
 * closes one, so that the two never close each other's choice. Either side closes a stale connection, or an older one
 * from the same side.
 */
export function findSurplusConnections<T extends ConnectionCandidate>(
  candidates: readonly T[],
  hasSmallerId: boolean,
): readonly T[] {
  const preferred = pickPreferredConnection(candidates, hasSmallerId);
  if (preferred === undefined) return [];
  const mayClose = ({ direction, openedAt }: T): boolean =>
    hasSmallerId || direction === preferred.direction || preferred.openedAt - openedAt > SIMULTANEOUS_MS;
  return candidates.filter((candidate) => candidate !== preferred && mayClose(candidate));
}
