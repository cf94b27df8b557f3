import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tariffOfVersion, toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { cutPricesNotice } from '../../../inputs/tariffs/cut-prices.ts';
import { currencyProblemOf, tariffSchema } from '../../../inputs/tariffs/schema.ts';
import { Receipts } from '../../protocol/receipts.ts';
import { deserializeState } from '../../protocol/state-store.ts';
import type { Tariff } from '../../protocol/types.ts';
import { ask, bid, contract, observation, TEST_PARAMS } from '../testing/helpers.ts';
import { type PlannedStep, runSteps } from './testing/community.ts';

const money = (nano: bigint) => Number(nano) / 1e9;
const reports = (step: number, ...eurPerMwh: number[]) =>
  eurPerMwh.map((price, oracle) => observation(step, oracle, Math.round(price * 1000)));
const thrice = (step: number, eurPerMwh: number) => reports(step, eurPerMwh, eurPerMwh, eurPerMwh);

function tariffOf(spec: object, currency = 'EUR', version = 7): Tariff {
  const parsed = tariffSchema.parse(spec);
  expect(currencyProblemOf(parsed, currency)).toBeNull();
  const context = { timeZone: 'UTC', currency, startMs: TEST_PARAMS.calendarStartMs };
  return tariffOfVersion(toChainTariff(parsed, context), version);
}

function run(tariff: Tariff, steps: PlannedStep[], version = 7, member = {}) {
  const params = { stepNominalMs: 6 * 3_600_000, observationMaxAgeSteps: 1 };
  const rich = { connectionW: 20_000, creditLimitNanoEur: 10n ** 18n, ...member };
  return runSteps(steps, { version, params, member: rich, policy: { tariff, objective: 0 } });
}

function purchasePrices(tariff: Tariff, reported: number[][], version = 7): number[] {
  const steps = reported.map((prices, step) => ({ flowsWh: [1000], bodies: reports(step, ...prices) }));
  return run(tariff, steps, version).lines.map(({ sharing }) => sharing!.buyMicroEurPerKwh / 1e6);
}

describe('oracles', () => {
  const spot = (version: number) => tariffOf({ wholesale: {} }, 'EUR', version);

  it.each([
    [7, [-0.02, 0.3, 0.2, 0.2]],
    [6, [-0.02, -0.02, 0.115, 0.115]],
  ])('set the price in pairs that agree within 1 EUR/MWh: version %i', (version, expected) => {
    const reported = [
      [-20, -20, -20],
      [300, 300],
      [201, 200],
      [400, 401.001],
    ];
    expect(purchasePrices(spot(version), reported, version)).toEqual(expected);
  });

  it('are replaced by the previous day for as long as they are missing', () => {
    const day = [10, 20, 30, 40].map((price) => [price, price]);
    const prices = purchasePrices(spot(7), [...day, [], [900], [900, 0], [], [], []]);
    expect(prices.slice(4)).toEqual([0.01, 0.02, 0.03, 0.04, 0.01, 0.02]);
  });
});

describe('currencies', () => {
  const indexed = (currency: string, exchangeRate: number, version = 7) =>
    tariffOf({ wholesale: { exchangeRate } }, currency, version);
  const spikes = [200, 400, 600].map((price) => [price, price, price]);

  it.each([
    ['CZK', 25, [5, 10, 15]],
    ['HUF', 400, [80, 160, 240]],
    ['JPY', 165, [33, 66, 99]],
  ])('follow the wholesale price in %s', (currency, rate, expected) => {
    expect(purchasePrices(indexed(currency, rate), spikes)).toEqual(expected);
  });

  it('report a clamped price', () => {
    const notice = (tariff: Tariff, eurPerMwh: number) =>
      cutPricesNotice({ params: TEST_PARAMS }, [
        { step: 0, tariff, wholesaleMicroEurPerKwh: eurPerMwh * 1000 },
      ]);
    expect(purchasePrices(indexed('CZK', 25, 6), spikes, 6)).toEqual([5, 10, 10]);
    expect(notice(indexed('CZK', 25, 6), 600)).toContain('10.0000 CZK/kWh instead of 15.0000 CZK/kWh');
    expect(notice(indexed('CZK', 25), 600)).toBeNull();
    expect(notice(indexed('HUF', 400), 3000)).toContain('1000.0000 HUF/kWh instead of 1200.0000');
  });

  it('are refused if a price exceeds the limit of the version or the currency', () => {
    expect(() => tariffOf({ buyPerKwh: 36 }, 'HUF', 6)).toThrow(
      'protocol 6 does not support prices above 10',
    );
    expect(currencyProblemOf({ bands: [{ buyPerKwh: 30 }] }, 'EUR')).toEqual({
      path: ['bands', 0, 'buyPerKwh'],
      message: expect.stringContaining('30 cents as 0.30'),
    });
  });

  it('stay inside their types at both price limits, with connections of 1 MW', () => {
    const wholesale = { buyFactor: 2, feedInFactor: 2, exchangeRate: 5000, feedInFeePerKwh: 1000 };
    const tariff = tariffOf({ wholesale, networkPerKwh: 1000, leviesPerKwh: 1000, vatPercent: 100 }, 'HUF');
    const steps = [0, 1, 2, 3].map((step) => ({
      flowsWh: Array.from({ length: 12 }, (_, member) => ((member + step) % 3 === 0 ? -6e6 : 6e6)),
      silent: step === 1 ? [0, 1, 2] : [],
      bodies: [
        ...thrice(step, step % 2 === 0 ? -10_000 : 10_000),
        contract({ step, seller: 0, buyer: 1, energyWh: 1000, price: 1e9 }),
      ],
    }));
    const { state, receipts } = run(tariff, steps, 7, { connectionW: 1_000_000 });
    expect(receipts.trades.some(({ kind }) => kind === 0)).toBe(true);
    expect(deserializeState(state.serialize())!.root()).toEqual(state.root());
    expect(Receipts.deserialize(Receipts.serialize(receipts))).toEqual(receipts);
  });
});

