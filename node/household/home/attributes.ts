import type { HeatingType } from '../../protocol/households.ts';

/** What a member registers about its home, as far as its load follows from it. */
export interface HouseholdAttributes {
  readonly residents: number;
  readonly areaM2: number;
  readonly heating: HeatingType;
  readonly yearBuilt: number;
}

/** A moment at which a mean load is asked for; `weekday` 1 Monday .. 7, `month` 1..12. */
export interface LoadMoment {
  readonly localHour: number;
  readonly weekday: number;
  readonly month: number;
  readonly temperatureCentiC: number;
}

/** Mean load of such a home, W (forecast/load-profile). */
export type ExpectedLoad<Attributes> = (home: Attributes, moment: LoadMoment) => number;

/** Nobody heats or cools at this temperature: what is expected then is appliances and light. */
export const NEUTRAL_CENTI_C = 2000;
