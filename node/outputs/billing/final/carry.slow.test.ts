/** Consecutive months, shortened to days. Calculation 1 must keep the faulty results with which it was released. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { owedNanoEur } from '../../../chain/accounting/period.ts';
import { contract, decree } from '../../../chain/market/testing/helpers.ts';
import { type IncentiveRates, NO_RATES } from '../../../chain/protocol/incentives.ts';
import { DAY, exportOf, hourOf, net, type Plan, pricesOf, runMarket } from '../testing/recorded-market.ts';

const total = (values: number[]): number => +values.reduce((a, b) => a + b, 0).toFixed(2) + 0;
const byCalculation = <T>(run: (given: Pick<Plan, 'version' | 'calculation'>) => T): T[] =>
  ([1, 2] as const).map((calculation) => run({ version: 7, calculation }));

/** One decree a day announces the rates from its step 8 on. */
const announcing = (rates: (step: number) => Partial<IncentiveRates>) => (step: number) => {
  if (step % DAY !== 0) return [];
  const entries = Array.from({ length: DAY - 8 }, (_, i) => ({
    step: step + 8 + i,
    ...NO_RATES,
    ...rates(step + 8 + i),
  }));
  return [decree('announce', { step, sequence: step / DAY }, { entries })];
};

/** The members' joint balance after each month is settled on exact official data. */
function settleAll(plan: Plan, actual: Plan['reported'], ends: number[]): number {
  const market = runMarket(plan);
  for (const [i, untilStep] of ends.entries())
    market.settle(market.everyExport(actual), { fromStep: ends[i - 1] ?? 0, untilStep });
  return total(market.balances());
}

describe('the fund', () => {
  const isEvening = (step: number) => hourOf(step) >= 18 && hourOf(step) < 22;
  /** Five homes buy 720 kWh for 180.00, and pay levies of 24.00. */
  const levied = {
    tariff: { buyPerKwh: 0.25, feedInPerKwh: 0.07 },
    members: 5,
    steps: 6 * DAY,
    reported: () => net(250),
    bodies: announcing((step) => ({ importLevyMicroEurPerKwh: isEvening(step) ? 200_000 : 0 })),
  };
  /** In summer time a month ends an hour before the fund's day. */
  const SUMMER_END = 5 * DAY - 4;

  it.each<[string, Partial<Plan>, number, number]>([
    [
      'a home returns from an outage on the last day',
      { isSilent: (step, member) => member === 0 && step >= 10 && step < 4 * DAY + 40 },
      SUMMER_END,
      20.75,
    ],
    [
      'a home reports false import on the last evening',
      {
        reported: (step, member) =>
          net(member === 0 && Math.floor(step / DAY) === 4 && isEvening(step) ? 5000 : 250),
      },
      SUMMER_END,
      15.2,
    ],
    ['three homes have no node', { isSilent: (_, member) => member < 3 }, SUMMER_END, -2.4],
    [
      'the chain stops at midnight',
      { isStopped: (step) => step > 5 * DAY && step < 5 * DAY + 10 },
      5 * DAY,
      4,
    ],
  ])('refunds exactly the levies when %s', (_, fault, monthEnd, releasedExcess) => {
    const excess = byCalculation((given) =>
      total([settleAll({ ...levied, ...fault, ...given }, levied.reported, [monthEnd, 6 * DAY]), 180]),
    );
    expect(excess).toEqual([releasedExcess, 0]);
  });

  it('spends a grant once', () => {
    const actual = (_: number, member: number) => net(member === 0 ? -2000 : 2000);
    const base = {
      tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.06, shared: { networkPerKwh: 0.04 } },
      members: 2,
      reported: actual,
    };
    const { tariff } = runMarket({ ...base, version: 7, steps: 1 }).genesis.policy;
    const grantNanoEur = 5_000_000_000n;
    const plan: Plan = {
      ...base,
      steps: 4 * DAY,
      grantNanoEur,
      policy: { tariff: { ...tariff, sharing: { ...tariff.sharing!, fundReserveNanoEur: grantNanoEur } } },
      isSilent: (_, member) => member === 1,
      bodies: announcing(() => ({ sharedRewardMicroEurPerKwh: 20_000 })),
    };

    // The network's charge on 768 kWh is 30.72.
    const ends = [DAY, 2 * DAY, 3 * DAY, 4 * DAY];
    expect(byCalculation((given) => total([settleAll({ ...plan, ...given }, actual, ends), 30.72]))).toEqual([
      20, 5,
    ]);
  });
});

