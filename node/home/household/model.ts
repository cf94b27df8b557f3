/** Off-chain data of a simulated home. Missing fields come from the synthetic model. */

import type { IncentiveRates } from '../../chain/protocol/incentives.ts';
import type { Battery } from './battery.ts';
import type { FlexibleLoad } from './flexible.ts';
import { type ClimateMonth, scaleToClimate, type WeatherQuantity } from './local-climate.ts';
import type { HomeState } from './step.ts';

/** One integer per step. */
export interface HomeSeries {
  readonly startMs: number;
  readonly stepMs: number;
  readonly loadWh?: readonly number[] | undefined;
  readonly pvWh?: readonly number[] | undefined;
  readonly temperatureCentiC?: readonly number[] | undefined;
  readonly clearnessBps?: readonly number[] | undefined;
}

/** Panels of one orientation. */
export interface PvArray {
  readonly tiltDeg: number;
  readonly azimuthDeg: number;
  /** Share of the home's synthetic PV. */
  readonly share: number;
  /** Scales the output to a stated yearly yield. */
  readonly factor: number;
}

/** Factors on the consumption of the average home with the same attributes. */
export interface ConsumptionLevels {
  readonly appliances: number;
  /** Heating and cooling. */
  readonly thermal: number;
}

/** An average home in the local climate. Its seed decides when it uses energy, but not how much. */
export interface TypicalHome {
  readonly climate: readonly ClimateMonth[];
  readonly levels: ConsumptionLevels;
  readonly arrays: readonly PvArray[];
}

/** What an agent has learnt from its own trades, which neither its meter nor the public record can replay. */
export interface TradingRecord {
  /** The share of its battery's expected sales that took place, 0..1. */
  readonly salesShare: number;
  /** Decaying sums of its bonuses in nanoEUR, and of its purchases from the grid. */
  readonly tiers: Readonly<Record<'bonusPaid' | 'bonusDue' | 'avoidableWh' | 'boughtWh', number>>;
}

/** What a warm-up leaves behind for one home: the state of its stores, and all that its agent has learnt. */
export interface WarmStart {
  readonly stores: HomeState;
  /** The stores of the two baselines, each after its own warm-up. */
  readonly standAlone: HomeState;
  readonly uncontrolled: HomeState;
  /** Absent in testnets of earlier releases. */
  readonly record?: TradingRecord | undefined;
  /**
   * The rates that the warm-up's regulator announced for the first steps. A new chain cannot announce those, and agents
   * that saw them as free of levies would move all their load there.
   */
  readonly firstIncentives: readonly IncentiveRates[];
  /** The steps before step 0, oldest first. `netImportsWh` is by member. */
  readonly history: readonly {
    readonly wholesaleMicroEurPerKwh: number;
    readonly netImportsWh: readonly number[];
  }[];
}

/** The part of a home's model that its agent plans with. */
export interface PlanningTerms {
  /** Cars and water heaters, which follow the agent. Their use adds to the measured or synthetic load. */
  readonly flexible?: readonly FlexibleLoad[] | undefined;
  /**
   * The UTC ms bounds of a run with a fixed end, by which the devices must be charged. Absent if open-ended.
   * A car's stay that crosses either end is omitted.
   */
  readonly period?: { readonly fromMs: number; readonly untilMs: number } | undefined;
  /** Absent: batteries begin with their `initialWh`, and devices are owed nothing. */
  readonly start?: WarmStart | undefined;
  /** Largest export at the meter. The battery charges first; the rest of the PV is curtailed. */
  readonly exportLimitW?: number | undefined;
  /**
   * The stated connection, where the battery, cars and water heaters could exceed it. They never do.
   * The registered one can be larger.
   */
  readonly connectionLimitW?: number | undefined;
  /** Cars and water heaters give up a gain of at most this much to avoid a high import; absent: the default. */
  readonly highImportCostMicroEurPerKwh?: number | undefined;
  /** True for a plant, or a battery on its own meter: there is no load apart from `flexible`. */
  readonly hasNoLoad?: boolean | undefined;
}

export interface HomeModel extends PlanningTerms {
  /** Capacity and initial charge are deliverable energy, after the discharging loss. */
  readonly battery?: (Battery & { readonly initialWh: number }) | undefined;
  /** The residents put off appliances that would take the synthetic load beyond this. */
  readonly loadLimitW?: number | undefined;
  /** Set where the member's terms differ from the chain's tariff; `tariffs/supplier.ts` interprets it. */
  readonly supplier?:
    | { readonly tariff: unknown; readonly timeZone: string; readonly currency: string }
    | undefined;
  /** A public scheme that rewards shared energy: `tariff.incentive` of the community file. */
  readonly scheme?: unknown;
  readonly roof?: { readonly tiltDeg: number; readonly azimuthDeg: number } | undefined;
  readonly series?: HomeSeries | undefined;
  /** Mean power by local hour, the same on every day. It replaces the synthetic load. */
  readonly dailyLoadW?: readonly number[] | undefined;
  /** Synthetic PV and heating on top of the measured series. `pvWp` is part of the home's registered size. */
  readonly added?: { readonly pvWp: number; readonly heating: boolean } | undefined;
  /** `loadWh` and `pvWh` are the meter's import and export; self-consumption is unknown. */
  readonly isNetMetered?: boolean | undefined;
  /** Added to an instant to find the same solar time and season in the synthetic climate. */
  readonly climateShiftMs?: number | undefined;
  /** Absent in presets and in testnets of earlier releases: their homes have random traits, and Turin's climate. */
  readonly typical?: TypicalHome | undefined;
}

/** How much fuller the battery begins than that of the stand-alone baseline. */
export const headStartWh = ({ start }: HomeModel = {}): number =>
  start === undefined ? 0 : start.stores.storedWh - start.standAlone.storedWh;

export const isMeasured = (model: HomeModel | undefined): boolean =>
  (model?.series?.loadWh ?? model?.series?.pvWh) !== undefined;

/** The series are all of the home's load and PV, so no household needs to be simulated. */
export const isFullyMeasured = ({ series, added }: HomeModel): boolean =>
  series?.loadWh !== undefined && series.pvWh !== undefined && added === undefined;

export const hasWaterHeater = (model: HomeModel | undefined): boolean =>
  model?.flexible?.some(({ kind }) => kind === 'water-heater') ?? false;

export const stepOf = ({ startMs, stepMs }: HomeSeries, utcMs: number): number =>
  Math.floor((utcMs - startMs) / stepMs);

/** A weather quantity at the home: recorded within the series, otherwise from the synthetic climate. */
export function localWeather(
  { series, climateShiftMs = 0, typical }: HomeModel,
  quantity: WeatherQuantity,
  synthetic: (utcMs: number) => number,
): (utcMs: number) => number {
  const modelled = typical
    ? scaleToClimate(synthetic, quantity, typical.climate, climateShiftMs)
    : (utcMs: number) => synthetic(utcMs + climateShiftMs);
  return (utcMs) => series?.[quantity]?.[stepOf(series, utcMs)] ?? modelled(utcMs);
}
