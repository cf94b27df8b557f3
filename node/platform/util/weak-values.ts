const MIN_SWEEP_SIZE = 1024;

/** A map whose entries last only while something else holds the value. */
export function createWeakValues<K, V extends object>() {
  const refs = new Map<K, WeakRef<V>>();
  let sweepAt = MIN_SWEEP_SIZE;
  return {
    get: (key: K): V | undefined => refs.get(key)?.deref(),
    set(key: K, value: V): void {
      refs.set(key, new WeakRef(value));
      if (refs.size < sweepAt) return;
      for (const [held, ref] of refs) if (ref.deref() === undefined) refs.delete(held);
      sweepAt = Math.max(MIN_SWEEP_SIZE, 2 * refs.size);
    },
  };
}
