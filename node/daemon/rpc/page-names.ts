/** The dashboard's pages in navigation order; each is a URL path on the node. */
export const PAGE_NAMES = [
  'live',
  'prices',
  'market',
  'ledger',
  'map',
  'network',
  'member',
  'regulator',
  'billing',
] as const;
export type PageName = (typeof PAGE_NAMES)[number];
