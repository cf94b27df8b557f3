import { getSpa } from 'nrel-spa';
import { describe, expect, it } from 'vitest';
import { createRng } from '../../platform/util/rng.ts';
import { solarPosition } from './solar.ts';

const RAD = Math.PI / 180;

/** Angle between two directions of the sky, degrees. */
function separation(a: { elevationDeg: number; azimuthDeg: number }, b: typeof a): number {
  const cos =
    Math.sin(a.elevationDeg * RAD) * Math.sin(b.elevationDeg * RAD) +
    Math.cos(a.elevationDeg * RAD) *
      Math.cos(b.elevationDeg * RAD) *
      Math.cos((a.azimuthDeg - b.azimuthDeg) * RAD);
  return Math.acos(Math.min(1, cos)) / RAD;
}

/** The Solar Position Algorithm of NREL (Reda and Andreas 2004), without refraction: no air. */
function byNrel(utcMs: number, latitude: number, longitude: number) {
  const { zenith, azimuth } = getSpa(new Date(utcMs), latitude, longitude, 0, {
    pressure: 0,
    elevation: 0,
    function: 0,
  });
  return { elevationDeg: 90 - zenith, azimuthDeg: azimuth };
}

describe('solarPosition compared with the Solar Position Algorithm of NREL', () => {
  it('agrees within 0.6 degrees, anywhere, at any time from 2020 to 2035', () => {
    const rng = createRng(4n);
    let worst = 0;
    let sum = 0;
    const count = 2000;
    for (let i = 0; i < count; i++) {
      const utcMs = Math.floor(Date.UTC(2020, 0, 1) + rng.next() * 15 * 365.25 * 86_400_000);
      const latitude = -65 + 130 * rng.next();
      const longitude = -180 + 360 * rng.next();
      const ours = solarPosition({
        latitudeMicroDeg: Math.round(latitude * 1e6),
        longitudeMicroDeg: Math.round(longitude * 1e6),
        utcMs,
      });
      const away = separation(ours, byNrel(utcMs, latitude, longitude));
      worst = Math.max(worst, away);
      sum += away / count;
    }
    expect(worst).toBeLessThan(0.6);
    expect(sum).toBeLessThan(0.3);
  });

  it('agrees on the elevation over Turin through a day of every season', () => {
    for (const month of [0, 2, 5, 8, 11]) {
      const day = Date.UTC(2024, month, 21);
      for (let minute = 0; minute < 1440; minute += 5) {
        const utcMs = day + minute * 60_000;
        const nrel = byNrel(utcMs, 45.0739, 7.6769).elevationDeg;
        const { elevationDeg } = solarPosition({
          latitudeMicroDeg: 45_073_900,
          longitudeMicroDeg: 7_676_900,
          utcMs,
        });
        expect(Math.abs(nrel - elevationDeg)).toBeLessThan(0.6);
      }
    }
  });
});
