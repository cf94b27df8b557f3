/** The result of a replay as plain data, as printed by `market replay --json`. */
import type { GridKind, ReplayTrade } from './run-file.ts';

/** A trade with the aggregator. */
export interface ReplaySettlement {
  readonly member: number;
  readonly kind: GridKind;
  readonly energyWh: number;
  readonly priceMicroEurPerKwh: number;
  /** The penalty factor included in the price, from earlier hours; 1 for a sale. */
  readonly penalty: number;
}

/** Counters and factors after an hour, under the names and in the form of the published file. */
export interface ReplayMember {
  readonly member: number;
  readonly p2pHoursAfter: number;
  readonly gridBuyHoursAfter: number;
  readonly bonusAfter: number;
  readonly penaltyAfter: number;
}

export interface ReplayHour {
  readonly hour: number;
  /** In the order of matching. */
  readonly trades: readonly ReplayTrade[];
  /** Ascending members, only those with energy left after the trades. */
  readonly settlements: readonly ReplaySettlement[];
  /** Ascending; all members seen so far. */
  readonly members: readonly ReplayMember[];
}

/** `null`: the item is missing on that side of the comparison. */
export interface Difference {
  readonly hour: number;
  /** Which trade, or which member and field. */
  readonly what: string;
  readonly expected: ReplayTrade | number | null;
  readonly got: ReplayTrade | number | null;
}

export interface Replay {
  readonly hours: readonly ReplayHour[];
  readonly differences: readonly Difference[];
}
