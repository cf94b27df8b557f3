import { describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../platform/util/time.ts';
import { toChainTariff } from './convert.ts';
import { offChainKeyOf, tariffSchema } from './schema.ts';
import { createSupplierBill, type SupplierTerms, supplierTermsOf } from './supplier.ts';

const termsOf = (tariff: object, start: string, stepNominalMs = HOUR_MS) =>
  supplierTermsOf(
    { tariff, timeZone: 'Europe/Berlin', currency: 'EUR' },
    { params: { calendarStartMs: Date.parse(start), stepNominalMs } },
  );
const WINTER = { buyPerKwh: 0.2, bands: [{ months: 'nov-mar', buyPerKwh: 0.4 }] };

function priceBill(
  terms: SupplierTerms,
  flows: { netWh: ArrayLike<number>; sharedWh?: ArrayLike<number>; wholesale?: ArrayLike<number> },
) {
  const bill = createSupplierBill(terms);
  for (let step = 0; step < flows.netWh.length; step++) {
    bill.add(step, flows.wholesale?.[step] ?? 0, flows.netWh[step]!, flows.sharedWh?.[step]);
  }
  return bill.result();
}

describe("a supplier's bill", () => {
  it('prices what is not shared', () => {
    const terms = termsOf({ buyPerKwh: 0.3, feedInPerKwh: 0.1 }, '2025-06-01T00:00+02:00');
    // 1.5 kWh at 0.30, less 0.6 kWh at 0.10.
    expect(priceBill(terms, { netWh: [2000, -1000], sharedWh: [500, 400] }).totalNanoEur).toBe(390_000_000n);
  });

  it('changes season at local midnight', () => {
    const terms = termsOf(WINTER, '2025-03-31T23:00+02:00');
    expect([0, 1, 0].map((step) => terms.pricesAt(step, 0).buyMicroEurPerKwh)).toEqual([4e5, 2e5, 4e5]);
  });

  it('has a December that ends at local midnight of the next year', () => {
    const terms = termsOf(WINTER, '2025-12-31T22:00+01:00');

    expect(terms.monthAt(1)).toEqual({ month: 12, fromStep: 2 - 31 * 24, untilStep: 2 });
    expect(terms.monthAt(2)).toEqual({ month: 1, fromStep: 2, untilStep: 2 + 31 * 24 });
  });

  it("charges each month's metered peak, with VAT, and part months pro rata", () => {
    const tariff = { buyPerKwh: 0, standingPerMonth: 10, peakPerKwMonth: 5, vatPercent: 20 };
    // March has 743 hours; half of April follows.
    const netWh = new Array(2 * (743 + 360)).fill(100);
    [netWh[9], netWh[10], netWh[1500]] = [2000, -9000, 1000];
    const terms = termsOf(tariff, '2025-03-01T00:00+01:00', HOUR_MS / 2);
    expect(priceBill(terms, { netWh, sharedWh: netWh.map(Math.abs) })).toMatchObject({
      standingNanoEur: 18_000_000_000n,
      peakNanoEur: BigInt(4 * 6 + (2 * 6) / 2) * 1_000_000_000n,
    });
  });
});

describe('seasonal bands', () => {
  const problemOf = (tariff: object) => tariffSchema.safeParse(tariff).error?.issues[0]?.message;

  it('may hide a band in some months, but not in all', () => {
    const [winter, always] = [{ months: 'dec-feb', buyPerKwh: 0.4 }, { buyPerKwh: 0.3 }];
    expect(problemOf({ bands: [winter, always] })).toBeUndefined();
    expect(problemOf({ bands: [always, winter] })).toContain('earlier bands cover all');
    expect(problemOf({ bands: [winter] })).toContain('in mar, no band covers');
    expect(problemOf({ bands: [{ ...winter, months: 'winter' }] })).toContain('expected months');
  });

  it('reach a chain one at a time', () => {
    const priceAt = (start: string) =>
      toChainTariff(WINTER, { timeZone: 'Europe/Berlin', currency: 'EUR', startMs: Date.parse(start) }).bands;
    expect(priceAt('2025-11-01T00:00+01:00')).toMatchObject([{ energyMicroEurPerKwh: 400_000 }]);
    expect(priceAt('2025-10-31T23:00+01:00')).toMatchObject([{ energyMicroEurPerKwh: 200_000 }]);
    expect(offChainKeyOf(WINTER)?.path).toEqual(['bands', 0, 'months']);
  });
});
