/**
 * Baselines: the outcomes of published mechanisms for one step. They share this input and outcome type, so that a
 * market can be compared with each of them member by member.
 */

import type { ZoneTariff } from '../../../chain/market/clearing/interface.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { ceilDiv, floorDiv, valueNanoEur } from '../../../chain/protocol/units.ts';
import { assert, WattmeshError } from '../../../platform/util/errors.ts';
import type { Rng } from '../../../platform/util/rng.ts';
import { sumBigints } from '../../../platform/util/sums.ts';

/** A member's net position of a step. */
export interface BaselineMember {
  member: number;
  /** Positive deficit, negative surplus; magnitude below 2^32. */
  netWh: number;
  /** Index into the tariff's zones. */
  zone: number;
  /**
   * Value of a kWh to a buyer, or its cost to a seller. Default: the grid's price for that side. Bills never exceed the
   * grid-only bill while it lies between the grid's prices.
   */
  valueMicroEurPerKwh?: number;
}

/** One step of a community. Prices are 32-bit integers, the grid's buying price at least its selling price. */
export interface BaselineStep {
  members: readonly BaselineMember[];
  /** Price that a member pays the grid. */
  gridBuyMicroEurPerKwh: number;
  /** Price that the grid pays a member. */
  gridSellMicroEurPerKwh: number;
  tariff: ZoneTariff;
}

/** Energy traded from one member to another. */
export interface BaselineTrade {
  seller: number;
  buyer: number;
  energyWh: number;
  /** The seller's price; the buyer pays the network fee on top. Null if a pool sets the bills. */
  priceMicroEurPerKwh: number | null;
  /** Both legs where the trade crosses zones, else 0. */
  feeNanoEur: bigint;
}

/** A member after the step. Local and grid energy add up to its net position. */
export interface BaselineMemberOutcome {
  member: number;
  boughtLocalWh: number;
  soldLocalWh: number;
  boughtGridWh: number;
  soldGridWh: number;
  /** Paid (positive) or earned (negative), network fees included. */
  costNanoEur: bigint;
}

/** Members' costs = the grid's net revenue + network fees + the community's remainder, exactly. */
export interface BaselineOutcome {
  /** In the order of the input. */
  members: readonly BaselineMemberOutcome[];
  trades: readonly BaselineTrade[];
  /** Payments to the grid for its deliveries, minus its payments for purchases. */
  gridNanoEur: bigint;
  networkFeesNanoEur: bigint;
  /** Rounding remainder kept by the community: 0 or more, below 1 nanoEUR per member. */
  communityNanoEur: bigint;
}

/** A mechanism; deterministic ones do not use `rng`. */
export type Baseline = (step: BaselineStep, rng: Rng) => BaselineOutcome;

/** A member with energy to trade; `row` is its index in the input. */
export interface Trader {
  row: number;
  zone: number;
  energyWh: number;
  /** Its true value or cost. */
  limitMicroEurPerKwh: number;
}

/** A trade between two rows of the input. */
export interface RowTrade {
  sellerRow: number;
  buyerRow: number;
  energyWh: number;
  priceMicroEurPerKwh: number | null;
}

const MAX_ENERGY_WH = 2 ** 32 - 1;
const MAX_ZONES = 256;

const isInt32 = (value: number) => (value | 0) === value;