describe('a negative purchase price', () => {
  const FIXED = { wholesale: {}, feedInPerKwh: 0.08, shared: { networkPerKwh: 0.03 } };
  const balancesAt = (tariff: Tariff, flowsWh: number[], version = 7) =>
    run(tariff, [{ flowsWh, bodies: thrice(0, -500) }], version).balances.map(money);

  it('leaves a fixed feed-in price unchanged, and no member worse off than stand-alone', () => {
    expect(balancesAt(tariffOf(FIXED), [-2000])).toEqual([0.16]);
    expect(balancesAt(tariffOf(FIXED), [-2000, 3000])).toEqual([0.16, 1.5]);
    expect(balancesAt(tariffOf(FIXED, 'EUR', 6), [-2000], 6)).toEqual([-1]);
  });

  it('gives a consumer nothing for withholding its reading', () => {
    const balanceOf = (silent: number[]) => {
      const steps = [
        { flowsWh: [-2000, 3000], bodies: thrice(0, -500), silent },
        { flowsWh: [0, 0], bodies: thrice(1, -500) },
      ];
      return money(run(tariffOf(FIXED), steps).balances[1]!);
    };
    expect([balanceOf([]), balanceOf([1])]).toEqual([1.5, 1.5]);
  });

  it('suspends the feed-in price where the tariff says so', () => {
    const tariff = tariffOf({ buyPerKwh: 0.3, feedInPerKwh: 0.08, feedInAtNegativePrices: false });
    const steps = [-0.001, 0].map((price, step) => ({ flowsWh: [-1000], bodies: thrice(step, price) }));
    expect(run(tariff, steps).lines.map(({ sharing }) => sharing!.sellMicroEurPerKwh)).toEqual([0, 80_000]);
  });

  it.each([[[]], [[0]], [[1]]])('makes no round trip profitable, with silent members %j', (silent) => {
    const bodies = [
      ...thrice(0, -500),
      contract({ step: 0, seller: 0, buyer: 1, energyWh: 5000, price: 0 }),
      ask({ step: 0, account: 0, energyWh: 5000, limit: -600_000 }),
      bid({ step: 0, account: 1, energyWh: 5000, limit: 100_000 }),
    ];
    const { balances, state } = run(tariffOf(FIXED), [{ flowsWh: [0, 0], bodies, silent }]);
    expect([...balances, state.reservedNanoEur(0), state.reservedNanoEur(1)]).toEqual([0n, 0n, 0n, 0n]);
  });
});

describe('loss relief', () => {
  const flat = tariffOf({ buyPerKwh: 0.3, feedInPerKwh: 0.1 });

  /** Member 0 sells member 2 1.5 kWh per step and exports `exportWh`. The pool covers the rest in every second step. */
  function overSelling(given: { version: number; price: number; exportWh: number; stagedPrice: number }) {
    const { version, price, exportWh, stagedPrice } = given;
    const staged = contract({ step: 0, seller: 1, buyer: 0, energyWh: 1000, price: stagedPrice });
    const steps = [1, 2, 3, 4].map((step) => ({
      flowsWh: [-exportWh, 0, 1500, step % 2 === 0 ? exportWh - 1500 : 0],
      bodies: [contract({ step, seller: 0, buyer: 2, energyWh: 1500, price })],
    }));
    const { balances } = run(flat, [{ flowsWh: [1000, -1000, 0, 0], bodies: [staged] }, ...steps], version);
    return { pair: money(balances[0]! + balances[1]!), buyer: money(balances[2]!) };
  }

  it.each([
    [6, { pair: 0.15, buyer: -1.65 }],
    [7, { pair: 0, buyer: -1.5 }],
  ])('after a saving was passed to a colluding member: version %i', (version, expected) => {
    expect(overSelling({ version, price: 250_000, exportWh: 0, stagedPrice: 10_000_000 })).toEqual(expected);
  });

  it('gives a pair nothing for any staged price', async () => {
    const sales = fc.record({
      price: fc.constantFrom(150_000, 200_000, 200_001, 290_000),
      exportWh: fc.constantFrom(0, 750, 1400),
      stagedPrice: fc.integer({ min: 200_000, max: 10_000_000 }),
    });
    const gainsNothing = fc.property(sales, (sale) => {
      expect(overSelling({ ...sale, version: 7 })).toEqual(
        overSelling({ ...sale, version: 7, stagedPrice: 200_000 }),
      );
    });
    await fc.assert(gainsNothing, { numRuns: 6, seed: 1 });
  });

  it('still covers a seller that sold at the pool price and failed to deliver', () => {
    const bodies = [contract({ step: 0, seller: 0, buyer: 1, energyWh: 1000, price: 200_000 })];
    expect(run(flat, [{ flowsWh: [0, 1000], bodies }]).balances.map(money)).toEqual([0, -0.3]);
  });
});