describe('a late reading', () => {
  const tariff = { buyPerKwh: 0.25, feedInPerKwh: 0.07 };

  it('does not bill what the previous month has settled', () => {
    const balances = byCalculation((given) => {
      const isSilent = (step: number, member: number) => member === 0 && step >= 10 && step < 300;
      const market = runMarket({
        ...given,
        tariff,
        members: 2,
        steps: 308,
        reported: () => net(400),
        isSilent,
      });
      market.settle(
        market.everyExport(() => net(400)),
        { untilStep: 288 },
      );
      market.settle({}, { fromStep: 288 });
      return market.balances();
    });
    expect(balances).toEqual([
      [-56, -30.8],
      [-30.8, -30.8],
    ]);
  });

  it('leaves each Wh billed and levied once, whichever earlier steps the files cover', async () => {
    const [FROM, STEPS, ENDS] = [DAY + 8, DAY + 24, [DAY + 12, DAY + 16, DAY + 20, DAY + 24]];
    const flows = fc.array(fc.integer({ min: -2000, max: 2000 }), { minLength: STEPS, maxLength: STEPS });
    const covered = fc.array(fc.boolean(), { minLength: 12, maxLength: 12 });
    const bodies = announcing((step) => ({ importLevyMicroEurPerKwh: step >= FROM ? 100_000 : 0 }));

    await fc.assert(
      fc.property(flows, covered, fc.nat(11), fc.nat(3), (wh, isCovered, start, end) => {
        const isSilent = (step: number) => step >= FROM + start && step < DAY + 20 + end;
        const market = runMarket({
          version: 7,
          tariff,
          members: 1,
          steps: STEPS,
          reported: (step) => net(wh[step]!),
          isSilent,
          bodies,
        });
        const file = exportOf(STEPS, (step) => (isCovered[step - FROM] ? net(wh[step]!) : null));
        const owed = ENDS.map((untilStep, i) => {
          const { members } = market.settle({ 0: file }, { fromStep: ENDS[i - 1] ?? 0, untilStep });
          return Number(owedNanoEur(members[0]!.totals, 'community'));
        });

        const expected = wh.map(
          (flow, step) => flow * (flow < 0 ? 70_000 : step >= FROM ? 350_000 : 250_000),
        );
        expect(total(owed)).toBe(total(expected));
      }),
      { numRuns: 25 },
    );
  });
});

describe('a trade of 2.5 kWh at 0.12, where the published price makes purchases cost -0.07 and feed-in pays 0.08', () => {
  const tariff = { wholesale: { buyFactor: 1 }, networkPerKwh: 0.08, feedInPerKwh: 0.08 };
  const bodies = (step: number) => [
    contract({ step, seller: 0, buyer: 1, energyWh: 2500, price: 120_000, expiryHeight: 1e6 }),
  ];
  const settle = (reported: Plan['reported']) =>
    byCalculation((given) => {
      const market = runMarket({ ...given, tariff, members: 2, steps: 24, reported, bodies });
      market.settle(market.everyExport(reported), { priceOver: pricesOf(() => -150) });
      return market.balances();
    });

  it('earns nothing without energy', () => {
    const [released, latest] = settle(() => net(0));
    expect([total(released!), latest]).toEqual([9, [0, 0]]);
  });

  it('counts as far as it is delivered', () => {
    // In each of 24 steps, 1 kWh is traded and 0.5 kWh fed in.
    expect(settle((_, member) => net(member === 0 ? -1500 : 1000))[1]).toEqual([3.84, -2.88]);
  });
});
