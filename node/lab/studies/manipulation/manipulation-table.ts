/** The table of manipulation gains: every clearing rule, markets of several sizes. */

import type { AuctionRule } from '../../../chain/market/clearing/auction.ts';
import { AUCTION_RULES } from '../../../chain/market/clearing/auction-rules.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { createRng, deriveSeed, type Rng } from '../../../platform/util/rng.ts';
import { bestResponse, FULL_GRID, LIMIT_GRID, type ReportGrid, type TrueMarket } from './best-response.ts';

/** The grids of the table. */
export const REPORTS = { limit: LIMIT_GRID, 'limit and energy': FULL_GRID } as const;
export type ReportKind = keyof typeof REPORTS;

/**
 * Individual manipulation gains for one market size and rule. Shares are relative to the honest surplus, and null if no
 * member had one.
 */
export interface ManipulationRow {
  readonly rule: string;
  /** The values that may be misreported. */
  readonly reports: ReportKind;
  readonly orders: number;
  readonly markets: number;
  /** Number of best-response searches. */
  readonly members: number;
  /** Share of members with a positive gain. */
  readonly gainersShare: number;
  /** Sum of all gains over the sum of all honest surpluses. */
  readonly meanGainShare: number | null;
  /** The largest ratio of gain to honest surplus, among members with a positive surplus. */
  readonly maxGainShare: number | null;
  /** Mean and greatest gain per kWh of a member's true energy. */
  readonly meanGainMicroEurPerKwh: number;
  readonly maxGainMicroEurPerKwh: number;
}

export interface ManipulationStudy {
  readonly seed: bigint;
  readonly markets: number;
  readonly sizes: readonly number[];
  /** True: every order has the same energy, as in the theorems. */
  readonly unitEnergy: boolean;
}

const GRID_SELL = 80_000;
const GRID_BUY = 300_000;
const UNIT_WH = 1000;

/** As many bids as asks in one zone, values uniform within the aggregator's prices, energies 50 to 2 000 Wh. */
export function drawTrueMarket(rng: Rng, orders: number, unitEnergy: boolean): TrueMarket {
  return {
    orders: Array.from({ length: orders }, (_, i) => ({
      zone: 0,
      side: i % 2 === 0 ? BID : ASK,
      energyWh: unitEnergy ? UNIT_WH : 50 + rng.below(1951),
      valueMicroEurPerKwh: GRID_SELL + rng.below(GRID_BUY - GRID_SELL + 1),
    })),
    terms: {
      tariff: { feeMicroEurPerKwh: [0] },
      gridBuyMicroEurPerKwh: GRID_BUY,
      gridSellMicroEurPerKwh: GRID_SELL,
    },
  };
}

/** Best responses of every member of every market, one rule. */
export function manipulationOf(
  rule: AuctionRule,
  markets: readonly TrueMarket[],
  grid: ReportGrid = FULL_GRID,
): Omit<ManipulationRow, 'rule' | 'reports' | 'orders'> {
  let members = 0;
  let gainers = 0;
  let gainNanoEur = 0n;
  let honestNanoEur = 0n;
  let perKwh = 0;
  let maxPerKwh = 0;
  let maxShare: number | null = null;

  for (const market of markets) {
    for (const [row, { energyWh }] of market.orders.entries()) {
      const best = bestResponse(rule, market, row, grid);
      const gain = best.bestNanoEur - best.honestNanoEur;

      members++;
      if (gain > 0n) gainers++;
      gainNanoEur += gain;
      honestNanoEur += best.honestNanoEur;

      const gainPerKwh = Number(gain) / energyWh;
      perKwh += gainPerKwh;
      maxPerKwh = Math.max(maxPerKwh, gainPerKwh);
      if (best.honestNanoEur > 0n) {
        maxShare = Math.max(maxShare ?? 0, Number(gain) / Number(best.honestNanoEur));
      }
    }
  }

  return {
    markets: markets.length,
    members,
    gainersShare: gainers / Math.max(1, members),
    meanGainShare: honestNanoEur > 0n ? Number(gainNanoEur) / Number(honestNanoEur) : null,
    maxGainShare: maxShare,
    meanGainMicroEurPerKwh: perKwh / Math.max(1, members),
    maxGainMicroEurPerKwh: maxPerKwh,
  };
}

/** One row per size, rule and kind of report; the same seed gives the same markets to every rule. */
export function* manipulationTable(study: ManipulationStudy): Generator<ManipulationRow> {
  for (const orders of study.sizes) {
    const rng = createRng(deriveSeed(study.seed, `manipulation ${orders}`));
    const markets = Array.from({ length: study.markets }, () =>
      drawTrueMarket(rng, orders, study.unitEnergy),
    );
    for (const [rule, clear] of Object.entries(AUCTION_RULES)) {
      for (const reports of Object.keys(REPORTS) as ReportKind[]) {
        yield { rule, reports, orders, ...manipulationOf(clear, markets, REPORTS[reports]) };
      }
    }
  }
}
