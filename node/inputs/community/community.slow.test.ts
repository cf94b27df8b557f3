import { describe, expect, it } from 'vitest';
import { HEATING_TYPES } from '../../chain/protocol/households.ts';
import { expectedLoadW } from '../../home/forecast/load-profile.ts';
import { createPower } from '../../home/household/power.ts';
import { centralEuropeanTime } from '../../platform/util/calendar.ts';
import { deriveSeed } from '../../platform/util/rng.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { createClimate } from '../feeds/climate.ts';
import { drawHomes, type Home } from './community.ts';
import { requirePreset } from './configured.ts';

const { community } = requirePreset('turin-100');

const attributesOf = ({ residents, areaM2, heating, yearBuilt }: Home) => ({
  residents,
  areaM2,
  yearBuilt,
  heating: HEATING_TYPES[heating]!,
});

describe('drawn homes', () => {
  const homes = drawHomes({ ...community, prosumers: 2000 }, 11n);

  it('never draw more than their connections carry, in the coldest winter nights and the hottest days', () => {
    const climate = createClimate(5n);
    const hungriest = homes.filter(({ connectionW }) => connectionW > 6000).slice(0, 40);
    const usual = homes.filter(({ connectionW }) => connectionW === 6000).slice(0, 20);
    let greatestW = 0;
    for (const shiftCentiC of [-1500, 0, 1500]) {
      const world = {
        expectedLoadW,
        localTime: centralEuropeanTime,
        temperatureAt: (utcMs: number) => climate.temperatureAt(utcMs) + shiftCentiC,
        clearSkyPvW: () => 0,
        clearnessBpsAt: () => 10_000,
      };
      for (const [i, home] of [...hungriest, ...usual].entries()) {
        const seed = deriveSeed(9n, `home ${i}`);
        const fields = { location: home, pvWp: home.pvWp, batteryWh: 0, batteryPowerW: 0, seed };
        const hourAt = createPower({ attributes: attributesOf(home), ...fields }, world);
        const first = Date.UTC(2024, shiftCentiC > 0 ? 6 : 0, 20) / HOUR_MS;
        let peakW = 0;
        for (let h = 0; h < 48; h++) peakW = Math.max(peakW, ...hourAt(first + h).loadW);
        expect(peakW).toBeLessThanOrEqual(home.connectionW);
        expect(peakW).toBeGreaterThan(300);
        greatestW = Math.max(greatestW, peakW);
      }
    }
    // The default connection size.
    expect(greatestW).toBeGreaterThan(community.connectionW);
  });
});
