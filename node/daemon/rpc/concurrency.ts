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
