import { compareText } from '#protocols/ids.ts';
import type { Member } from '../../../ports/mesh/roster.ts';
import type { Tables } from '../../../ports/store/tables.ts';
import { getRow } from '../../tables/rows.ts';
import { isForgotten } from './capable-nodes.ts';

/** Omits the nodes that will not return, because an operator has forgotten them or another node has their name. */
export function selectCurrentMembers(members: readonly Member[], tables: Pick<Tables, 'get'>): Member[] {
  return members.filter((member) => {
    if (member.live && !hasLeft(member, tables)) return true;
    return !isForgotten(member.peer, tables) && !members.some((other) => isSuccessor(other, member));
  });
}

/** True if the node has shut down gracefully. It counts as live for some more seconds (W1). */
export function hasLeft({ peer, presence, live, connected }: Member, tables: Pick<Tables, 'get'>): boolean {
  if (connected) return false;
  // Its goodbye may not have been replicated. A draining node that is not ready has not promised to stop.
  if (!live && presence.draining && presence.ready) return true;
  return getRow(tables, 'nodes', peer)?.goodbye?.epoch === presence.epoch;
}

/** A node without its old disk starts with a new key. */
function isSuccessor(other: Member, { peer, presence: { card, epoch } }: Member): boolean {
  const { org, cluster, name } = other.presence.card;
  const isNamesake = other.peer !== peer && org === card.org && cluster === card.cluster && name === card.name;
  return isNamesake && (other.live || compareText(other.presence.epoch, epoch) > 0);
}
