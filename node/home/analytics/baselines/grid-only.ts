import { type Baseline, settlePricedTrades, tradersOf } from './baseline.ts';

/** No local trade: every deficit and surplus settles at the grid's prices. */
export const gridOnly: Baseline = (step) => {
  tradersOf(step);
  return settlePricedTrades(step, []);
};
