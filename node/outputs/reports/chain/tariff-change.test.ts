/** The figures of a run during which the regulator changes the tariff. */

import { expect, it } from 'vitest';
import { decree } from '../../../chain/market/testing/helpers.ts';
import { DEFAULT_SHARING, NO_TARIFF, SEED_POLICY } from '../../../chain/protocol/presets/seed-policy.ts';
import type { Tariff } from '../../../chain/protocol/types.ts';
import { genesisOf } from '../../../daemon/access/node-access.ts';
import { plannedChain } from '../../../daemon/api/testing/planned-chain.ts';
import type { RpcCall } from '../../../daemon/rpc/client-pool.ts';
import { createKpiTally } from '../../../home/analytics/kpi/kpi-tally.ts';
import { breakEvenPrices } from '../../../home/analytics/kpi/settled-step.ts';
import { toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { collectFrom } from './collect.ts';
import { pricedSteps } from './kpis.ts';

const flat = (energyMicroEurPerKwh: number): Tariff => ({
  ...NO_TARIFF,
  bands: [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh }],
});

/** Four steps at 0.30 per kWh without feed-in; `tariff` applies to the last. */
async function runWith(version: number, tariff: Tariff, flowsWh: number[]) {
  const policy = { ...SEED_POLICY, objective: 0, tariff };
  const bodies = [decree('policy', { step: 0, sequence: 0 }, { policy, fromStep: 3 })];
  const { access, call } = plannedChain([{ flowsWh, bodies }, { flowsWh }, { flowsWh }, { flowsWh }], {
    version,
    policy: { objective: 0, tariff: flat(300_000) },
  });
  const range = { height: access.core.chain.tip().height, steps: 4 };
  const data = await collectFrom({ url: '', call: call as RpcCall }, range);
  const given = { genesis: genesisOf(access), flowsOf: () => null };
  const steps = pricedSteps(data, given);

  const tally = createKpiTally(given.genesis);
  for (const step of steps) tally.add(step);
  return { ...given, policy, steps, kpis: tally.kpis() };
}

it('prices version 5 steps by the tariff at their settlement, so that a lone buyer saves nothing', async () => {
  const { steps, kpis } = await runWith(5, flat(400_000), [1000]);
  // Step 3 clears before step 2 is settled.
  expect(steps.map(({ prices }) => prices.buyMicroEurPerKwh)).toEqual([300_000, 300_000, 400_000, 400_000]);
  expect(kpis).toMatchObject({ communityCostNanoEur: 1_400_000_000n, communitySavingsNanoEur: 0n });
});

it('deducts the charges on shared energy from the step they apply to', async () => {
  const local = { timeZone: 'Europe/Rome', currency: 'EUR', startMs: Date.parse('2025-08-15') };
  const tariff = {
    ...toChainTariff({ buyPerKwh: 0.3, holidays: ['12-25'] }, local),
    sharing: { ...DEFAULT_SHARING, networkMicroEurPerKwh: 50_000 },
  };
  const { genesis, policy, steps } = await runWith(7, tariff, [1000, -1000]);
  expect(steps[3]!.policy).toEqual(policy);
  const limits = steps.map((step) => breakEvenPrices(genesis, step).buyMicroEurPerKwh);
  expect(limits).toEqual([300_000, 300_000, 300_000, 250_000]);
});
