import { compareKeys, type KeyRange, type Rows } from '../../ports/store/tables.ts';

/**
 * Returns a range of stored rows with changes applied.
 * @param stored in key order, and enough of them to reach the limit if all that were deleted are among them
 * @param changed in any order, with the range's prefix; a row without a value is deleted
 */
export function mergeRows(stored: Rows, changed: Rows, { after, limit }: KeyRange): Rows {
  const newer = after === undefined ? changed : changed.filter(([key]) => compareKeys(key, after) > 0);
  const rows = [...new Map([...stored, ...newer])].filter(([, value]) => value !== undefined);
  return rows.sort(([a], [b]) => compareKeys(a, b)).slice(0, limit);
}
