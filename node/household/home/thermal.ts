/** Electric heating and cooling: what the weather asks for, delivered by a device that switches on and off. */
import type { ExpectedLoad, HouseholdAttributes, LoadMoment } from './attributes.ts';
import { NEUTRAL_CENTI_C } from './attributes.ts';

/** Design temperatures of Turin: devices are sized for them and give no more. UNI/TS 11300 has -8 C for the winter. */
const COLD_CENTI_C = -1000;
const HOT_CENTI_C = 3600;
/** Half of Italian homes cool (ISTAT 2021); the mean that is expected of a home is spread over that half. */
export const COOLING_SHARE = 0.5;
/** Compressors and groups of radiators run at least at this share of their rated power, or not at all. */
const LEAST_SHARE = 0.35;

export interface ThermalNeed {
  readonly heatingW: number;
  readonly coolingW: number;
}

/** Mean power for heating and cooling that is expected of such homes at a moment, W >= 0; one of both is 0. */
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

/** Power of the installed devices, W: what a cold evening and a hot afternoon need. */
export function ratedThermal<Attributes>(
  home: Attributes,
  expectedLoadW: ExpectedLoad<Attributes>,
): ThermalNeed {
  const at = (temperatureCentiC: number, month: number) =>
    thermalNeed(home, { localHour: 15, weekday: 1, month, temperatureCentiC }, expectedLoadW);
  return { heatingW: at(COLD_CENTI_C, 1).heatingW, coolingW: at(HOT_CENTI_C, 7).coolingW / COOLING_SHARE };
}

/** Instants at which a device starts lie `periodMs` apart; it then runs for its share of the period. */
export interface Thermostat {
  readonly phaseMs: number;
  readonly periodMs: number;
}

/** A device that has to give `needW` on average: at which power it runs, and for which share of the time. */
export function runningAt(needW: number, ratedW: number): { watts: number; duty: number } {
  if (needW <= 0 || ratedW <= 0) return { watts: 0, duty: 0 };
  const watts = Math.min(ratedW, Math.max(needW, LEAST_SHARE * ratedW));
  return { watts, duty: Math.min(1, needW / watts) };
}

/** Power that a home may draw at most, W: what follows from its attributes, without a car. */
export function householdPeakW<Attributes extends HouseholdAttributes>(
  home: Attributes,
  expectedLoadW: ExpectedLoad<Attributes>,
): number {
  const { heatingW, coolingW } = ratedThermal(home, expectedLoadW);
  return Math.ceil(applianceLimitW(home) + Math.max(heatingW, coolingW));
}

/**
 * Light and appliances together stay below this: people switch things off one after another before the meter trips. The
 * usual Italian contract is 3 kW (10 % more for a while), larger families have 4.5 kW.
 */
export function applianceLimitW({ residents }: HouseholdAttributes): number {
  return residents <= 3 ? 3300 : 4500;
}
