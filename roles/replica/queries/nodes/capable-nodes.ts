import { comparePositions, type PeerId, type Position } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { deriveEquipment, type Equipment, meetsNeed, parseForge, WORK_NEEDS } from '#protocols/work/capabilities.ts';
import { hasForgeAccess } from '../../../policy/forge-access.ts';
import type { Tables } from '../../../ports/store/tables.ts';
import { getRow, type Row, rangeRows } from '../../tables/rows.ts';

/**
 * True if the log of any node records a model, unless an operator has forgotten that node since. A node that is down
 * counts, and so does one that was restarted without its model: neither is a decision to rely on fixed rules (W9).
 */
export async function hasRecordedModel(tables: Tables): Promise<boolean> {
  return (await rangeRows(tables, 'nodes')).some(([, row]) => recordsModel(row));
}

/** The same for one node. */
export function hasNodeRecordedModel(peer: PeerId, tables: Pick<Tables, 'get'>): boolean {
  return recordsModel(getRow(tables, 'nodes', peer) ?? {});
}

/** True if an operator has forgotten the node, and its log has no newer card or result of a model. */
export function isForgotten(peer: PeerId, tables: Pick<Tables, 'get'>): boolean {
  const { model, forgotten } = getRow(tables, 'nodes', peer) ?? {};
  return forgotten !== undefined && !isAfter(model, forgotten) && !isAfter(getRow(tables, 'cards', peer), forgotten);
}

/** Returns the nodes that have a credential for the forge of a repository, except forgotten ones. */
export async function listNodesWithForge(repository: string, tables: Tables): Promise<readonly NodeCard[]> {
  const cards = (await rangeRows(tables, 'cards')).map(([, { card }]) => card);
  return cards.filter((card) => hasForgeAccess(card, repository) && !isForgotten(card.peer, tables));
}

/** Returns the latest cards of the nodes on which a model may review a pull request, except forgotten ones. */
export async function listEquippedNodes(subject: string, tables: Tables): Promise<readonly Row<'cards'>[]> {
  const rows = (await rangeRows(tables, 'cards')).map(([, row]) => row);
  return rows.filter(
    ({ card }) => mayReviewWithModel(deriveEquipment(card), parseForge(subject)) && !isForgotten(card.peer, tables),
  );
}

export function mayReviewWithModel(equipment: Equipment, forge: string): boolean {
  return WORK_NEEDS.review.every((need) => meetsNeed(equipment, need, forge) !== false);
}

function recordsModel({ model, forgotten }: Row<'nodes'>): boolean {
  return isAfter(model, forgotten);
}

function isAfter(position: Position | undefined, other: Position | undefined): boolean {
  return position !== undefined && (other === undefined || comparePositions(position, other) > 0);
}
