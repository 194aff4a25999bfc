import type { Presence } from '../../protocols/presence.ts';
import type { Member } from '../../roles/ports/mesh/roster.ts';
import { cardOf, presenceOf } from './cards.ts';

type MemberFields = Partial<Omit<Member, 'peer' | 'presence'>> & { presence?: Partial<Presence> };

/** Returns a live, connected node as the roster sees it. */
export function memberOf(name: string, card: Parameters<typeof cardOf>[1] = {}, fields: MemberFields = {}): Member {
  const { presence, ...rest } = fields;
  const full = presenceOf(cardOf(name, card), presence);
  return {
    peer: full.card.peer,
    presence: full,
    live: true,
    quiet: false,
    connected: true,
    heardAt: 0,
    driftMs: 0,
    ...rest,
  };
}
