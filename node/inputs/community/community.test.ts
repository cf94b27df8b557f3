import { describe, expect, it } from 'vitest';
import { HEATING_TYPES } from '../../chain/protocol/households.ts';
import { expectedLoadW } from '../../home/forecast/load-profile.ts';
import { householdPeakW } from '../../home/household/home/thermal.ts';
import { connectionSizeW, drawHomes, type Home } from './community.ts';
import { requirePreset } from './configured.ts';

const { community } = requirePreset('turin-100');

const attributesOf = ({ residents, areaM2, heating, yearBuilt }: Home) => ({
  residents,
  areaM2,
  yearBuilt,
  heating: HEATING_TYPES[heating]!,
});

describe('the size of a connection', () => {
  it.each([
    [5999, 6000],
    [6000, 6000],
    [6001, 7000],
    [7000, 7000],
    [7001, 8000],
    [10_000, 10_000],
    [10_001, 15_000],
    [15_000, 15_000],
    [15_001, 20_000],
  ])('is, for %i W, %i W', (neededW, sizeW) => {
    expect(connectionSizeW(neededW, 6000)).toBe(sizeW);
  });

  it("is never below the community's connection size", () => {
    expect(connectionSizeW(1, 9500)).toBe(9500);
    expect(connectionSizeW(9500, 9500)).toBe(9500);
    expect(connectionSizeW(9501, 9500)).toBe(10_000);
  });
});

describe('drawn homes', () => {
  const homes = drawHomes({ ...community, prosumers: 2000 }, 11n);

  it('have the usual connection where that is enough, and a larger one where it is not', () => {
    const needed = homes.map((home) =>
      Math.max(home.pvWp, householdPeakW(attributesOf(home), expectedLoadW)),
    );
    const sizes = homes.map(({ connectionW }) => connectionW);
    expect(needed.every((watts, i) => (watts <= 6000 ? sizes[i] === 6000 : sizes[i]! >= watts))).toBe(true);
    expect(needed.every((watts, i) => watts <= 6000 || sizes[i]! - watts < 5000)).toBe(true);
    const larger = sizes.filter((watts) => watts > 6000).length;
    expect(larger).toBeGreaterThan(100);
    expect(larger).toBeLessThan(400);
  });

  it('carry a PV system that is larger than the usual connection', () => {
    const large = drawHomes({ ...community, prosumers: 50, panels: { min: 26, max: 60 } }, 3n);
    expect(large.every(({ connectionW, pvWp }) => connectionW >= pvWp && pvWp > 6000)).toBe(true);
  });

  it('are deterministic per seed and differ between seeds', () => {
    expect(drawHomes(community, 4n)).toEqual(drawHomes(community, 4n));
    expect(drawHomes(community, 4n)).not.toEqual(drawHomes(community, 5n));
  });
});
