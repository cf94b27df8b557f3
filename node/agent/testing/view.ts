/** Test fixtures: the chain as seen by a member of the test community. */
import { TEST_POLICY } from '../../market/testing/helpers.ts';
import type { ChainNews, MarketView } from '../interface.ts';

export const QUIET: ChainNews = { cleared: [], settled: [], included: [], excluded: [] };

export function viewAt(clockMs: number, change: Partial<MarketView> = {}): MarketView {
  return {
    clockMs,
    height: 10,
    wholesaleMicroEurPerKwh: 115_000,
    temperatureCentiC: 2000,
    references: new Map(),
    policy: TEST_POLICY,
    isNetted: () => false,
    bonusBps: 10_000,
    penaltyBps: 10_000,
    suspendedUntilStep: 0,
    ...change,
  };
}
