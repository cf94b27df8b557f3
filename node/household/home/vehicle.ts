/** An electric car that charges at home, on most evenings. */
import type { Rng } from '../../util/rng.ts';
import { HOUR_MS, MINUTE_MS } from '../../util/time.ts';
import type { Cycle } from './appliances.ts';
import { gaussian, logNormal } from './random.ts';

export interface Vehicle {
  /** Charged at home in a year, kWh; 1 800 is 10 000 km at 18 kWh per 100 km. */
  readonly kwhPerYear: number;
  /** Power of the charger, W. */
  readonly powerW: number;
}

/** Share of days with charging, arrival hour and its spread, spread of the energy (log scale). */
const CHARGING_SHARE = 0.5;
const ARRIVAL_HOUR = 18.5;
const ARRIVAL_SIGMA_HOURS = 1.5;
const ENERGY_SIGMA = 0.4;
/** Maximum session length: the car leaves in the morning. */
export const LONGEST_SESSION_HOURS = 12;

/** The session that begins on the local day starting at `midnightMs`, if the car is plugged in; `rng` is the day's own. */
export function drawSession(rng: Rng, vehicle: Vehicle, midnightMs: number): Cycle | null {
  const isPlugged = rng.next() < CHARGING_SHARE;
  const startHour = ARRIVAL_HOUR + ARRIVAL_SIGMA_HOURS * gaussian(rng);
  const energyWh =
    ((vehicle.kwhPerYear * 1000) / 365 / CHARGING_SHARE) * logNormal(ENERGY_SIGMA, gaussian(rng));
  if (!isPlugged || vehicle.powerW <= 0) return null;
  const hours = Math.min(LONGEST_SESSION_HOURS, energyWh / vehicle.powerW);
  const startMs = midnightMs + Math.round((startHour * HOUR_MS) / MINUTE_MS) * MINUTE_MS;
  return { startMs, endMs: startMs + Math.round(hours * HOUR_MS), watts: vehicle.powerW };
}
