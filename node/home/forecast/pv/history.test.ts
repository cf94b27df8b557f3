import { describe, expect, it } from 'vitest';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import { clearSkyPvWh } from '../testing/clear-sky.ts';
import { clearSkyShares, sunHeights } from './history.ts';

const SITE = {
  latitudeMicroDeg: 45_073_900,
  longitudeMicroDeg: 7_676_900,
  tiltDeg: 40,
  azimuthDeg: 180,
  scale: 1,
};
const startMs = Date.UTC(2023, 5, 21);

describe('clearSkyShares', () => {
  it('of full hours are means over the hour', () => {
    const shares = clearSkyShares({ startMs, stampMs: 0 }, 24, SITE);
    for (let hour = 0; hour < 24; hour++) {
      const wh = clearSkyPvWh({
        ...SITE,
        pvWp: 1_000_000,
        startMs: startMs + hour * 3_600_000,
        durationMs: 3_600_000,
      });
      expect(Math.abs(shares[hour]! * 1_000_000 - wh)).toBeLessThan(4000);
    }
  });

  it('of stamps within the hour are instants, in UTC: earlier ones see a lower morning sun', () => {
    const early = clearSkyShares({ startMs, stampMs: 10 * MINUTE_MS }, 24, SITE);
    const late = clearSkyShares({ startMs, stampMs: 50 * MINUTE_MS }, 24, SITE);
    expect(early[7]).toBeLessThan(late[7]!);
    expect(early[16]).toBeGreaterThan(late[16]!);
    expect(early.indexOf(Math.max(...early))).toBe(11);
  });

  it('grow with the scale and are zero at night', () => {
    const one = clearSkyShares({ startMs, stampMs: 0 }, 24, SITE);
    const half = clearSkyShares({ startMs, stampMs: 0 }, 24, { ...SITE, scale: 0.5 });
    expect(half[11]).toBeCloseTo(one[11]! / 2, 12);
    expect([one[0], one[1], one[22], one[23]]).toEqual([0, 0, 0, 0]);
  });

  it('refuse a history that begins within a day', () => {
    expect(() => clearSkyShares({ startMs: startMs + MINUTE_MS, stampMs: 0 }, 24, SITE)).toThrow('midnight');
  });
});

describe('sunHeights', () => {
  it('are the sine of the elevation, 0 at night', () => {
    const heights = sunHeights({ startMs, stampMs: 0 }, 24, SITE);
    expect(Math.asin(Math.max(...heights)) * (180 / Math.PI)).toBeCloseTo(90 - 45.07 + 23.44, 0);
    expect(heights[0]).toBe(0);
  });
});
