/** A `Map`, a `WeakMap` or an LRU cache. */
type Cache<K, V> = { get(key: K): V | undefined; set(key: K, value: V): unknown };

/** The value for a key, created and inserted if absent. */
export function getOrInsert<K, V>(map: Cache<K, V>, key: K, make: () => V): V {
  const known = map.get(key);
  if (known !== undefined) return known;
  const made = make();
  map.set(key, made);
  return made;
}
