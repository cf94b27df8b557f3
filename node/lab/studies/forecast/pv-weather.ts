/** Aligns a saved weather service response with the hours of a PV history. */

import { hourClearness } from '../../../home/forecast/hour-clearness.ts';
import type { WeatherOutlook } from '../../../home/forecast/pv/day-ahead.ts';
import type { PvHistory } from '../../../home/forecast/pv/history.ts';
import type { Place } from '../../../home/forecast/solar.ts';
import type { WeatherHour } from '../../../inputs/feeds/weather/open-meteo.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';

/** The weather for every hour of a history; NaN where `hours` has no value. */
export function outlookOf(hours: readonly WeatherHour[], history: PvHistory, place: Place): WeatherOutlook {
  const byStart = new Map(hours.map((hour) => [hour.startMs, hour]));
  const count = history.roofs[0]!.length;
  const at = (i: number) => byStart.get(history.startMs + i * HOUR_MS);
  return {
    cloudCover: Float64Array.from({ length: count }, (_, i) => {
      const bps = at(i)?.cloudCoverBps ?? null;
      return bps === null ? Number.NaN : bps / 10_000;
    }),
    clearness: Float64Array.from({ length: count }, (_, i) => {
      const global = at(i)?.globalWM2 ?? null;
      return global === null ? Number.NaN : hourClearness(global, history.startMs + i * HOUR_MS, place);
    }),
  };
}
