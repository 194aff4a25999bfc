import { compareText } from '#protocols/ids.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';

/**
 * Returns the key of the org's approval codes. Each node may have written one, so all use that of the lowest peer id.
 */
export async function loadCodeKey(tables: Tables): Promise<string | undefined> {
  const cards = await rangeRows(tables, 'cards');
  const keys = cards.flatMap(([peer, { codeKey }]) => (codeKey === undefined ? [] : [{ peer, codeKey }]));
  return keys.sort((a, b) => compareText(a.peer, b.peer))[0]?.codeKey;
}
