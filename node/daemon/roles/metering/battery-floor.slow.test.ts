import { expect, it } from 'vitest';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { limitFloor } from './battery-floor.ts';
import { runWinter } from './testing/winter-home.ts';

const home = { batteryWh: 10_000, batteryPowerW: 3000 };

it.each([
  ['keeps a floor below the charge', { floorWh: 2000 }, 2000],
  ['lowers a floor to the charge', {}, 4000],
  ['allows for ten minutes of discharging since the report', { ageMs: 600_000 }, 3500],
  ['but not below the floor in force', { ageMs: 600_000, sentWh: 3900 }, 3900],
  ['follows a charge that has sunk below that floor', { sentWh: 4100 }, 4000],
  ['waits for a larger rise while it charges', { gridW: 3000, sentWh: 3500 }, 3500],
  ['follows that rise', { gridW: 3000, sentWh: 3000 }, 4000],
  ['gives none without a report', { report: null }, 0],
])('%s', (_, { floorWh = 9000, gridW = 0, ageMs = 0, ...facts }, expected) => {
  const usual = { home, report: { atMs: 0, storedWh: 4000 }, sentWh: 0, nowMs: ageMs };
  expect(limitFloor({ floorWh, capWh: 10_000, gridW }, { ...usual, ...facts })).toBe(expected);
});

it("never raises a winter home's minimum above its charge", async () => {
  const { floorExcessPercent, nightChargeWh } = runWinter({ days: 3, dir: await temporaryFolder() });
  expect(nightChargeWh[2]).toBeGreaterThan(9000);
  // The charge is reported in whole percent.
  expect(floorExcessPercent).toBeLessThan(1);
});
