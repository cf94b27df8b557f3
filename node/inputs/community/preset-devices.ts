/**
 * The cars and water heaters of presets. The figures and their sources are in docs/adr/0049-one-planner.md. They are
 * inputs of every policy comparison: do not adjust them to a policy's result.
 */

import { HEATING_TYPES } from '../../chain/protocol/households.ts';
import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { HOT_WATER_KWH } from '../../home/forecast/load-profile.ts';
import { flexiblePowerW, waterHeaterOf } from '../../home/household/devices.ts';
import type { Car, FlexibleLoad, WaterHeater } from '../../home/household/flexible.ts';
import { between, createRng, deriveSeed, type Rng } from '../../platform/util/rng.ts';
import { DAY_MINUTES } from '../tariffs/bands.ts';
import { connectionSizeW, type Home, neededW } from './community.ts';

const EQUIPPED_PRESETS = ['demo', 'turin-100'];
/** Devices enlarge connections, and chains of earlier versions rebuild their genesis from the preset. */
const FIRST_PROTOCOL = 7;

export const hasDevices = ({ name, protocol }: Preset): boolean =>
  protocol >= FIRST_PROTOCOL && EQUIPPED_PRESETS.includes(name);

/** Two in five homes have a car. */
const CAR_PATTERN = [true, false, true, false, false];
/** One in four homes has a tank whatever its heating. */
const TANK_EVERY = 4;
const CAR_W = 3700;
const RESISTANCE_LITRES = [50, 80, 100, 120, 150];

/** Inconvenience cost per shifted kWh, by cumulative share of owners; uniform within each range. */
const SHIFT_COSTS = [
  { untilShare: 0.44, fromMicroEur: 5000, toMicroEur: 25_000 },
  { untilShare: 0.6, fromMicroEur: 25_000, toMicroEur: 100_000 },
  { untilShare: 0.9, fromMicroEur: 100_000, toMicroEur: 300_000 },
];
/** Cost for the remaining owners, higher than any price. */
const NEVER_MICRO_EUR = 100_000_000;
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

function shiftCostAt(share: number): number {
  let fromShare = 0;
  for (const { untilShare, fromMicroEur, toMicroEur } of SHIFT_COSTS) {
    const part = (share - fromShare) / (untilShare - fromShare);
    if (part < 1) return Math.round(fromMicroEur + part * (toMicroEur - fromMicroEur));
    fromShare = untilShare;
  }
  return NEVER_MICRO_EUR;
}

/** Costs of successive owners. Steps of the golden ratio spread even a handful over the whole distribution. */
function createShiftCosts(rng: Rng): () => number {
  let share = rng.next();
  return () => {
    share = (share + GOLDEN_RATIO) % 1;
    return shiftCostAt(share);
  };
}

/** A quarter hour between two full hours, in minutes. */
const quarterHour = (rng: Rng, from: number, to: number): number => 15 * between(rng, 4 * from, 4 * to);

/** Draws a commuter's car, or one that is used only for errands. */
export function drawCar(
  rng: Rng,
  { isHomeByDay, shiftCostMicroEurPerKwh }: { isHomeByDay: boolean; shiftCostMicroEurPerKwh: number },
): Car {
  const untilMinute = isHomeByDay ? quarterHour(rng, 8, 18) : quarterHour(rng, 6, 9);
  const returnMinute = isHomeByDay ? untilMinute + quarterHour(rng, 2, 4) : quarterHour(rng, 16, 20);
  const fromMinute = returnMinute % DAY_MINUTES;
  const dailyWh = 100 * between(rng, 35, 95);
  return { kind: 'car', dailyWh, powerW: CAR_W, shiftCostMicroEurPerKwh, fromMinute, untilMinute };
}

function heaterOf({ heating, residents }: Home, shiftCostMicroEurPerKwh: number): WaterHeater {
  const isHeatPump = HEATING_TYPES[heating] === 'heat_pump';
  const yearlyKwh = isHeatPump ? HOT_WATER_KWH.heat_pump : HOT_WATER_KWH.electric;
  const tank = isHeatPump
    ? { powerW: 500, litres: 200, cop: HOT_WATER_KWH.electric / HOT_WATER_KWH.heat_pump }
    : { powerW: 1200, litres: RESISTANCE_LITRES[residents - 1] ?? RESISTANCE_LITRES.at(-1)!, cop: 1 };
  const dailyWh = Math.round((1000 * yearlyKwh * residents) / 365);
  return waterHeaterOf({ dailyWh, shiftCostMicroEurPerKwh, ...tank });
}

/**
 * Gives homes their devices, and a connection that carries them. Owners follow a pattern with a seeded start, so that
 * a small community has its share for every seed, and further homes change nothing for the earlier ones.
 */
export function equipHomes(
  homes: readonly Home[],
  seed: bigint,
): { home: Home; flexible?: FlexibleLoad[] }[] {
  const rng = createRng(deriveSeed(seed, 'devices'));
  const carStart = rng.below(CAR_PATTERN.length);
  const tankStart = rng.below(TANK_EVERY);
  const carCost = createShiftCosts(rng);
  const heaterCost = createShiftCosts(rng);
  let cars = rng.below(2);
  return homes.map((home, i) => {
    const flexible: FlexibleLoad[] = [];
    if (CAR_PATTERN[(i + carStart) % CAR_PATTERN.length]) {
      flexible.push(drawCar(rng, { isHomeByDay: cars++ % 2 === 0, shiftCostMicroEurPerKwh: carCost() }));
    }
    const heatsElectrically = HOT_WATER_KWH[HEATING_TYPES[home.heating]!] > 0;
    if (heatsElectrically || (i + tankStart) % TANK_EVERY === 0) flexible.push(heaterOf(home, heaterCost()));
    if (flexible.length === 0) return { home };
    const connectionW = connectionSizeW(neededW(home, flexiblePowerW(flexible)), home.connectionW);
    return { home: { ...home, connectionW }, flexible };
  });
}