function checkStep(step: BaselineStep): void {
  const { members, gridBuyMicroEurPerKwh, gridSellMicroEurPerKwh, tariff } = step;
  const fees = tariff.feeMicroEurPerKwh;
  const fail = (message: string, details: Record<string, unknown>) => {
    throw new WattmeshError({
      code: 'BASELINE_INPUT_INVALID',
      message,
      remedy:
        'Use integer Wh below 2^32, 32-bit prices with grid purchase >= grid sale, and a fee for every zone.',
      details,
    });
  };

  if (!isInt32(gridBuyMicroEurPerKwh) || !isInt32(gridSellMicroEurPerKwh)) {
    fail('a grid price is not a 32-bit integer', { gridBuyMicroEurPerKwh, gridSellMicroEurPerKwh });
  }
  if (gridBuyMicroEurPerKwh < gridSellMicroEurPerKwh) {
    fail('the grid sale price exceeds the grid purchase price', {
      gridBuyMicroEurPerKwh,
      gridSellMicroEurPerKwh,
    });
  }
  if (fees.length > MAX_ZONES || fees.some((fee) => !isInt32(fee) || fee < 0)) {
    fail('a fee is not an integer in 0..2^31-1, or there are more than 256 zones', { zones: fees.length });
  }

  const seen = new Set<number>();
  for (const { member, netWh, zone, valueMicroEurPerKwh } of members) {
    if (seen.has(member)) fail(`duplicate member ${accountName(member)}`, { member });
    seen.add(member);

    if (!Number.isInteger(netWh) || Math.abs(netWh) > MAX_ENERGY_WH) {
      fail(`${accountName(member)}: netWh is ${netWh}`, { member });
    }
    if (!Number.isInteger(zone) || fees[zone] === undefined) {
      fail(`${accountName(member)}: zone ${zone} has no fee`, { member });
    }
    if (valueMicroEurPerKwh !== undefined && !isInt32(valueMicroEurPerKwh)) {
      fail(`${accountName(member)}: invalid value ${valueMicroEurPerKwh}`, { member });
    }
  }
}

/**
 * Buyers (deficit) and sellers (surplus), in input order.
 *
 * @throws {WattmeshError} code BASELINE_INPUT_INVALID if the step is invalid
 */
export function tradersOf(step: BaselineStep): { buyers: Trader[]; sellers: Trader[] } {
  checkStep(step);
  const buyers: Trader[] = [];
  const sellers: Trader[] = [];
  for (const [row, { netWh, zone, valueMicroEurPerKwh }] of step.members.entries()) {
    const fallback = netWh > 0 ? step.gridBuyMicroEurPerKwh : step.gridSellMicroEurPerKwh;
    const limitMicroEurPerKwh = valueMicroEurPerKwh ?? fallback;
    if (netWh > 0) buyers.push({ row, zone, energyWh: netWh, limitMicroEurPerKwh });
    if (netWh < 0) sellers.push({ row, zone, energyWh: -netWh, limitMicroEurPerKwh });
  }
  return { buyers, sellers };
}

/** The network fee of a kWh between two zones: both legs, or nothing inside one zone. */
export function tradeFeeMicroEurPerKwh(tariff: ZoneTariff, zoneA: number, zoneB: number): number {
  return zoneA === zoneB ? 0 : tariff.feeMicroEurPerKwh[zoneA]! + tariff.feeMicroEurPerKwh[zoneB]!;
}

function tradesOf(step: BaselineStep, rowTrades: readonly RowTrade[]): BaselineTrade[] {
  return rowTrades.map(({ sellerRow, buyerRow, energyWh, priceMicroEurPerKwh }) => {
    const seller = step.members[sellerRow]!;
    const buyer = step.members[buyerRow]!;
    const fee = tradeFeeMicroEurPerKwh(step.tariff, seller.zone, buyer.zone);
    return {
      seller: seller.member,
      buyer: buyer.member,
      energyWh,
      priceMicroEurPerKwh,
      feeNanoEur: valueNanoEur(energyWh, fee),
    };
  });
}

/** Each member's energies after the trades; the remainder goes to the grid. */
function settleEnergy(step: BaselineStep, rowTrades: readonly RowTrade[]): BaselineMemberOutcome[] {
  const outcomes = step.members.map(({ member }) => ({
    member,
    boughtLocalWh: 0,
    soldLocalWh: 0,
    boughtGridWh: 0,
    soldGridWh: 0,
    costNanoEur: 0n,
  }));

  for (const { sellerRow, buyerRow, energyWh } of rowTrades) {
    outcomes[sellerRow]!.soldLocalWh += energyWh;
    outcomes[buyerRow]!.boughtLocalWh += energyWh;
  }

  for (const [row, outcome] of outcomes.entries()) {
    const restWh = step.members[row]!.netWh - outcome.boughtLocalWh + outcome.soldLocalWh;
    assert(step.members[row]!.netWh > 0 ? restWh >= 0 : restWh <= 0, 'nobody trades more than it has');
    if (restWh > 0) outcome.boughtGridWh = restWh;
    else outcome.soldGridWh = Math.abs(restWh);
  }

  return outcomes;
}

