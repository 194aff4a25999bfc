interface Lookup<K, V> {
  has(key: K): boolean;
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

/** Like `getOrInsertComputed` of Map and WeakMap, which Node 24 lacks. */
export function getOrCreate<K, V>(map: Lookup<K, V>, key: NoInfer<K>, create: (key: K) => NoInfer<V>): V {
  const known = map.get(key);
  if (known !== undefined || map.has(key)) return known as V;
  const value = create(key);
  map.set(key, value);
  return value;
}
