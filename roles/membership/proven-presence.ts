import type { NodeCard, Presence } from '#protocols/presence.ts';
import { findCredentialGap, mayOffer, type WriterRights } from '../policy/record-rights.ts';
import type { Tables } from '../ports/store/tables.ts';
import { getRow } from '../replica/tables/rows.ts';
import type { Writers } from '../replica/tables/writers.ts';

export interface CredentialLogs {
  readonly writers: Writers;
  readonly tables: Pick<Tables, 'get'>;
}

/** Clears the fields of a card by which the work of an aggregator is assigned. */
const NO_AGGREGATOR: Partial<NodeCard> = {
  webhooks: undefined,
  sweeps: undefined,
  polls: undefined,
  notices: undefined,
  chat: undefined,
};

/**
 * Returns the part of a presence that the credential in the node's log proves, or undefined if it has none (T2). Work
 * for any other role or general would never end, because the node's records about it do not count.
 */
export function provePresence(presence: Presence, logs: CredentialLogs): Presence | undefined {
  if (logs.writers.requirement === undefined) return presence;
  const rights = findBootRights(presence, logs);
  if (rights === undefined) return undefined;
  const { card } = presence;
  if (findCredentialGap(card, rights) === undefined) return presence;
  const roles = card.roles.filter((role) => rights.roles.includes(role));
  const generals = card.generals.filter(({ name }) => mayOffer(name, rights));
  return {
    ...presence,
    card: {
      ...card,
      ...(!roles.includes('aggregator') && NO_AGGREGATOR),
      roles,
      generals,
    },
    load: presence.load.filter(({ name }) => mayOffer(name, rights)),
  };
}

function findBootRights({ card: { peer }, epoch }: Presence, logs: CredentialLogs): WriterRights | undefined {
  const rights = logs.writers.rightsAt({ origin: peer, epoch, seq: Number.MAX_SAFE_INTEGER });
  if (rights !== undefined || getRow(logs.tables, 'cards', peer)?.epoch === epoch) return rights;
  // After a restart, the presence arrives before the new log.
  return logs.writers.findLastRights(peer);
}
