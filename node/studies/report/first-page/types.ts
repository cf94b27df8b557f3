/**
 * The input of the page for neighbours, which opens the reports of `simulate run` and `community plan`. Money is in
 * units of `currency`, not rounded; a negative cost is income.
 */

/** Lowest and highest value; equal where there is only one. */
export type Range = readonly [low: number, high: number];

export interface Equipment {
  readonly pvKwp: number;
  readonly batteryKwh: number;
  readonly cars: number;
  readonly waterHeaters: number;
  readonly hasHeatPump?: boolean | undefined;
  /** The meter data shows exports, but the plant's size is not given. */
  readonly hasUnsizedPv?: boolean | undefined;
  readonly exportLimitKw?: number | undefined;
}

/** A supplier's prices during the period, with charges and VAT. */
export interface SupplierPrices {
  readonly buyPerKwh: Range;
  readonly feedInPerKwh: Range;
  /** Standing or peak-power charges come on top. */
  readonly hasFixedCharges?: boolean | undefined;
}

/** Amounts for the period of the data; the page scales them to a year. */
interface Amounts {
  readonly standAloneCost: number;
  /** Saving from sharing, including incentives, relative to `standAloneCost`. */
  readonly saving: Range;
  /** Uncontrolled cost minus the cost when planned alone. It needs no community, and is not part of `saving`. */
  readonly ownDevicesGain?: number | undefined;
}

export interface FirstPageMember extends Amounts {
  readonly name: string;
  readonly equipment: Equipment;
  readonly prices: SupplierPrices;
  /** Value of its battery's final charge beyond that of the stand-alone run; not part of the saving. */
  readonly storedValue?: number | undefined;
}

/** A variant compared with today's community. Yearly amounts are already scaled. */
export interface FirstPageVariant {
  readonly name: string;
  readonly investment: number;
  readonly lifetimeYears: number | null;
  readonly yearlyGain: Range;
  /** At the low and at the high gain; null: never. */
  readonly paybackYears: readonly [atLowGain: number | null, atHighGain: number | null];
  /** Names of the members who would be worse off than today. */
  readonly losers: readonly string[];
  /** Members who would be worse off at only one end of the range. */
  readonly possibleLosers?: readonly string[] | undefined;
}

export interface FirstPage {
  readonly name: string;
  readonly currency: string;
  /** Local dates of the first and last step, YYYY-MM-DD. */
  readonly from: string;
  readonly to: string;
  /** Length of the data. A year is 365 days. */
  readonly days: number;
  readonly members: readonly FirstPageMember[];
  /**
   * Plans only: the total saving with perfect control, against the members' costs minus their `ownDevicesGain`. If it
   * is given, the members' amounts are those without control; otherwise their costs already include that gain.
   */
  readonly bestSaving?: number | undefined;
  /** The part of the total saving that is Italy's incentive. */
  readonly incentive?: Range | undefined;
  /** The part of the total saving that a grant to the fund paid. */
  readonly grant?: number | undefined;
  /** Consumption, production or weather are modelled for at least one member. */
  readonly isSynthetic?: boolean | undefined;
  readonly variants?: readonly FirstPageVariant[] | undefined;
}
