import { HOUR_MS } from '../../platform/util/time.ts';
import { clearSkyAt, type Place } from './solar.ts';

/** Minimum clear-sky irradiance for a meaningful ratio, W/m2. */
const ENOUGH_WM2 = 20;

/** Mean global irradiance of an hour under a cloudless sky, W/m2. */
function cloudlessWM2(startMs: number, place: Place): number {
  let sum = 0;
  for (let i = 0; i < 6; i++) sum += clearSkyAt(startMs + ((i + 0.5) * HOUR_MS) / 6, place)?.global ?? 0;
  return sum / 6;
}

/** An hour's mean global irradiance as a share of the clear sky's; NaN at night and in twilight. */
export function hourClearness(globalWM2: number, startMs: number, place: Place): number {
  const cloudless = cloudlessWM2(startMs, place);
  return cloudless < ENOUGH_WM2 ? Number.NaN : globalWM2 / cloudless;
}
