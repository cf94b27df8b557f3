import { describe, expect, it } from 'vitest';
import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import { ask, balanceOf, contract, decree, EUR, TEST_POLICY } from '../testing/helpers.ts';
import { upgradeFileBody } from '../upgrade.ts';
import { flatTariff, type PlannedStep, runSteps } from './testing/community.ts';

const cents = (...amounts: number[]) => amounts.map((amount) => BigInt(Math.round(amount * 1e7)));
const sale = (step: number, energyWh: number, price = 200_000) =>
  contract({ step, seller: 0, buyer: 1, energyWh, price });
const repeat = (length: number, flowsWh: number[]): PlannedStep[] =>
  Array.from({ length }, () => ({ flowsWh }));

describe('netting', () => {
  it.each([
    ['EDA report, 19:30', 0, [44, 0, 84, 151, 168, -182, -56], [23.427, 0, 44.725, 80.398, 89.45]],
    ['EDA report, 08:45', 0, [3, 0, 284, 7, 144, -135, -108], [1.664, 0, 157.562, 3.884, 79.89]],
    ['OpenZEV', 0, [10_000, 15_000, -15_000], [6000, 9000]],
    ['dynamic key', 0, [4000, 1000, 8000, -10_000], [3077, 769, 6154]],
    ['static key', 1, [4000, 1000, 8000, -10_000], [2500, 1000, 5000]],
    ['redistributed key', 2, [4000, 1000, 8000, -10_000], [3000, 1000, 6000]],
  ])('reproduces the example: %s', (_, key, flowsWh, expected) => {
    const { lines } = runSteps([{ flowsWh }], {
      policy: { tariff: flatTariff({ key, sharesBps: [2500, 2500, 5000] }) },
    });
    for (const [i, wh] of expected.entries())
      expect(Math.abs(lines[i]!.sharing!.nettedBoughtWh - wh)).toBeLessThan(1);
  });

  it('shares within each step only', () => {
    const { lines } = runSteps([{ flowsWh: [-4000, 1000] }, ...repeat(3, [0, 1000])]);
    expect(lines.filter(({ member }) => member === 1).map(({ sharing }) => sharing!.sharedWh)).toEqual([
      1000, 0, 0, 0,
    ]);
  });

  it.each([
    ['a seller that fell short', 0, -400, 2.4],
    ['a delivery beyond the static share', 1, -1000, 6],
  ])('bills charges on exported energy only: %s', (_, key, sellerWh, expected) => {
    const tariff = flatTariff({ key, sharesBps: [0, 1000], networkMicroEurPerKwh: 60_000 });
    const { state } = runSteps([{ flowsWh: [sellerWh, 1000], bodies: [sale(0, 1000)] }], {
      policy: { tariff },
    });
    expect([balanceOf(state, NETWORK_OPERATOR)]).toEqual(cents(expected));
  });

  it('splits the spread that is left after the charges', () => {
    const tariff = flatTariff({ networkMicroEurPerKwh: 30_000, leviesMicroEurPerKwh: 20_000, vatBps: 2000 });
    const { balances, state } = runSteps([{ flowsWh: [-1000, 1000] }], { policy: { tariff } });
    expect([...balances, balanceOf(state, NETWORK_OPERATOR)]).toEqual(cents(17, -23, 6));
  });

  it('gives a contract priority and its price, which pays both parties', () => {
    const flowsWh = [-1000, 1000, -1000];
    expect(runSteps([{ flowsWh }]).balances).toEqual(cents(15, -20, 15));
    expect(runSteps([{ flowsWh, bodies: [sale(0, 1000, 180_000)] }]).balances).toEqual(cents(18, -18, 10));
  });

  it('keeps substituted and late readings out of the pool', () => {
    const flowsWh = [-1000, 1000];
    expect(runSteps([{ flowsWh, silent: [1] }, { flowsWh }]).balances).toEqual(cents(20, -60));
  });
});

