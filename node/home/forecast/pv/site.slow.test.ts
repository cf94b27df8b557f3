import { describe, expect, it } from 'vitest';
import { fitSite } from './site.ts';
import { makeSky, TEST_SITE } from './testing/sky.ts';

const PLACE = {
  latitudeMicroDeg: TEST_SITE.latitudeMicroDeg,
  longitudeMicroDeg: TEST_SITE.longitudeMicroDeg,
};

describe('fitSite', () => {
  it('estimates tilt, azimuth and scale from a year of output', () => {
    for (const [tiltDeg, azimuthDeg, scale] of [
      [25, 240, 1],
      [60, 90, 0.8],
      [40, 180, 1.1],
    ] as const) {
      const { history } = makeSky(5n, 365, [{ ...TEST_SITE, tiltDeg, azimuthDeg, scale }]);
      const site = fitSite(history, history.roofs[0]!, PLACE, 365 * 24);
      expect(Math.abs(site.tiltDeg! - tiltDeg)).toBeLessThanOrEqual(5);
      expect(Math.abs(site.azimuthDeg! - azimuthDeg)).toBeLessThanOrEqual(5);
      expect(Math.abs(site.scale / scale - 1)).toBeLessThan(0.08);
    }
  });

  it('ignores data after the given end', () => {
    const { history } = makeSky(6n, 200);
    const roof = history.roofs[0]!;
    const changed = roof.map((value, i) => (i < 100 * 24 ? value : 0.9 - value));
    expect(fitSite({ ...history, roofs: [changed] }, changed, PLACE, 100 * 24)).toEqual(
      fitSite(history, roof, PLACE, 100 * 24),
    );
    expect(fitSite({ ...history, roofs: [changed] }, changed, PLACE, 150 * 24)).not.toEqual(
      fitSite(history, roof, PLACE, 150 * 24),
    );
  });
});
