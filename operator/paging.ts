import { asList, parseJson } from '#lib/json.ts';
import type { Page, PageQuery } from '#protocols/api/page.ts';
import { MeshError } from '#protocols/errors.ts';
import { compareKeys } from '#roles/ports/store/tables.ts';

/** An item with its sort key, which is unique in its list and the same on every node. */
export type KeyedItem<T> = readonly [key: string, item: T];

/** Yields the items of a list that follow a key, in key order. The key is empty for the first page. */
type PageSource<T> = (after: string) => AsyncIterable<KeyedItem<T>> | Promise<Iterable<KeyedItem<T>>>;

/**
 * Keyset pagination: a cursor holds a sort key, not an offset, so items that come or go between two pages shift
 * nothing, and any node can continue.
 * @param list its name, so that a cursor of another list is rejected
 * @throws MeshError `usage` for a cursor that this list did not issue
 */
export async function paginate<T>(list: string, { limit, cursor }: PageQuery, source: PageSource<T>): Promise<Page<T>> {
  const items: T[] = [];
  let last = '';
  for await (const [key, item] of await source(cursor === undefined ? '' : parseCursor(cursor, list))) {
    if (items.length === limit) return { items, next: Buffer.from(JSON.stringify([list, last])).toString('base64url') };
    items.push(item);
    last = key;
  }
  return { items };
}

/** Returns the items that follow a key, in key order. */
export function sortAfter<T>(items: readonly KeyedItem<T>[], after: string): KeyedItem<T>[] {
  return items.filter(([key]) => compareKeys(key, after) > 0).sort(([a], [b]) => compareKeys(a, b));
}

export function mapPage<T, U>(page: Page<T>, transform: (item: T) => U): Page<U> {
  return { ...page, items: page.items.map(transform) };
}

function parseCursor(cursor: string, list: string): string {
  const [name, key] = asList(parseJson(Buffer.from(cursor, 'base64url').toString()));
  if (name === list && typeof key === 'string') return key;
  const fix = 'Copy the whole cursor from the previous page of the same list, or omit the cursor.';
  throw new MeshError('usage', { problem: `this cursor does not belong to the list of ${list}` }, { fix });
}
