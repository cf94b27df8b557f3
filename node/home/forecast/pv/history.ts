/** Hourly output of roofs that share the same weather, and their clear-sky reference. */
import { utcTime } from '../../../platform/util/calendar.ts';
import { assert } from '../../../platform/util/errors.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { clearSkyAt, type Panel, type Place, panelShare } from '../solar.ts';

export const DAY_HOURS = 24;

/** Output of one or more roofs, hour by hour in UTC. Indices count hours from `startMs`. */
export interface PvHistory {
  /** Midnight UTC of the first day, ms since 1970. */
  readonly startMs: number;
  /** Offset within the hour at which values were sampled, ms; 0: values are means over the hour. */
  readonly stampMs: number;
  /** kW per kW peak, one array of whole days per roof, NaN where a value is missing. */
  readonly roofs: readonly Float64Array[];
}

/** A roof's parameters as estimated from its history. */
export interface PvSite extends Place, Panel {
  /** Output under a cloudless sky over that of the physical model. */
  readonly scale: number;
}

/** Sampling instants of an hour: six ten-minute midpoints, or the history's single stamp. */
function instantsOf(history: Pick<PvHistory, 'startMs' | 'stampMs'>, hour: number): readonly number[] {
  const startMs = history.startMs + hour * HOUR_MS;
  if (history.stampMs !== 0) return [startMs + history.stampMs];
  return Array.from({ length: 6 }, (_, i) => startMs + (i + 0.5) * 600_000);
}

/** Cloudless output of a roof for `hours` hours, kW per kW peak, floats >= 0, 0 at night. */
export function clearSkyShares(
  history: Pick<PvHistory, 'startMs' | 'stampMs'>,
  hours: number,
  site: PvSite,
): Float64Array {
  assert(utcTime(history.startMs).msOfDay === 0, 'a history begins at midnight UTC');
  return Float64Array.from({ length: hours }, (_, hour) => {
    const instants = instantsOf(history, hour);
    let sum = 0;
    for (const utcMs of instants) {
      const sky = clearSkyAt(utcMs, site);
      if (sky !== null) sum += panelShare(sky, site);
    }
    return (site.scale * sum) / instants.length;
  });
}

/** Sine of the sun's elevation at the middle or the stamp of each hour; 0 at night. */
export function sunHeights(
  history: Pick<PvHistory, 'startMs' | 'stampMs'>,
  hours: number,
  place: Place,
): Float64Array {
  const offsetMs = history.stampMs === 0 ? HOUR_MS / 2 : history.stampMs;
  return Float64Array.from({ length: hours }, (_, hour) => {
    return clearSkyAt(history.startMs + hour * HOUR_MS + offsetMs, place)?.up ?? 0;
  });
}
