/** Test fixtures: the chain as seen by a member of the test community. */
import { TEST_POLICY } from '../../../chain/market/testing/helpers.ts';
import type { StepRates } from '../effective-prices.ts';
import type { ChainNews, MarketView } from '../interface.ts';
import type { MeterLimits } from '../price-ladder.ts';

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

export const NO_LIMITS: MeterLimits = {
  exportWh: Number.POSITIVE_INFINITY,
  importWh: Number.POSITIVE_INFINITY,
  connectionWh: Number.POSITIVE_INFINITY,
};

/** A step without incentives, microEUR/kWh. */
export function ratesOf(buy: number, sell: number, charges = 0): StepRates {
  const band = { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell, chargesMicroEurPerKwh: charges };
  return { band, tariff: buy, buy, sell, importReward: 0, exportReward: 0 };
}
