import type { HeatingType } from '../../../chain/protocol/households.ts';

/** The registered attributes of a home that determine its load. */
export interface HouseholdAttributes {
  readonly residents: number;
  readonly areaM2: number;
  readonly heating: HeatingType;
  readonly yearBuilt: number;
  /** Not registered: hot water comes from a flexible device, so the ordinary load leaves it out. */
  readonly hasWaterHeater?: boolean;
}

/** The time and temperature of a mean load query; `weekday` 1 Monday .. 7, `month` 1..12. */
export interface LoadMoment {
  readonly localHour: number;
  readonly weekday: number;
  readonly month: number;
  readonly temperatureCentiC: number;
}

/** Mean load of such a home, W (forecast/load-profile). */
export type ExpectedLoad<Attributes> = (home: Attributes, moment: LoadMoment) => number;

/** Temperature without heating or cooling: the expected load is only appliances and lighting. */
export const NEUTRAL_CENTI_C = 2000;
