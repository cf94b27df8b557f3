import { expect, it } from 'vitest';
import { guideOf, run } from './battery-state.ts';
import { fixCharge } from './fixed-charge.ts';

it.each([
  ['keeps the reserve from the grid', { reserveWh: 3000, storedWh: 3000, chargeWh: -5000 }, 2800, 0],
  ['exports what is above the reserve', { reserveWh: 3000, storedWh: 5000, chargeWh: -5000 }, 3000, 1800],
  ['empties a battery without a reserve', { reserveWh: 0, storedWh: 3000, chargeWh: -5000 }, 0, 2800],
  ['charges from the grid below the reserve', { reserveWh: 3000, storedWh: 0, chargeWh: 1000 }, 1000, 0],
])('%s when the load is below its forecast', (_, { reserveWh, storedWh, chargeWh }, afterWh, exportWh) => {
  const control = {
    genesis: { params: { stepNominalMs: 3_600_000 } },
    battery: { capacityWh: 10_000, powerW: 5000, efficiencyBps: 10_000 },
    bookings: new Map(),
    reserveWh,
    storedWh,
  };
  const forecast = { loadWh: 1000, pvWh: 0, storedBeforeWh: storedWh };
  fixCharge(control, 0, forecast, { chargeWh, importWh: 8000, exportWh: 8000 });

  const flow = run(control, { loadWh: 200, pvWh: 0 }, storedWh, guideOf(control, 0, 0));
  expect(flow).toMatchObject({ storedWh: afterWh, gridExportWh: exportWh });
});
