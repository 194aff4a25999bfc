/** Returns the items that have one of the keys, in the order of the list. */
export type Lookup<T> = (items: readonly T[], keys: readonly unknown[]) => T[];

/**
 * Defines a search that indexes each list at its first use, and keeps the index as long as the list. A list must not
 * change afterwards.
 * @param listKeys returns the keys of each item
 */
export function defineLookup<T>(listKeys: (items: readonly T[]) => readonly (readonly unknown[])[]): Lookup<T> {
  const indexes = new WeakMap<readonly T[], ReadonlyMap<unknown, readonly number[]>>();
  const buildIndex = (items: readonly T[]) => {
    const index = new Map<unknown, number[]>();
    for (const [at, keys] of listKeys(items).entries()) for (const key of keys) index.getOrInsert(key, []).push(at);
    return index;
  };
  return (items, keys) => {
    const index = indexes.getOrInsertComputed(items, buildIndex);
    const positions = new Set(keys.flatMap((key) => index.get(key) ?? []));
    return [...positions].sort((a, b) => a - b).map((at) => items[at] as T);
  };
}
