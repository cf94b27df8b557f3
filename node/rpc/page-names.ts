/** The pages of the dashboard, in the order of its navigation; each is an address of the node. */
export const PAGE_NAMES = [
  'live',
  'prices',
  'market',
  'ledger',
  'map',
  'network',
  'member',
  'regulator',
  'lab',
  'billing',
] as const;
export type PageName = (typeof PAGE_NAMES)[number];
