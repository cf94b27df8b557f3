/** Inputs of the household model. */

import type { CivilTime } from '../../platform/util/calendar.ts';
import { DEFAULT_EFFICIENCY_BPS } from './battery.ts';
import type { FlexibleCalendar } from './flexible.ts';
import type { LoadMoment } from './home/attributes.ts';
import type { HomeModel } from './model.ts';

/**
 * A house's environment. Injected by the host, so that this adapter depends on neither the forecasts nor the feeds. All
 * functions must be pure, or a restored house would diverge.
 */
export interface HouseholdWorld<Attributes> {
  /** Mean load of such a home, W (forecast/load-profile). */
  expectedLoadW(home: Attributes, moment: LoadMoment): number;
  /** Local civil time; `weekday` 1 Monday .. 7 (forecast/calendar). */
  localTime(utcMs: number): Pick<CivilTime, 'hour' | 'weekday' | 'month'> & { readonly offsetMs: number };
  /** Cloudless PV power, W (forecast/solar). */
  clearSkyPvW(system: PvMoment): number;
  /** PV power under clouds, W (forecast/cloudy-pv). */
  cloudyPvW(system: PvMoment, clearnessBps: number): number;
  /** Share of clear-sky power that reaches the ground, seeded per community (feeds/clearness). */
  clearnessBpsAt(utcMs: number): number;
  temperatureAt(utcMs: number): number;
}

export interface HouseholdLocation {
  readonly latitudeMicroDeg: number;
  readonly longitudeMicroDeg: number;
  readonly tiltDeg?: number;
  readonly azimuthDeg?: number;
}

interface PvMoment extends HouseholdLocation {
  readonly utcMs: number;
  readonly pvWp: number;
  readonly temperatureCentiC: number;
}

export interface HouseholdOptions<Attributes> {
  readonly attributes: Attributes;
  readonly location: HouseholdLocation;
  readonly pvWp: number;
  readonly batteryWh: number;
  readonly batteryPowerW: number;
  /** Round trip, default 9 000. */
  readonly batteryEfficiencyBps?: number;
  /** Overrides the battery, the roof, and the synthetic load, PV and weather; adds cars and water heaters. */
  readonly model?: HomeModel | undefined;
  /** The home's own seed: equal seeds give identical simulations. */
  readonly seed: bigint;
}

export function homeBattery(options: HouseholdOptions<unknown>) {
  return (
    options.model?.battery ?? {
      capacityWh: options.batteryWh,
      powerW: options.batteryPowerW,
      efficiencyBps: options.batteryEfficiencyBps ?? DEFAULT_EFFICIENCY_BPS,
      initialWh: options.model?.start?.stores.storedWh ?? 0,
    }
  );
}

export function homeCalendar(
  { model }: HouseholdOptions<unknown>,
  { localTime }: Pick<HouseholdWorld<unknown>, 'localTime'>,
): FlexibleCalendar {
  return { offsetMs: (utcMs) => localTime(utcMs).offsetMs, ...model?.period };
}
