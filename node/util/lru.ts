/** A bounded map that lets go of what was used longest ago. */
export interface Lru<K, V> {
  get(key: K): V | undefined;
  set(key: K, value: V): void;
  size(): number;
}

/** `max` >= 1 entries. */
export function createLru<K, V>(max: number): Lru<K, V> {
  const entries = new Map<K, V>();
  // The iterator is reused, because a new one would pass every entry that has left since the map last grew. It is
  // renewed now and then, because an idle one retains every table that the map has replaced since.
  let oldest = entries.keys();
  let puts = 0;
  const put = (key: K, value: V): void => {
    if (++puts % max === 0) oldest = entries.keys();
    entries.delete(key);
    entries.set(key, value);
  };
  return {
    get(key) {
      const value = entries.get(key);
      if (value !== undefined) put(key, value);
      return value;
    },
    set(key, value) {
      put(key, value);
      if (entries.size > max) entries.delete(oldest.next().value!);
    },
    size: () => entries.size,
  };
}
