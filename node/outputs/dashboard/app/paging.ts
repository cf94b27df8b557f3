/** Which rows of a long table are shown. */

const PAGE_ROWS = 25;

/** A page's number, from 0. */
export type PageChoice = number | 'all';

export interface TablePage {
  page: number;
  /** The index of its first row, and the one after its last. */
  first: number;
  end: number;
}

/** Null: the table shows all of its rows, and needs no pager. */
export function findPage(rows: number, chosen: PageChoice): TablePage | null {
  if (chosen === 'all' || rows <= PAGE_ROWS) return null;

  // The rows may have become fewer since the page was chosen.
  const page = Math.min(chosen, Math.ceil(rows / PAGE_ROWS) - 1);
  return { page, first: page * PAGE_ROWS, end: Math.min(rows, (page + 1) * PAGE_ROWS) };
}