/** What a member pays the grid, less what it gets from it. */
function gridCostNanoEur(step: BaselineStep, { boughtGridWh, soldGridWh }: BaselineMemberOutcome): bigint {
  const bought = valueNanoEur(boughtGridWh, step.gridBuyMicroEurPerKwh);
  return bought - valueNanoEur(soldGridWh, step.gridSellMicroEurPerKwh);
}

function closeOutcome(
  step: BaselineStep,
  members: readonly BaselineMemberOutcome[],
  trades: readonly BaselineTrade[],
): BaselineOutcome {
  const networkFeesNanoEur = trades.reduce((sum, trade) => sum + trade.feeNanoEur, 0n);

  const gridNanoEur = sumBigints(members, (member) => gridCostNanoEur(step, member));
  const paidNanoEur = sumBigints(members, (member) => member.costNanoEur);

  const communityNanoEur = paidNanoEur - gridNanoEur - networkFeesNanoEur;
  assert(communityNanoEur >= 0n, 'rounding favours the community');
  return { members, trades, gridNanoEur, networkFeesNanoEur, communityNanoEur };
}

/** Settles trades that carry a price: the buyer pays price and fee, the rest goes to the grid. Nothing is rounded. */
export function settlePricedTrades(step: BaselineStep, rowTrades: readonly RowTrade[]): BaselineOutcome {
  const members = settleEnergy(step, rowTrades);
  const trades = tradesOf(step, rowTrades);

  for (const [i, { sellerRow, buyerRow }] of rowTrades.entries()) {
    const { energyWh, priceMicroEurPerKwh, feeNanoEur } = trades[i]!;
    assert(priceMicroEurPerKwh !== null, 'a trade outside a pool has a price');
    const value = valueNanoEur(energyWh, priceMicroEurPerKwh);
    members[sellerRow]!.costNanoEur -= value;
    members[buyerRow]!.costNanoEur += value + feeNanoEur;
  }

  for (const outcome of members) outcome.costNanoEur += gridCostNanoEur(step, outcome);

  return closeOutcome(step, members, trades);
}

export function sumPositions({ members }: BaselineStep): { deficitWh: bigint; surplusWh: bigint } {
  return {
    deficitWh: sumBigints(members, ({ netWh }) => BigInt(Math.max(0, netWh))),
    surplusWh: sumBigints(members, ({ netWh }) => BigInt(Math.max(0, -netWh))),
  };
}

/** An exact amount of money, `dividend / divisor` nanoEUR; the divisor is above 0. */
export interface ExactAmount {
  dividendNanoEur: bigint;
  divisor: bigint;
}

/**
 * Settles a pool that pays its sellers one amount for their whole surplus, including the part sold to the grid. Buyers
 * pay that amount plus the net cost of the grid exchange; each side bears half of the network fees. Shares are
 * proportional to net energy and rounded to whole nanoEUR: up for buyers, down for sellers.
 */
export function settlePool(
  step: BaselineStep,
  rowTrades: readonly RowTrade[],
  sellersGet: ExactAmount,
): BaselineOutcome {
  const members = settleEnergy(step, rowTrades);
  const trades = tradesOf(step, rowTrades);
  const fees = trades.reduce((sum, trade) => sum + trade.feeNanoEur, 0n);
  const { dividendNanoEur, divisor } = sellersGet;

  const grid = sumBigints(members, (member) => gridCostNanoEur(step, member));
  const { deficitWh, surplusWh } = sumPositions(step);

  // All amounts have twice the divisor as their denominator, so that half a fee is an integer.
  const sold = 2n * dividendNanoEur - fees * divisor;
  const bought = 2n * (dividendNanoEur + grid * divisor) + fees * divisor;
  for (const [row, { netWh }] of step.members.entries()) {
    if (netWh > 0) members[row]!.costNanoEur = ceilDiv(bought * BigInt(netWh), 2n * divisor * deficitWh);
    if (netWh < 0) members[row]!.costNanoEur = -floorDiv(sold * BigInt(-netWh), 2n * divisor * surplusWh);
  }

  return closeOutcome(step, members, trades);
}
