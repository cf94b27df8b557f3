import { describe, expect, it } from 'vitest';
import { fitSite } from './site.ts';
import { makeSky, TEST_SITE } from './testing/sky.ts';

const PLACE = {
  latitudeMicroDeg: TEST_SITE.latitudeMicroDeg,
  longitudeMicroDeg: TEST_SITE.longitudeMicroDeg,
};

describe('fitSite', () => {
  it('assumes a south-facing roof when data are insufficient', () => {
    const { history } = makeSky(7n, 20);
    const usual = { ...PLACE, tiltDeg: 40, azimuthDeg: 180, scale: 1 };
    expect(fitSite(history, history.roofs[0]!, PLACE, 20 * 24)).toEqual(usual);
    const dark = new Float64Array(400 * 24);
    expect(fitSite({ ...history, roofs: [dark] }, dark, PLACE, 400 * 24)).toEqual(usual);
    const unknown = new Float64Array(400 * 24).fill(Number.NaN);
    expect(fitSite({ ...history, roofs: [unknown] }, unknown, PLACE, 400 * 24)).toEqual(usual);
  });
});
