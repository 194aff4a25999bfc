import type { PeerId } from '#protocols/ids.ts';
import type { Presence } from '#protocols/presence.ts';
import { hasForgeAccess } from '../policy/forge-access.ts';
import { rendezvousOrder } from '../policy/rendezvous.ts';

interface Writer {
  readonly peer: PeerId;
  readonly live: boolean;
  readonly presence: Pick<Presence, 'card'>;
}

/**
 * Returns the live nodes that may write such an effect. All nodes compute the same order, so that one writes, and the
 * next takes over if that one is gone.
 */
export function rankWriters(
  key: string,
  { kind, subject }: { readonly kind: string; readonly subject: string },
  members: readonly Writer[],
): readonly PeerId[] {
  const eligible = members.filter(
    ({ live, presence: { card } }) => live && card.writes?.includes(kind) === true && hasForgeAccess(card, subject),
  );
  return rendezvousOrder(
    key,
    eligible.map(({ peer }) => peer),
  );
}
