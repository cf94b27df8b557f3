import type { Baseline } from './baseline.ts';
import { settlePricedTrades, tradersOf } from './baseline.ts';

/** Nobody trades with a neighbour: every deficit and surplus at the grid's prices. */
export const gridOnly: Baseline = (step) => {
  tradersOf(step);
  return settlePricedTrades(step, []);
};
