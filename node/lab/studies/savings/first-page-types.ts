/**
 * The input of the page for neighbours, which opens the reports of `simulate run` and `community plan`. Money is in
 * units of `currency`, not rounded; a negative cost is income.
 */
import type { LocalClimate } from '../../../inputs/community/climate/normals.ts';
import type { PeakComparison } from '../../../outputs/reports/peak-types.ts';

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
  /** In a plan, the uncontrolled cost. */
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
  /** In plans with modelled loads, so that members can compare it with their bills. */
  readonly loadKwh?: number | undefined;
  /** Value of its battery's final charge beyond that of the stand-alone run; not part of the saving. */
  readonly storedValue?: number | undefined;
}

export type YieldSource = 'modelledYield' | 'statedYield' | 'measuredYield';
export type LoadSource = 'measuredLoad' | 'billedLoad' | 'estimatedLoad';

/** The inputs of today's community, or of what a variant adds. */
export interface CaseBasis {
  readonly plants: readonly { source: YieldSource; kwhPerKwp: number; tiltDeg: number; azimuthDeg: number }[];
  readonly loads: readonly { name: string; source: LoadSource }[];
  /** Those of the modelled homes; none with a weather file. */
  readonly climates: readonly Pick<LocalClimate, 'town' | 'caveats'>[];
  readonly sharedPricePerKwh: Range;
  readonly sharedChargesPerKwh: Range;
  /** The billing terms, with VAT, if they differ from the shared price. */
  readonly invoiced?: {
    readonly buyPerKwh: Range;
    readonly sellPerKwh: Range;
    readonly feePerMonth: number;
    readonly incentiveShare: number;
    readonly isOnTop: boolean;
  };
}

export interface PlanBasis {
  readonly today: CaseBasis;
  readonly missing: readonly ('noTariff' | 'noCharges' | 'noLocation')[];
  readonly weatherFile: string | undefined;
  readonly discountPercent: number;
  readonly pessimistic: { readonly lessYieldPercent: number; readonly lowerPricesPercent: number };
}

/** A variant compared with today's community. Yearly amounts are already scaled. */
export interface FirstPageVariant {
  readonly name: string;
  readonly investment: number;
  readonly lifetimeYears: number | null;
  readonly runningCostPerYear: number;
  /** The size of a sweep that is worth most to its owners. */
  readonly isBestSize: boolean;
  readonly basis: CaseBasis;
  /** Names of the members who pay. */
  readonly owners: readonly string[];
  readonly yearlyGain: Range;
  readonly ownersYearlyGain: Range;
  /** Yearly, by member name. */
  readonly gains: ReadonlyMap<string, Range>;
  readonly pessimisticPaybackYears: number | null;
  /** The owners', at their low and at their high gain; null: never. */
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
  /** Studies only. */
  readonly peaks?: readonly PeakComparison[] | undefined;
  /** What connections did not let cars and water heaters charge in time, by member. */
  readonly shortfalls?: readonly { readonly name: string; readonly wh: number }[] | undefined;
  readonly variants?: readonly FirstPageVariant[] | undefined;
  /** Plans only. */
  readonly basis?: PlanBasis | undefined;
}
