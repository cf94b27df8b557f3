/** Estimates a roof's tilt, azimuth and clear-sky scale from its output. */

import { HOUR_MS } from '../../../platform/util/time.ts';
import { type ClearSky, clearSkyAt, type Panel, type Place, panelShare } from '../solar.ts';
import type { PvHistory, PvSite } from './history.ts';

/** Turin, where the reference data come from. */
export const DEFAULT_PLACE: Place = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 };

/** Share of hours that lie below the clear-sky curve. */
const ENVELOPE = 0.9;
/** With a lower sun, horizon and haze dominate the panel's orientation. */
const MIN_SUN = 0.1;
/** With fewer sunny hours, the fit reflects the weather more than the roof. */
const MIN_HOURS = 240;
/** Approximate number of hours sampled across the history. */
const MAX_HOURS = 2500;
/** A scale outside these bounds indicates a wrong nominal power. */
const MIN_SCALE = 0.3;
const MAX_SCALE = 1.5;

interface SunnyHour {
  /** The clear sky in the middle of the hour, or at its timestamp. */
  readonly sky: ClearSky;
  readonly value: number;
}

function sunnyHours(history: PvHistory, roof: Float64Array, place: Place, end: number): SunnyHour[] {
  const hours: SunnyHour[] = [];
  // Whole days are left out, so that every hour of the day stays equally frequent.
  const stride = Math.max(1, Math.ceil(end / 2 / MAX_HOURS));
  for (let hour = 0; hour < end; hour++) {
    if (Math.floor(hour / 24) % stride !== 0 || Number.isNaN(roof[hour]!)) continue;
    const offsetMs = history.stampMs === 0 ? HOUR_MS / 2 : history.stampMs;
    const sky = clearSkyAt(history.startMs + hour * HOUR_MS + offsetMs, place);
    if (sky !== null && sky.up > MIN_SUN) hours.push({ sky, value: roof[hour]! });
  }
  return hours;
}

interface Fit extends PvSite {
  readonly loss: number;
}

/** The scale whose curve leaves the share `ENVELOPE` of hours below, and the quantile loss (Koenker 1978) around it. */
function fitPanel(hours: readonly SunnyHour[], place: Place, panel: Panel): Fit {
  const clear = hours.map(({ sky }) => panelShare(sky, panel));
  const ratios = clear.flatMap((value, i) => (value > 0.05 ? [hours[i]!.value / value] : []));
  ratios.sort((a, b) => a - b);
  const quantile = ratios[Math.floor(ENVELOPE * (ratios.length - 1))] ?? 0;
  const scale = Math.min(MAX_SCALE, Math.max(MIN_SCALE, quantile));

  let loss = 0;
  for (let i = 0; i < hours.length; i++) {
    const above = hours[i]!.value - scale * clear[i]!;
    loss += above > 0 ? ENVELOPE * above : (ENVELOPE - 1) * above;
  }
  return { ...place, ...panel, scale, loss };
}

/**
 * Fits a roof's tilt, azimuth (to 5 degrees) and scale to the hours before `endHour`, so that the clear-sky curve is
 * the best 90 % quantile of the sunny hours. Without enough sunny hours: 40 degrees, south, scale 1.
 */
export function fitSite(history: PvHistory, roof: Float64Array, place: Place, endHour: number): PvSite {
  const south = { tiltDeg: 40, azimuthDeg: 180 };
  const hours = sunnyHours(history, roof, place, Math.min(endHour, roof.length));
  if (hours.length < MIN_HOURS || !hours.some(({ value }) => value > 0.01)) {
    return { ...place, ...south, scale: 1 };
  }

  let best = fitPanel(hours, place, south);
  const consider = (panel: Required<Pick<Panel, 'tiltDeg' | 'azimuthDeg'>>): void => {
    if (panel.tiltDeg < 0 || panel.tiltDeg > 90) return;
    const fit = fitPanel(hours, place, panel);
    if (fit.loss < best.loss) best = fit;
  };

  for (let tiltDeg = 0; tiltDeg <= 90; tiltDeg += 15) {
    for (let azimuthDeg = 0; azimuthDeg < 360; azimuthDeg += 30) consider({ tiltDeg, azimuthDeg });
  }

  for (const step of [10, 5]) {
    const centre = best;
    for (const tilt of [-step, 0, step]) {
      for (const turn of [-step, 0, step]) {
        consider({ tiltDeg: centre.tiltDeg! + tilt, azimuthDeg: (centre.azimuthDeg! + turn + 360) % 360 });
      }
    }
  }

  const { loss: _, ...site } = best;
  return site;
}
