import { hasTrait } from '#protocols/generals.ts';
import { compareText } from '#protocols/ids.ts';
import { borrowedName, isBorrowedName } from '#protocols/orgs/lent-work.ts';
import type { NodeCard, Presence } from '#protocols/presence.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';

/** A general in one cluster or of one partner. */
export interface Addressee {
  /** The name under which nodes offer it. */
  readonly general: string;
  readonly cluster?: string;
  readonly partner?: string;
  readonly specialisations: readonly string[];
  /** What its nodes can see, such as `kubernetes`. */
  readonly tools: readonly string[];
  /** None of its nodes has a model, or a service for it. */
  readonly lacksModel?: boolean;
  /** Its manifest grants cluster tools, but none of its nodes has both those and a model. */
  readonly lacksTools?: boolean;
  /** Why it cannot be asked now. */
  readonly obstacle?: string;
}

export interface DirectoryFacts {
  readonly org: string;
  readonly members: readonly { readonly live: boolean; readonly presence: Presence }[];
  /** Cards of nodes that may not have been heard of since this one started. */
  readonly cards: readonly NodeCard[];
  readonly isDisabled: (cluster: string, general: string) => boolean;
}

const AT = borrowedName('', '');

/** Whether some node can turn a question into work. */
export function canRouteQuestions({ org, members }: Pick<DirectoryFacts, 'org' | 'members'>): boolean {
  return members.some(
    ({ live, presence: { card } }) => live && card.org === org && card.roles.includes('orchestrator'),
  );
}

/** Lists the generals of an org by cluster, and those of its partners, sorted. */
export function listAddressees({ org, members, cards, isDisabled }: DirectoryFacts): Addressee[] {
  const nodes = [
    ...members.map(({ live, presence }) => ({ card: presence.card, live })),
    ...cards
      .filter(({ peer }) => members.every(({ presence }) => presence.card.peer !== peer))
      .map((card) => ({ card, live: false })),
  ];
  const offers = nodes
    .filter(({ card }) => card.org === org)
    .flatMap(({ card, live }) =>
      card.generals
        .filter(({ retired }) => !retired)
        .map(({ name, specialisations, own, usesTools, endpoint }) => {
          const partner = own !== true && isBorrowedName(name) ? parsePartner(name) : undefined;
          const place = partner === undefined ? { cluster: card.cluster } : { partner };
          const key = `${name} ${place.cluster ?? ''}`;
          return { key, card, live, usesTools, endpoint, addressee: { general: name, ...place, specialisations } };
        }),
    );
  const groups = [...Map.groupBy(offers, ({ key }) => key)].sort(([a], [b]) => compareText(a, b));
  return groups.flatMap(([, group]): Addressee[] => {
    const able = group.filter(({ live }) => live);
    const [first] = [...able, ...group];
    if (first === undefined) return [];
    const { addressee } = first;
    const isOff = able.length > 0 && able.every(({ card }) => isDisabled(card.cluster, addressee.general));
    const obstacle = isOff
      ? 'an operator has disabled it'
      : able.length === 0
        ? 'none of its nodes is live'
        : undefined;
    if (addressee.partner !== undefined) return [{ ...addressee, tools: [], obstacle }];
    const tools = [...new Set(able.flatMap(({ card }) => card.tools ?? []))];
    // A question waits for a node of its cluster that is down (W13).
    const thinking = group.filter(
      ({ card, ...general }) => !getGeneralAnswerer(general).needsModel || card.models?.length !== 0,
    );
    const usesTools = hasTrait(addressee.general, 'investigates-alerts') || group.some((each) => each.usesTools);
    const lacksTools = usesTools && !thinking.some(({ card }) => card.tools?.length);
    return [{ ...addressee, tools, lacksModel: thinking.length === 0, lacksTools, obstacle }];
  });
}

/** Returns the org behind the name under which a partner's general is offered here. */
export function parsePartner(general: string): string {
  return general.slice(general.lastIndexOf(AT) + AT.length);
}

/** Returns the name of a general in its own org. */
export function getOwnName({ general, partner }: Pick<Addressee, 'general' | 'partner'>): string {
  return partner === undefined ? general : general.slice(0, general.lastIndexOf(AT));
}

/** Returns `triage-general in eu`, or `security-general at globex`. */
export function formatAddressee(addressee: Pick<Addressee, 'general' | 'cluster' | 'partner'>): string {
  const { cluster, partner } = addressee;
  return `${getOwnName(addressee)} ${partner === undefined ? `in ${cluster}` : `at ${partner}`}`;
}
