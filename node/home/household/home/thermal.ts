/** Electric heating and cooling: weather-driven demand, met by a device that cycles on and off. */
import type { ExpectedLoad, HouseholdAttributes, LoadMoment } from './attributes.ts';
import { NEUTRAL_CENTI_C } from './attributes.ts';

/** Design temperatures for Turin, which set the devices' maximum power. UNI/TS 11300 gives -8 C for winter. */
const COLD_CENTI_C = -1000;
const HOT_CENTI_C = 3600;
/** Half of Italian homes have cooling (ISTAT 2021); the expected mean cooling load is assigned to that half. */
export const COOLING_SHARE = 0.5;
/** Compressors and groups of radiators run at least at this share of their rated power, or not at all. */
const LEAST_SHARE = 0.35;

export interface ThermalNeed {
  readonly heatingW: number;
  readonly coolingW: number;
}

/** Expected mean heating and cooling power of such homes at a moment, W >= 0; at least one of the two is 0. */
export function thermalNeed<Attributes>(
  home: Attributes,
  moment: LoadMoment,
  expectedLoadW: ExpectedLoad<Attributes>,
): ThermalNeed {
  const neutralW = expectedLoadW(home, { ...moment, temperatureCentiC: NEUTRAL_CENTI_C });
  const aboveW = Math.max(0, expectedLoadW(home, moment) - neutralW);
  const isWarm = moment.temperatureCentiC > NEUTRAL_CENTI_C;
  return { heatingW: isWarm ? 0 : aboveW, coolingW: isWarm ? aboveW : 0 };
}

/** Rated power of the installed devices, W: the demand at the cold and hot design temperatures. */
export function ratedThermal<Attributes>(
  home: Attributes,
  expectedLoadW: ExpectedLoad<Attributes>,
): ThermalNeed {
  const at = (temperatureCentiC: number, month: number) =>
    thermalNeed(home, { localHour: 15, weekday: 1, month, temperatureCentiC }, expectedLoadW);
  return { heatingW: at(COLD_CENTI_C, 1).heatingW, coolingW: at(HOT_CENTI_C, 7).coolingW / COOLING_SHARE };
}

/** A device starts every `periodMs`, and then runs for its share of the period. */
export interface Thermostat {
  readonly phaseMs: number;
  readonly periodMs: number;
}

/** Power and duty cycle of a device that must deliver `needW` on average. */
export function runningAt(needW: number, ratedW: number): { watts: number; duty: number } {
  if (needW <= 0 || ratedW <= 0) return { watts: 0, duty: 0 };
  const watts = Math.min(ratedW, Math.max(needW, LEAST_SHARE * ratedW));
  return { watts, duty: Math.min(1, needW / watts) };
}

/** Peak power of a home according to its attributes, W, excluding a car. */
export function householdPeakW<Attributes extends HouseholdAttributes>(
  home: Attributes,
  expectedLoadW: ExpectedLoad<Attributes>,
): number {
  const { heatingW, coolingW } = ratedThermal(home, expectedLoadW);
  return Math.ceil(applianceLimitW(home) + Math.max(heatingW, coolingW));
}

/**
 * Cap on lighting and appliances together: residents switch devices off before the breaker trips. The usual Italian
 * contract is 3 kW (10 % more for a short time); larger families have 4.5 kW.
 */
export function applianceLimitW({ residents }: HouseholdAttributes): number {
  return residents <= 3 ? 3300 : 4500;
}
