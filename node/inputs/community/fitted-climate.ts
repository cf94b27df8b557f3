import type { Place } from '../../home/forecast/solar.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';

/** The synthetic climate is fitted to Turin and accepted within about 150 km of it. */
const TURIN = { latitude: 45.07, longitude: 7.68 };
const FITTED_DEG = { latitude: 1.4, longitude: 1.9 };

export const isInFittedClimate = (place: Place): boolean =>
  Math.abs(place.latitudeMicroDeg / 1e6 - TURIN.latitude) <= FITTED_DEG.latitude &&
  Math.abs(place.longitudeMicroDeg / 1e6 - TURIN.longitude) <= FITTED_DEG.longitude;

/** Whole hours of solar time ahead of Turin, plus half a year in the southern hemisphere. */
export function climateShiftMs(place: Place): number {
  const hours = Math.round((place.longitudeMicroDeg / 1e6 - TURIN.longitude) / 15);
  return hours * HOUR_MS + (place.latitudeMicroDeg < 0 ? 182 * DAY_MS : 0);
}
