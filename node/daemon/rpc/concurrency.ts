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
  /** Resolves when a place is free, in the order of the calls. */
  acquire(): Promise<void>;
  release(): void;
}

export function createSemaphore(places: number): Semaphore {
  const waiting: (() => void)[] = [];
  let free = places;

  return {
    async acquire() {
      if (free > 0) free--;
      else await new Promise<void>((resolve) => waiting.push(resolve));
    },
    release() {
      const next = waiting.shift();
      if (next === undefined) free++;
      // Otherwise all that wait could run within one turn of the event loop.
      else setImmediate(next);
    },
  };
}
