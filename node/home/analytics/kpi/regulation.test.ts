import { expect, it } from 'vitest';
import { runSteps } from '../../../chain/market/sharing/testing/community.ts';
import { NO_TARIFF } from '../../../chain/protocol/presets/seed-policy.ts';
import { tallyFlows } from './regulation.ts';

const genesis = { policy: { tariff: NO_TARIFF }, params: { calendarStartMs: 0, stepNominalMs: 3_600_000 } };
const prices = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };

// One home imports 1 kWh for 0.30, and ends with 2 kWh in its battery. Stored energy is worth 0.10 a kWh.
it.each([
  ['empty', {}, 100_000_000],
  ['with 5 kWh from a warm-up', { start: { stores: { storedWh: 5000 }, standAlone: {} } }, 600_000_000],
  ['with 5 kWh from the community file', { battery: { initialWh: 5000 } }, 600_000_000],
])("counts the change of level in the community's cost if the battery starts %s", (_, model, costNanoEur) => {
  const { lines, trades } = runSteps([{ flowsWh: [1000] }]);
  const flows = [{ loadWh: 1000, pvWh: 0, storedWh: 2000 }];

  expect(tallyFlows(genesis, [model], [{ step: 0, prices, lines, trades, flows }])).toMatchObject({
    costNanoEur,
  });
});
