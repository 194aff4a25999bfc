import type { Page, PageQuery } from '../../protocols/api/page.ts';
import { MeshError } from '../../protocols/errors.ts';
import { compareKeys } from '../ports/tables.ts';

/** An item with its sort key, which is unique in its list and the same on every node. */
export type Keyed<T> = readonly [key: string, item: T];

/** Yields the items of a list that follow a key, in key order. The key is empty for the first page. */
type Source<T> = (after: string) => AsyncIterable<Keyed<T>> | Promise<Iterable<Keyed<T>>>;

/**
 * Returns one page of a list. A cursor holds a sort key and no offset, so items that come or go between two pages shift
 * nothing, and any node can continue.
 * @param list its name, so that no cursor is taken for that of another list
 * @throws MeshError `usage` for a cursor that this list did not give
 */
export async function pageOf<T>(list: string, { limit, cursor }: PageQuery, source: Source<T>): Promise<Page<T>> {
  const items: T[] = [];
  let last = '';
  for await (const [key, item] of await source(cursor === undefined ? '' : keyOf(cursor, list))) {
    if (items.length === limit) return { items, next: Buffer.from(JSON.stringify([list, last])).toString('base64url') };
    items.push(item);
    last = key;
  }
  return { items };
}

/** Returns the items that follow a key, in key order. */
export function sortedAfter<T>(items: readonly Keyed<T>[], after: string): Keyed<T>[] {
  return items.filter(([key]) => compareKeys(key, after) > 0).sort(([a], [b]) => compareKeys(a, b));
}

export function mapPage<T, U>(page: Page<T>, change: (item: T) => U): Page<U> {
  return { ...page, items: page.items.map(change) };
}

function keyOf(cursor: string, list: string): string {
  const [name, key] = decode(cursor);
  if (name === list && typeof key === 'string') return key;
  const fix = 'Copy the whole cursor from the previous page of the same list, or begin without one.';
  throw new MeshError('usage', { problem: `this is no cursor of the list of ${list}` }, { fix });
}

function decode(cursor: string): readonly unknown[] {
  try {
    return [JSON.parse(Buffer.from(cursor, 'base64url').toString())].flat();
  } catch {
    return [];
  }
}
