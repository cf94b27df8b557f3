/**
 * Searches for a single member's gain from misreporting: each order in turn tries other limits and energies while the
 * rest stay truthful. No rule is efficient, truthful, individually rational and budget-balanced at once (Myerson and
 * Satterthwaite 1983), so the possible gain is measured for each rule.
 */
import type { Auction, AuctionRule, AuctionTerms } from '../../../chain/market/clearing/auction.ts';
import { createBook } from '../../../chain/market/clearing/book.ts';
import { BID } from '../../../chain/market/clearing/interface.ts';

/** A member's true preference: up to `energyWh`, at a value (bid) or cost (ask) per kWh. */
export interface TrueOrder {
  readonly zone: number;
  readonly side: number;
  /** >= 1. */
  readonly energyWh: number;
  /** Within the aggregator's prices. */
  readonly valueMicroEurPerKwh: number;
}

/** A market with one order per member. */
export interface TrueMarket {
  readonly orders: readonly TrueOrder[];
  readonly terms: Omit<AuctionTerms, 'owner'>;
}

export interface Report {
  readonly energyWh: number;
  readonly limitMicroEurPerKwh: number;
}

/** Which misreports are tried. */
export interface ReportGrid {
  /** Number of evenly spaced limits between the aggregator's two prices; at least 2. */
  readonly limits: number;
  /** Energies as shares of the true one, in percent; above 100 is more than the member has or needs. */
  readonly energyPercents: readonly number[];
}

/** Varies only limits, as the truthfulness theorems do. */
export const LIMIT_GRID: ReportGrid = { limits: 11, energyPercents: [100] };
/** Also varies energies: a member may withhold some, or ask for more than it needs. */
export const FULL_GRID: ReportGrid = { limits: 11, energyPercents: [25, 50, 75, 100, 150, 200] };

export interface BestResponse {
  readonly honestNanoEur: bigint;
  /** Surplus of the best report; at least the honest surplus. */
  readonly bestNanoEur: bigint;
  readonly report: Report;
}

/** Runs the auction with one row misreporting (`row` -1: all are truthful). */
function auctionWith(
  rule: AuctionRule,
  { orders, terms }: TrueMarket,
  row: number,
  report: Report | null,
): Auction {
  const rows = orders.map(({ zone, side, energyWh, valueMicroEurPerKwh }, rank) => {
    const truth = { energyWh, limitMicroEurPerKwh: valueMicroEurPerKwh };
    return { zone, side, rank, ...(rank === row && report !== null ? report : truth) };
  });
  return rule(createBook(rows), { ...terms, owner: Uint32Array.from(rows.keys()) });
}

/**
 * A member's surplus from an auction, in nanoEUR. A buyer values the energy it needs and sells any excess to the
 * aggregator; a seller bears the cost of the energy it has and buys any shortfall from the aggregator.
 */
export function surplusNanoEur({ orders, terms }: TrueMarket, row: number, auction: Auction): bigint {
  const { side, energyWh, valueMicroEurPerKwh } = orders[row]!;

  let tradedWh = 0;
  let paidNanoEur = 0n;
  for (const fill of auction.fills) {
    if (fill.buyerIndex === row) {
      tradedWh += fill.energyWh;
      paidNanoEur += BigInt(fill.energyWh) * BigInt(fill.buyerPriceMicroEurPerKwh);
    } else if (fill.sellerIndex === row) {
      tradedWh += fill.energyWh;
      paidNanoEur -= BigInt(fill.energyWh) * BigInt(fill.sellerPriceMicroEurPerKwh);
    }
  }

  const wanted = BigInt(Math.min(tradedWh, energyWh)) * BigInt(valueMicroEurPerKwh);
  const beyondWh = BigInt(Math.max(0, tradedWh - energyWh));
  return side === BID
    ? wanted + beyondWh * BigInt(terms.gridSellMicroEurPerKwh) - paidNanoEur
    : -wanted - beyondWh * BigInt(terms.gridBuyMicroEurPerKwh) - paidNanoEur;
}

/** Limits to try: the grid, plus those adjacent to each price of the truthful auction. */
function limitsToTry({ terms }: TrueMarket, honest: Auction, count: number): number[] {
  const { gridBuyMicroEurPerKwh: high, gridSellMicroEurPerKwh: low } = terms;
  const limits = new Set<number>();
  for (let i = 0; i < count; i++) limits.add(low + Math.round(((high - low) * i) / (count - 1)));
  for (const { buyerPriceMicroEurPerKwh, sellerPriceMicroEurPerKwh } of honest.fills) {
    for (const price of [buyerPriceMicroEurPerKwh, sellerPriceMicroEurPerKwh]) {
      for (const limit of [price - 1, price, price + 1]) limits.add(Math.min(high, Math.max(low, limit)));
    }
  }
  return [...limits].sort((a, b) => a - b);
}

/** Limits adjacent to those of the other marginal orders, where an order starts or stops setting the price. */
function neighbours({ orders }: TrueMarket, row: number, limits: readonly number[], count: number): number[] {
  const middle = limits[Math.floor(limits.length / 2)]!;
  const near = orders
    .filter((_, other) => other !== row)
    .map(({ valueMicroEurPerKwh }) => valueMicroEurPerKwh)
    .sort((a, b) => Math.abs(a - middle) - Math.abs(b - middle) || a - b)
    .slice(0, count);
  return near.flatMap((limit) => [limit - 1, limit, limit + 1]);
}

const NEIGHBOURS = 6;

/** The best report on the grid for the order in `row`, while all others are truthful. */
export function bestResponse(
  rule: AuctionRule,
  market: TrueMarket,
  row: number,
  grid: ReportGrid = FULL_GRID,
): BestResponse {
  const { energyWh, valueMicroEurPerKwh } = market.orders[row]!;
  const honest = auctionWith(rule, market, row, null);
  const honestNanoEur = surplusNanoEur(market, row, honest);

  const { gridBuyMicroEurPerKwh: high, gridSellMicroEurPerKwh: low } = market.terms;
  const limits = limitsToTry(market, honest, grid.limits);
  const tried = [...new Set([...limits, ...neighbours(market, row, limits, NEIGHBOURS)])].filter(
    (limit) => limit >= low && limit <= high,
  );

  let best: BestResponse = {
    honestNanoEur,
    bestNanoEur: honestNanoEur,
    report: { energyWh, limitMicroEurPerKwh: valueMicroEurPerKwh },
  };

  const energies = [...new Set(grid.energyPercents.map((percent) => Math.floor((energyWh * percent) / 100)))];
  for (const reportedWh of energies) {
    if (reportedWh === 0) continue;
    for (const limitMicroEurPerKwh of new Set([valueMicroEurPerKwh, ...tried])) {
      const report = { energyWh: reportedWh, limitMicroEurPerKwh };
      const surplus = surplusNanoEur(market, row, auctionWith(rule, market, row, report));
      if (surplus > best.bestNanoEur) best = { honestNanoEur, bestNanoEur: surplus, report };
    }
  }

  return best;
}
