import type { Concern } from '../../../protocols/api/operator.ts';
import { borrowedName } from '../../../protocols/orgs/lent-work.ts';
import { isReservedName } from '../../../protocols/reserved-names.ts';
import { type ConcernFacts, warning } from './concern.ts';

/** Finds custom generals whose slots are also those of the mesh itself, or of a partner's general (W7). */
export function checkNameCollisions({ members, partners }: Pick<ConcernFacts, 'partners' | 'members'>): Concern[] {
  const offered = members.flatMap(({ live, presence }) => (live ? presence.card.generals : []));
  const isPartnerName = (general: string) =>
    partners?.states.some(({ name }) => general.endsWith(borrowedName('', name)));
  const colliding = offered.filter(({ name, own }) => own && (isReservedName(name) || isPartnerName(name)));
  return [...new Set(colliding.map(({ name }) => name))].map((name) =>
    warning(
      'work',
      `the custom general ${name} has a name that ${isReservedName(name) ? 'is reserved by the mesh' : 'is reserved for a partner’s general'}, so their tasks collide`,
      'Rename it in its folder, in `generals` and in the routes.',
    ),
  );
}
