/** The words that users read in place of the protocol's names. JSON and CSV keep those names. */
import { GRID_NAME } from './accounts.ts';
import { displayName, type HomeNames } from './home-names.ts';

const TERMS = new Map([
  ['aggregator', GRID_NAME],
  ['contract', 'negotiated trade'],
]);

const TRADE_KIND_TEXTS = new Map([
  ['P2P', 'negotiated'],
  ['AUCTION', 'auction'],
  ['GRID_BUY', 'from grid'],
  ['GRID_SELL', 'to grid'],
]);

/** The term for an account or a kind of transaction; most are unchanged. */
export const formatTerm = (name: string): string => TERMS.get(name) ?? name;

export const formatTradeKind = (kind: string): string => TRADE_KIND_TEXTS.get(kind) ?? kind;

/** A seller or buyer, such as `n03 (p-0002)` or `grid`. */
export function formatParty(homes: readonly HomeNames[], account: string): string {
  return formatTerm(displayName(homes, account));
}
