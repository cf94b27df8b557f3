import { expect, it } from 'vitest';
import { owedNanoEur } from '../../../chain/accounting/period.ts';
import { settlePeriod } from '../../../chain/accounting/testing/settle-period.ts';
import { between, createRng } from '../../../platform/util/rng.ts';
import { settleNetted } from './netted.ts';
import { planPeriod } from './prices.ts';

it('equals the settlement of every step by itself, to the nano-euro', async () => {
  const steps = 72;
  const plan = { steps, startMs: Date.UTC(2025, 0, 30), file: { stepMinutes: 60 } };
  const period = await planPeriod({ plan } as never, []);
  const priced = (tariff: object) => period.pricesOf({ tariff, timeZone: 'UTC', currency: 'EUR' });
  const bands = (from: string, until: string) => [{ from, until, buyPerKwh: 0.17 }];
  const shared = { networkPerKwh: 0.033, vatPercent: 19 };
  const common = priced({ buyPerKwh: 0.31, feedInPerKwh: 0.07, bands: bands('22:00', '06:00'), shared });
  const own = priced({ buyPerKwh: 0.27, feedInPerKwh: 0.11, bands: bands('03:00', '13:00') });
  const rng = createRng(1n);
  const members = [common, own, common, own, common].map((supplier) => ({
    supplier,
    netWh: Array.from({ length: steps }, () => between(rng, 0, 5000) - 2000),
  }));
  const expected = settlePeriod(
    common.prices.map((prices, step) => ({
      day: 0,
      tariff: common.terms.tariffAt(step),
      prices,
      readings: members.map(({ netWh, supplier }, member) => ({
        member,
        importWh: Math.max(0, netWh[step]!),
        exportWh: Math.max(0, -netWh[step]!),
        supplierPrices: supplier.prices[step],
      })),
    })),
  );
  expect(settleNetted(steps, common, members).costsNanoEur).toEqual(
    expected.map((totals) => owedNanoEur(totals, 'community')),
  );
});

it('shares nothing where feed-in pays more than a purchase costs', async () => {
  const plan = { steps: 1, startMs: Date.UTC(2025, 0, 30), file: { stepMinutes: 60 } };
  const period = await planPeriod({ plan } as never, []);
  const supplier = {
    ...period.pricesOf({ tariff: { buyPerKwh: 0.3 }, timeZone: 'UTC', currency: 'EUR' }),
    prices: [{ buyMicroEurPerKwh: -500_000, sellMicroEurPerKwh: 80_000 }],
  };
  const members = [-2000, 3000].map((wh) => ({ supplier, netWh: [wh] }));
  expect(settleNetted(1, supplier, members)).toMatchObject({
    costsNanoEur: [-160_000_000n, -1_500_000_000n],
    sharedWh: 0,
  });
});
