/** Which rows of a long table are shown. The choice is in the address. */
import { useDraft } from './draft.ts';
import { setQuery, usePageQuery } from './urls.ts';

const PAGE_ROWS = 25;
const CAPTION_WORDS = 4;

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

/** A table's parameter comes from the first words of its caption, without the figures, which change: `page-trades`. */
function nameParameter(caption: string): string {
  const words = caption.toLowerCase().match(/[a-z]+/g) ?? [];
  return ['page', ...words.slice(0, CAPTION_WORDS)].join('-');
}

/** The chosen page of the table with this caption, and its setter. The address counts pages from 1. */
export function usePageChoice(caption: string): [PageChoice, (page: PageChoice) => void] {
  const parameter = nameParameter(caption);
  const asked = usePageQuery().get(parameter) ?? '';
  const number = /^[1-9]\d*$/.test(asked) ? Number(asked) - 1 : 0;
  const [chosen, setDraft] = useDraft<PageChoice>(asked === 'all' ? 'all' : number);

  const choose = (page: PageChoice) => {
    // All rows can take long to draw, so they wait for the deferred render.
    if (page !== 'all') setDraft(page);
    setQuery({ [parameter]: page === 0 ? null : String(page === 'all' ? page : page + 1) }, 'replace');
  };
  return [chosen, choose];
}
