/** Simulated homes with their meters: those that a testnet of the same preset and seed has. */

import { accountName } from '../../../chain/protocol/accounts.ts';
import { batteryPowerW, HEATING_TYPES } from '../../../chain/protocol/households.ts';
import { cloudyPvW } from '../../../home/forecast/cloudy-pv.ts';
import { expectedLoadW } from '../../../home/forecast/load-profile.ts';
import { clearSkyPvW } from '../../../home/forecast/solar.ts';
import { createHomeMeter, type HomeMeter } from '../../../home/household/home/meter.ts';
import { drawHomes } from '../../../inputs/community/community.ts';
import { presetOf, readConfig } from '../../../inputs/community/configured.ts';
import { createManifest } from '../../../inputs/community/manifest.ts';
import { drawCar } from '../../../inputs/community/preset-devices.ts';
import { createClearness } from '../../../inputs/feeds/clearness.ts';
import { createClimate } from '../../../inputs/feeds/climate.ts';
import { centralEuropeanTime } from '../../../platform/util/calendar.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { usageError } from '../../../platform/util/usage-error.ts';

export interface SimulatedMeter {
  /** The member's name. */
  readonly meterId: string;
  readonly meter: HomeMeter;
}

export interface HomesChoice {
  readonly preset: string;
  /** Path of a configuration file. */
  readonly config: string | undefined;
  /** Number of homes: the preset's first ones, then extra ones drawn from its ranges. Default: the preset's count. */
  readonly meters: number | undefined;
  readonly seed: string;
  /** Percentage of homes with a car, 0..100. */
  readonly cars: number;
}

/** Placeholder: no port is opened. */
const NO_PORTS = 1;
const MOST_METERS = 10_000;

function checkChoice({ meters, cars }: HomesChoice): void {
  if (meters !== undefined && !(Number.isInteger(meters) && meters >= 1 && meters <= MOST_METERS)) {
    throw usageError(`invalid --meters ${meters}`, `use a whole number from 1 to ${MOST_METERS}`);
  }
  if (!(cars >= 0 && cars <= 100))
    throw usageError(`invalid --cars ${cars}: expected a percentage`, 'use a number from 0 to 100');
}

/** Registers count from `startMs`. Throws USAGE, PRESET_UNKNOWN, CONFIG_KEY_UNKNOWN, CONFIG_INVALID. */
export function simulatedMeters(choice: HomesChoice, startMs: number): SimulatedMeter[] {
  checkChoice(choice);
  const { preset, seed } = choice;
  const config = readConfig(choice.config);
  const { community, params } = presetOf({ preset, config });
  const seedOf = (label: string) => deriveSeed(BigInt(seed), label);

  const { nodes } = createManifest({ preset, config, seed, timeMs: startMs, portBase: NO_PORTS });
  const wanted = choice.meters ?? nodes.length;
  const homes = drawHomes({ ...community, prosumers: wanted }, BigInt(seed));

  const feeds = seedOf('weather');
  const world = {
    expectedLoadW,
    clearSkyPvW,
    cloudyPvW,
    localTime: centralEuropeanTime,
    clearnessBpsAt: createClearness(feeds, params.calendarStartMs).clearnessBpsAt,
    temperatureAt: createClimate(feeds).temperatureAt,
  };

  return homes.map((home, i): SimulatedMeter => {
    const { residents, areaM2, yearBuilt, latitudeMicroDeg, longitudeMicroDeg, pvWp, batteryWh } = home;
    const homeSeed = seedOf(`household ${nodes[i]?.name ?? `beyond ${i}`}`);
    const rng = createRng(deriveSeed(homeSeed, 'car'));
    const hasCar = rng.below(100) < choice.cars;

    const options = {
      attributes: { residents, areaM2, yearBuilt, heating: HEATING_TYPES[home.heating]! },
      location: { latitudeMicroDeg, longitudeMicroDeg },
      pvWp,
      batteryWh,
      batteryPowerW: batteryPowerW(batteryWh),
      seed: homeSeed,
      model: hasCar
        ? { flexible: [drawCar(rng, { isHomeByDay: false, shiftCostMicroEurPerKwh: 0 })] }
        : undefined,
    };
    return { meterId: accountName(i), meter: createHomeMeter(options, world, startMs) };
  });
}
