/** Maps items with at most `width` tasks at a time, preserving order; rejects on the first failure. */
export async function mapPool<T, R>(
  items: readonly T[],
  width: number,
  work: (item: T, index: number) => Promise<R>,
): Promise<R[]> {
  const results = new Array<R>(items.length);
  let next = 0;
  const lane = async (): Promise<void> => {
    while (next < items.length) {
      const index = next++;
      results[index] = await work(items[index]!, index);
    }
  };

  await Promise.all(Array.from({ length: Math.min(width, items.length) }, lane));
  return results;
}

export interface Semaphore {
  /** Resolves when `count` places are free, in the order of the calls. */
  acquire(count?: number): Promise<void>;
  release(count?: number): void;
}

export function createSemaphore(places: number): Semaphore {
  const waiting: { count: number; resolve: () => void }[] = [];
  let free = places;

  return {
    async acquire(count = 1) {
      if (waiting.length === 0 && count <= free) free -= count;
      else await new Promise<void>((resolve) => waiting.push({ count, resolve }));
    },
    release(count = 1) {
      free += count;
      while (waiting.length > 0 && waiting[0]!.count <= free) {
        const next = waiting.shift()!;
        free -= next.count;
        // Otherwise all that wait could run within one turn of the event loop.
        setImmediate(next.resolve);
      }
    },
  };
}
