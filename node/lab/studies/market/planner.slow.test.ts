import { expect, it } from 'vitest';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { homeBatteries } from '../../../home/analytics/kpi/stand-alone.ts';
import { greedyBattery } from '../../../home/household/battery.ts';
import { NODE_BATTERY, type StudyBattery } from './planner.ts';

const durationMs = 3_600_000;
const genesis = { members: [{ batteryWh: 1000 }], params: { stepNominalMs: durationMs } } as Genesis;

it("a study's battery is power-limited and lossy by default, and either can be disabled", () => {
  const charged = (change: Partial<StudyBattery>) =>
    greedyBattery({
      ...homeBatteries(genesis, { ...NODE_BATTERY, ...change })[0]!,
      netLoadWh: -4000,
      storedWh: 0,
      durationMs,
    });
  expect(charged({})).toMatchObject({ storedWh: 450, gridExportWh: 3500, lossWh: 50 });
  expect(charged({ efficiencyBps: 10_000 })).toMatchObject({ storedWh: 500, gridExportWh: 3500, lossWh: 0 });
  expect(charged({ isPowerLimited: false })).toMatchObject({ storedWh: 1000, gridExportWh: 2889 });
  expect(charged({ efficiencyBps: 10_000, isPowerLimited: false })).toMatchObject({
    storedWh: 1000,
    gridExportWh: 3000,
    lossWh: 0,
  });
});
