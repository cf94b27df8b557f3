/** Reads every page of a list. */

/** The most items that the node returns at once. */
const LIMIT = 500;

type ReadPage<T> = (page: {
  limit: number;
  cursor: string | undefined;
}) => Promise<{ items: T[]; nextCursor: string | null }>;

export async function readAllPages<T>(read: ReadPage<T>, cursor?: string): Promise<T[]> {
  const { items, nextCursor } = await read({ limit: LIMIT, cursor });
  return nextCursor === null ? items : items.concat(await readAllPages(read, nextCursor));
}
