/** Synthetic roofs and weather: autocorrelated daily clearness with hourly noise. */
import { createRng } from '../../../../platform/util/rng.ts';
import { clearSkyShares, DAY_HOURS, type PvHistory, type PvSite } from '../history.ts';

export const TEST_SITE: PvSite = {
  latitudeMicroDeg: 45_073_900,
  longitudeMicroDeg: 7_676_900,
  tiltDeg: 40,
  azimuthDeg: 180,
  scale: 1,
};

export interface SyntheticSky {
  readonly history: PvHistory;
  /** True clearness of every hour, 0..1. */
  readonly clearness: Float64Array;
}

/** `days` days from 2022-01-01, one roof per site, all under the same sky. */
export function makeSky(seed: bigint, days: number, sites: readonly PvSite[] = [TEST_SITE]): SyntheticSky {
  const rng = createRng(seed);
  const startMs = Date.UTC(2022, 0, 1);
  const clearness = new Float64Array(days * DAY_HOURS);
  let day = 0.7;
  let hour = 0;
  for (let i = 0; i < clearness.length; i++) {
    if (i % DAY_HOURS === 0) day = 0.7 + 0.6 * (day - 0.7) + 0.7 * (rng.next() - 0.5);
    hour = 0.6 * hour + 0.3 * (rng.next() - 0.5);
    clearness[i] = Math.min(1, Math.max(0.05, day + hour));
  }
  const roofs = sites.map((site) => {
    const clear = clearSkyShares({ startMs, stampMs: 0 }, clearness.length, site);
    return clear.map((value, i) => value * clearness[i]!);
  });
  return { history: { startMs, stampMs: 0, roofs }, clearness };
}
