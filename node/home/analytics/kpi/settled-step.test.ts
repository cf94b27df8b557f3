/** KPIs of receipts from the real market, at 0.30 and 0.10 EUR/kWh. */
import { expect, it } from 'vitest';
import { flatTariff, type PlannedStep, runSteps } from '../../../chain/market/sharing/testing/community.ts';
import { balanceOf, contract, EUR } from '../../../chain/market/testing/helpers.ts';
import { FUND, NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { memberBills } from './bills.ts';
import { kpisOf } from './kpi-table.ts';
import { communityStepOf, type HomeStep } from './settled-step.ts';

const CENT = EUR / 100n;
const prices = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };
const { sharing: _, ...VERSION_5_TARIFF } = flatTariff();
const sale = (step: number, energyWh: number) =>
  contract({ step, seller: 0, buyer: 1, energyWh, price: 200_000 });

function stepsOf({ lines, trades }: ReturnType<typeof runSteps>, flows: HomeStep[][] = []) {
  return [...new Set(lines.map(({ step }) => step))].map((step) => {
    const isOwn = (receipt: { step: number }) => receipt.step === step;
    return communityStepOf({
      step,
      prices,
      lines: lines.filter(isOwn),
      trades: trades.filter(isOwn),
      flows: flows[step] ?? [],
    });
  });
}

it.each([
  [5, { nettedWh: 0n, resoldWh: 600n, membersSavingsNanoEur: 8n * CENT, localShare: 0.2 }],
  [6, { nettedWh: 600n, resoldWh: 0n, membersSavingsNanoEur: 20n * CENT, localShare: 0.5 }],
])('separates agreed, netted and shared energy under protocol %i', (version, expected) => {
  const run = runSteps([{ flowsWh: [-1000, 2000], bodies: [sale(0, 400)] }], {
    version,
    policy: { tariff: VERSION_5_TARIFF },
  });
  expect(kpisOf(stepsOf(run))).toMatchObject({
    ...expected,
    sharedWh: 1000n,
    sharedAgreedWh: 400n,
    membersWorseOff: 0,
  });
});

it('counts a sale that was not metered as neither shared nor exported', () => {
  const kpis = kpisOf(stepsOf(runSteps([{ flowsWh: [0, 500], bodies: [sale(0, 500)] }])));
  expect(kpis).toMatchObject({ boughtContractWh: 500n, sharedWh: 0n, soldAheadExportedWh: 0n });
});

it.each([5, 6])('finds no saving in a meter outage under protocol %i', (version) => {
  // Estimates need a day of history.
  const steps = Array.from({ length: 27 }, (_, step) => ({
    flowsWh: [1000, 0],
    silent: step === 24 || step === 25 ? [0] : [],
  }));
  const run = runSteps(steps, { version, policy: { tariff: VERSION_5_TARIFF, objective: 0 } });
  expect(run.lines.some(({ correctedWh }) => correctedWh > 0)).toBe(true);
  expect(memberBills(stepsOf(run))[0]).toMatchObject({
    standAloneNanoEur: 27n * 30n * CENT,
    savingsNanoEur: 0n,
  });
});

it.each([1n, 2n, 3n])('matches every balance of the ledger, seed %s', (seed) => {
  const rng = createRng(seed);
  const planned = Array.from(
    { length: 25 },
    (_, step): PlannedStep => ({
      flowsWh: [0, 1, 2].map(() => rng.below(4000) - 2000),
      bodies: [sale(step, 100 + rng.below(1500))],
      silent: [rng.below(12)],
    }),
  );
  const tariff = {
    ...flatTariff({ networkMicroEurPerKwh: 20_000, fundReserveNanoEur: 0n }),
    sharedMicroEurPerKwh: 9000,
  };
  const run = runSteps(planned, { grantNanoEur: EUR, policy: { tariff } });
  const steps = stepsOf(run);
  const kpis = kpisOf(steps);
  expect(run.lines.some(({ sharing }) => sharing!.refundNanoEur > 0n)).toBe(true);
  expect(memberBills(steps).map((bill) => -bill.costNanoEur)).toEqual(run.balances);
  expect(EUR + BigInt(kpis.fundInNanoEur!) - BigInt(kpis.fundOutNanoEur!)).toBe(balanceOf(run.state, FUND));
  expect(kpis.networkFeesNanoEur).toBe(balanceOf(run.state, NETWORK_OPERATOR));
});

it('shows the loss of a member who shares energy that its battery should have kept', () => {
  const run = runSteps([{ flowsWh: [-1000, 1000] }, { flowsWh: [900, 0] }], {
    member: { batteryWh: 10_000 },
  });
  const flows = [
    { loadWh: 0, pvWh: 1000, storedWh: 900 },
    { loadWh: 900, pvWh: 0, storedWh: 0 },
  ].map((home) => {
    const standAlone = { ...home, netWh: 0, uncontrolledWh: 0, exogenous: home };
    return [{ ...home, chargedWh: 0, dischargedWh: 0, standAlone }];
  });
  // It earned 20 cents and paid 27; alone it would have stored 900 Wh and paid nothing.
  expect(memberBills(stepsOf(run, flows))[0]!.savingsNanoEur).toBe(-7n * CENT);
  expect(memberBills(stepsOf(run))[0]!.savingsNanoEur).toBe(10n * CENT);
});
