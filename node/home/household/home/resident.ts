/** Traits that distinguish homes with the same attributes: drawn once from the home's seed. */
import { gaussian, type Rng } from '../../../platform/util/rng.ts';
import { mean } from '../../../platform/util/statistics.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import type { ConsumptionLevels } from '../model.ts';
import { createKitchen, type Kitchen } from './appliances.ts';
import { type ExpectedLoad, type HouseholdAttributes, NEUTRAL_CENTI_C } from './attributes.ts';
import { logNormal } from './random.ts';
import {
  applianceLimitW,
  COOLING_SHARE,
  ratedThermal,
  type ThermalNeed,
  type Thermostat,
} from './thermal.ts';

/** A refrigerator: its compressor runs for a share of every period. */
export interface Fridge extends Thermostat {
  readonly watts: number;
  readonly duty: number;
}

export interface Resident {
  /** Load factors by local hour, mean 1: this home's daily pattern relative to the average home. */
  readonly workdayHabits: readonly number[];
  readonly weekendHabits: readonly number[];
  /** Share of the clear sky's power that the roof yields. */
  readonly roofShare: number;
  /** Consumption relative to the average home with the same attributes. */
  readonly level: number;
  /** Always-on load, W. */
  readonly standbyW: number;
  /** Standby load plus the refrigerator's mean power. */
  readonly fixedW: number;
  readonly fridge: Fridge;
  readonly kitchen: Kitchen;
  readonly thermostat: Thermostat;
  readonly rated: ThermalNeed;
  readonly hasCooling: boolean;
  readonly limitW: number;
}

/** Range of the contrast between a home's daily pattern and the average: from no routine to a strict one. */
const HABIT_CONTRAST = [2, 14] as const;
/** Correlation of a home's habits at weekends with those of its working days. */
const WEEKEND_LIKENESS = 0.8;
const LEVEL_SIGMA = 0.2;
/** Maximum loss from dirt and shade. */
const ROOF_LOSS_MAX = 0.08;
/** Range of the share of mean consumption, excluding heating, due to the refrigerator and standby devices. */
const FIXED_SHARES = [0.15, 0.4] as const;
const FRIDGE_OF_FIXED = 0.45;

const between = (rng: Rng, low: number, high: number): number => low + (high - low) * rng.next();

/** 24 factors with mean 1, smooth around the clock, from 24 draws; the greater `contrast`, the more they differ. */
function habitsOf(raw: readonly number[], contrast: number): number[] {
  const at = (h: number) => raw[(h + 24) % 24]!;
  const smooth = raw.map(
    (z, h) => (at(h - 2) + at(h + 2) + 2 * (at(h - 1) + at(h + 1)) + 3 * z) / Math.sqrt(19),
  );
  const factors = smooth.map((z) => 1 / (1 + Math.exp(-contrast * z)));
  const sum = factors.reduce((total, factor) => total + factor, 0);
  return factors.map((factor) => (factor * 24) / sum);
}

/** Annual mean load without heating and cooling, W, approximated by spring and autumn. */
function meanUseW<Attributes>(home: Attributes, expectedLoadW: ExpectedLoad<Attributes>): number {
  let sum = 0;
  for (let localHour = 0; localHour < 24; localHour++) {
    for (const month of [4, 10]) {
      sum += expectedLoadW(home, { localHour, weekday: 3, month, temperatureCentiC: NEUTRAL_CENTI_C });
    }
  }
  return sum / 48;
}

const thermostatOf = (rng: Rng, least: number, most: number): Thermostat => {
  const periodMs = Math.round(between(rng, least, most)) * MINUTE_MS;
  return { periodMs, phaseMs: Math.floor(rng.next() * periodMs) };
};

const hasBoiler = ({ hasWaterHeater, heating }: HouseholdAttributes): boolean =>
  !hasWaterHeater && (heating === 'electric' || heating === 'heat_pump');

/** The traits of the average home. `rng` only sets the minute in which its thermostats switch. */
export function createTypicalResident<Attributes extends HouseholdAttributes>(
  rng: Rng,
  home: Attributes,
  expectedLoadW: ExpectedLoad<Attributes>,
  { appliances, thermal }: ConsumptionLevels,
): Resident {
  const habits = new Array<number>(24).fill(1);
  const fixedW = mean(FIXED_SHARES) * appliances * meanUseW(home, expectedLoadW);
  const { heatingW, coolingW } = ratedThermal(home, expectedLoadW);
  const duty = 0.4;
  // Starting in the middle of a ten-second slot, a run is rounded up as often as down.
  const every = (minutes: number) => ({
    periodMs: minutes * MINUTE_MS,
    phaseMs: rng.below(minutes) * MINUTE_MS + 5000,
  });

  return {
    workdayHabits: habits,
    weekendHabits: habits,
    roofShare: 1,
    level: appliances,
    standbyW: fixedW * (1 - FRIDGE_OF_FIXED),
    fixedW,
    fridge: { watts: (fixedW * FRIDGE_OF_FIXED) / duty, duty, ...every(60) },
    kitchen: createKitchen(null, hasBoiler(home)),
    thermostat: every(30),
    rated: { heatingW: thermal * heatingW, coolingW: thermal * coolingW },
    hasCooling: true,
    limitW: applianceLimitW(home) * Math.max(1, appliances),
  };
}

/** Draws a home's traits; `rng` is the home's own generator. */
export function drawResident<Attributes extends HouseholdAttributes>(
  rng: Rng,
  home: Attributes,
  expectedLoadW: ExpectedLoad<Attributes>,
): Resident {
  const raw = Array.from({ length: 24 }, () => gaussian(rng));
  const roofShare = 1 - ROOF_LOSS_MAX * rng.next();
  const own = Math.sqrt(1 - WEEKEND_LIKENESS ** 2);
  const weekend = raw.map((z) => WEEKEND_LIKENESS * z + own * gaussian(rng));

  const level = logNormal(LEVEL_SIGMA, gaussian(rng));
  const contrast = between(rng, ...HABIT_CONTRAST);
  const fixedW = between(rng, ...FIXED_SHARES) * level * meanUseW(home, expectedLoadW);
  const duty = between(rng, 0.3, 0.45);
  const watts = (fixedW * FRIDGE_OF_FIXED) / duty;

  return {
    workdayHabits: habitsOf(raw, contrast),
    weekendHabits: habitsOf(weekend, contrast),
    roofShare,
    level,
    standbyW: fixedW * (1 - FRIDGE_OF_FIXED),
    fixedW,
    fridge: { watts, duty, ...thermostatOf(rng, 40, 75) },
    kitchen: createKitchen(rng, hasBoiler(home)),
    thermostat: thermostatOf(rng, 20, 45),
    rated: ratedThermal(home, expectedLoadW),
    hasCooling: rng.next() < COOLING_SHARE,
    limitW: applianceLimitW(home),
  };
}