describe('rewards and penalties', () => {
  it('pays bonuses on what both meters cover', () => {
    const steps = [{ flowsWh: [-500, 2000], bodies: [sale(0, 2000, 290_000)] }];
    const { lines, trades } = runSteps(steps, { grantNanoEur: EUR }, { bonusBps: 12_500 });
    expect(lines.map(({ sharing }) => sharing!.bonusNanoEur)).toEqual(cents(2.5, 2));
    expect(trades[0]).toMatchObject({ sellerBonusNanoEur: 0n, buyerBonusNanoEur: 0n });
  });

  it.each([
    ['a cheaper offer went unmatched', 0, 250_000, false, 1.2],
    ['the offer was no cheaper', 0, 300_000, false, 0],
    ['the offer was exported anyway', -400, 250_000, false, 0],
    ['the seller had nothing to offer', 1, 250_000, false, 0],
    ['a protected member has saved nothing', 0, 250_000, true, 1.2],
  ])('penalty when %s', (_, sellerWh, limit, lossProtection, expected) => {
    const steps = [
      { flowsWh: [sellerWh, 1000], bodies: [ask({ step: 0, account: 0, energyWh: 400, limit })] },
    ];
    const { state } = runSteps(
      steps,
      { policy: { tariff: flatTariff({ lossProtection }) } },
      { penaltyBps: 11_000 },
    );
    expect([balanceOf(state, FUND)]).toEqual(cents(expected));
  });

  it('refunds the surplus above the reserve after a day, in equal shares', () => {
    const given = { grantNanoEur: 3n * EUR, policy: { tariff: flatTariff({ fundReserveNanoEur: EUR }) } };
    expect(runSteps(repeat(23, [0, 100]), given).balances).toEqual(cents(0, -69));
    expect(runSteps(repeat(24, [0, 100]), given).balances).toEqual(cents(100, 28));
  });

  it('relieves a failed seller only of the loss that exceeds its saving', () => {
    // Each saves 4 cents; the failed sale then moves 10 cents to the buyer, of which 6 come back.
    const { state, lines } = runSteps([
      { flowsWh: [-400, 400] },
      { flowsWh: [0, 1000], bodies: [sale(1, 1000)] },
    ]);
    expect([lines[2]!.sharing!.reliefNanoEur, ...state.savingsNanoEur()]).toEqual(cents(6, 0, 8));
  });
});

describe('billing', () => {
  it('bills an outage longer than the true-up period once', () => {
    const steps = repeat(48, [500, 0]).map((step, i) => ({ ...step, silent: i >= 24 && i < 47 ? [0] : [] }));
    expect(runSteps(steps).balances).toEqual(cents(-48 * 15, 0));
  });

  it('bills an expelled member by its meter until the expulsion, and voids its later contracts', () => {
    const steps = repeat(30, [0, 500]).map(
      (step, i): PlannedStep => ({ ...step, silent: i >= 2 ? [1] : [] }),
    );
    steps[0]!.bodies = [
      decree('expel', { step: 0, sequence: 0 }, { member: 1, evidence: new Uint8Array(32).fill(1) }),
    ];
    steps[2]!.bodies = [sale(2, 500)];
    const { balances, state } = runSteps(steps);
    expect([...balances, state.reservedNanoEur(1)]).toEqual(cents(0, -30, 0));
  });

  it('starts a tariff at its step', () => {
    const steps = repeat(4, [1000]);
    const policy = { ...TEST_POLICY, tariff: flatTariff({}, 400_000) };
    steps[0]!.bodies = [decree('policy', { step: 0, sequence: 0 }, { policy, fromStep: 2 })];
    expect(runSteps(steps).trades.map((trade) => trade.priceMicroEurPerKwh)).toEqual([
      300_000, 300_000, 400_000, 400_000,
    ]);
  });

  it.each([
    [1, 3],
    [3, 5],
  ])('an upgrade for step 3 included before step %i nets from step %i', (at, first) => {
    const steps = repeat(7, [-1000, 1000]);
    steps[at]!.bodies = [upgradeFileBody({ version: 6, fromStep: 3 })];
    const { sharing: _, ...tariff } = flatTariff();
    const { state, lines } = runSteps(steps, { version: 5, policy: { tariff } });
    expect(lines.find(({ sharing }) => sharing !== undefined)!.step).toBe(first);
    expect([balanceOf(state, AGGREGATOR)]).toEqual(cents(20 * first));
  });
});
