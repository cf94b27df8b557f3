import { describe, expect, it } from 'vitest';
import { DEFAULT_SHARING, SEED_POLICY } from '../protocol/presets/seed-policy.ts';
import { owedNanoEur, supplierPartNanoEur } from './period.ts';
import type { PeriodStep } from './period-types.ts';
import { settlePeriod } from './testing/settle-period.ts';

const CENT = 10_000_000n;
const prices = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };
/** Positive flows are imports; null: not a member in this step. */
const stepOf = (flowsWh: (number | null)[], more: Partial<PeriodStep> = {}): PeriodStep => ({
  day: 0,
  tariff: SEED_POLICY.tariff,
  prices,
  readings: flowsWh.flatMap((wh, member) =>
    wh === null ? [] : [{ member, importWh: Math.max(0, wh), exportWh: Math.max(0, -wh) }],
  ),
  ...more,
});

describe('final settlement of a period', () => {
  it('shares by the key and separates the supplier part', () => {
    const [roof, large, small] = settlePeriod([
      stepOf([-2000, 3000, 1000]),
      stepOf([-2000, 1000, null], { day: 1 }),
    ]);
    expect(roof).toMatchObject({ exportWh: 4000, suppliedWh: 3000, suppliedNanoEur: 60n * CENT });
    expect(large).toMatchObject({ steps: 2, receivedWh: 2500, standAloneNanoEur: 120n * CENT });
    expect(large!.days.map(({ receivedWh }) => receivedWh)).toEqual([1500, 1000]);
    expect(small).toMatchObject({ steps: 1, receivedWh: 500 });
    expect([roof, large, small].map((totals) => supplierPartNanoEur(totals!) / CENT)).toEqual([
      -10n,
      45n,
      15n,
    ]);
    expect(owedNanoEur(large!, 'own-suppliers')).toBe(50n * CENT);
    expect(owedNanoEur(large!, 'community')).toBe(95n * CENT);
  });

  it('separates the VAT in supplied energy and in the charges on shared energy', () => {
    const sharing = { ...DEFAULT_SHARING, networkMicroEurPerKwh: 50_000, vatBps: 2000 };
    const bands = [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 240_000 }];
    const tariff = { ...SEED_POLICY.tariff, bands, vatBps: 2500, sharing };

    // 2 kWh are charged 5 cents plus 20%; 1 kWh is bought for 24 cents plus 25%.
    expect(settlePeriod([stepOf([-2000, 3000], { tariff })])[1]).toMatchObject({
      chargesNanoEur: 12n * CENT,
      chargesVatNanoEur: 2n * CENT,
      supplierVatNanoEur: 6n * CENT,
    });
  });

  it("bills the grid operator's allocation and keeps the key's beside it", () => {
    const readings = [
      { member: 0, importWh: 0, exportWh: 2000, allocation: { receivedWh: 0, suppliedWh: 800 } },
      { member: 1, importWh: 1000, exportWh: 0, allocation: { receivedWh: 800, suppliedWh: 0 } },
    ];
    expect(settlePeriod([stepOf([], { readings })])[1]).toMatchObject({
      receivedWh: 800,
      keyReceivedWh: 1000,
      receivedNanoEur: 16n * CENT,
      supplierImportNanoEur: 6n * CENT,
    });
  });

  it('lets a trade change the price of delivered energy, never the allocation', () => {
    const tariff = { ...SEED_POLICY.tariff, sharing: { ...DEFAULT_SHARING, lossProtection: false } };
    const agreements = [
      { seller: 0, buyer: 1, energyWh: 2000, sellerMicroEurPerKwh: 150_000, buyerMicroEurPerKwh: 160_000 },
    ];
    const members = settlePeriod([stepOf([-1000, 2000, 2000], { tariff, agreements })]);
    expect(members.map(({ receivedWh }) => receivedWh)).toEqual([0, 500, 500]);
    // 1 kWh is delivered 5 cents below the pool price; the fee is 1 cent on each of the 2 agreed.
    expect(members.map((totals) => owedNanoEur(totals, 'own-suppliers') / CENT)).toEqual([-15n, 7n, 10n]);
    // The seller buys the missing kWh for 30 cents, and nothing is left for the third member.
    expect(members.map((totals) => owedNanoEur(totals, 'community') / CENT)).toEqual([0n, 32n, 60n]);
  });
});
