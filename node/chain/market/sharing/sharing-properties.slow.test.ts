import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { sum } from '../../../platform/util/sums.ts';
import { AGGREGATOR } from '../../protocol/accounts.ts';
import { decode, encode } from '../../protocol/codec.ts';
import { Receipts } from '../../protocol/receipts.ts';
import { deserializeState } from '../../protocol/state-store.ts';
import { ask, bid, contract, EUR } from '../testing/helpers.ts';
import { sharedEnergyWh, sharingCostNanoEur, standAloneCostNanoEur, tradeCostNanoEur } from './savings.ts';
import { flatTariff, runSteps } from './testing/community.ts';

const RUNS = { seed: 6, numRuns: 60 };
const FACTORS = { bonusBps: 11_000, penaltyBps: 11_000 };
const five = <T>(item: fc.Arbitrary<T>) => fc.array(item, { minLength: 5, maxLength: 5 });
const flows = five(fc.integer({ min: -3000, max: 3000 }));
const energy = fc.integer({ min: 1, max: 3000 });
const price = fc.integer({ min: 100_000, max: 300_000 });
const total = (amounts: bigint[]) => amounts.reduce((a, b) => a + b, 0n);

/** Orders that have nothing to do with the flows. */
const plans = fc
  .array(fc.record({ flowsWh: flows, orders: five(fc.tuple(fc.boolean(), energy, price)) }), {
    minLength: 3,
    maxLength: 3,
  })
  .map((steps) =>
    steps.map(({ flowsWh, orders }, step) => ({
      flowsWh,
      bodies: orders.map(([isBid, energyWh, limit], account) =>
        (isBid ? bid : ask)({ step, account, energyWh, limit }),
      ),
    })),
  );

function community(key: number) {
  const tariff = flatTariff({ key, sharesBps: [1000, 0, 4000, 2500], networkMicroEurPerKwh: 12_345 });
  return {
    zones: 2,
    grantNanoEur: 10n * EUR,
    policy: { tariff: { ...tariff, sharedMicroEurPerKwh: 110_000 } },
  };
}

it('receipts explain every balance, and bill exactly the metered energy', async () => {
  const property = fc.property(plans, fc.nat(2), fc.subarray([1, 2, 3]), (plan, key, silent) => {
    const steps = plan.map((step, i) => ({ ...step, silent: i === 1 ? silent : [] }));
    const { balances, lines, trades, state, receipts } = runSteps(steps, community(key), FACTORS);
    for (const [member, balance] of balances.entries()) {
      const own = lines.filter((line) => line.member === member);
      const costs = [
        ...trades.map((trade) => tradeCostNanoEur(trade, member)),
        ...own.map((line) => sharingCostNanoEur(line)),
      ];
      expect(total(costs)).toBe(-balance);
      const tradedWh = trades.map(
        ({ buyer, seller, energyWh }) => energyWh * (Number(buyer === member) - Number(seller === member)),
      );
      const nettedWh = own.map(({ sharing }) => sharing!.nettedBoughtWh - sharing!.nettedSoldWh);
      expect(sum([...tradedWh, ...nettedWh])).toBe(sum(steps.map(({ flowsWh }) => flowsWh[member]!)));
      if (silent.includes(member)) continue;
      expect(state.savingsNanoEur()[member]).toBe(
        total(own.map((line) => standAloneCostNanoEur(line, line.sharing!))) + balance,
      );
    }
    expect(decode(Receipts, encode(Receipts, receipts))).toEqual(receipts);
    expect(deserializeState(state.serialize())!.root()).toEqual(state.root());
  });
  await fc.assert(property, { ...RUNS, numRuns: 25 });
});

it('the aggregator trades only the net flow of a fully metered step', async () => {
  const property = fc.property(plans, fc.constantFrom(0, 2), (steps, key) => {
    const { trades, lines } = runSteps(steps, community(key));
    for (const [step, { flowsWh }] of steps.entries()) {
      const grid = trades.filter(
        (trade) => trade.step === step && [trade.seller, trade.buyer].includes(AGGREGATOR),
      );
      const netWh = Math.abs(sum(flowsWh));
      expect(sum(grid.map(({ energyWh }) => energyWh))).toBe(netWh);
      expect(2 * sharedEnergyWh(lines.filter((line) => line.step === step))).toBe(
        sum(flowsWh.map(Math.abs)) - netWh,
      );
    }
  });
  await fc.assert(property, RUNS);
});

it('without fees, one party’s forecast error leaves nobody worse off than stand-alone', async () => {
  const property = fc.property(flows, fc.nat(1), energy, price, (drawn, reliable, energyWh, agreed) => {
    const flowsWh = [...drawn];
    flowsWh[reliable] = (reliable === 0 ? -1 : 1) * (energyWh + Math.abs(drawn[reliable]!));
    const bodies = [contract({ step: 0, seller: 0, buyer: 1, energyWh, price: agreed })];
    const { balances } = runSteps([{ flowsWh, bodies }], {}, FACTORS);
    for (const [i, wh] of flowsWh.entries())
      expect(balances[i]).toBeGreaterThanOrEqual(BigInt(-wh * (wh > 0 ? 300_000 : 100_000)));
  });
  await fc.assert(property, RUNS);
});

it('two members gain nothing by trading back and forth, at any price', async () => {
  const anyPrice = fc.integer({ min: -1_000_000, max: 1_000_000 });
  const property = fc.property(
    flows,
    fc.constantFrom(-1, 0, 1),
    energy,
    anyPrice,
    (drawn, sign, energyWh, agreed) => {
      // Both import, both export or both are idle: neither can deliver to the other.
      const flowsWh = drawn.map((wh, member) => (member < 2 ? sign * Math.abs(wh) : wh));
      const washed = [0, 1].map((step) => ({
        flowsWh,
        bodies: [contract({ step, seller: step, buyer: 1 - step, energyWh, price: agreed })],
      }));
      const { balances, lines } = runSteps(washed, community(0), FACTORS);
      const honest = runSteps([{ flowsWh }, { flowsWh }], community(0), FACTORS).balances;
      // The pool allocates whole Wh: each of the four lines may round differently, at half the spread.
      const roundingNanoEur = sign === 0 ? 0n : 4n * 100_000n;
      expect(total(balances.slice(0, 2)) - total(honest.slice(0, 2))).toBeLessThanOrEqual(roundingNanoEur);
      expect(lines.filter(({ p2pSteps, sharing }) => p2pSteps > 0 || sharing!.bonusNanoEur > 0n)).toEqual([]);
    },
  );
  await fc.assert(property, RUNS);
});
