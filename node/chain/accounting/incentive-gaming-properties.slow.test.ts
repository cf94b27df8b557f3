/** The joint gain of members 0 and 1 from announced rates, under the chain's settlement function. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { DEFAULT_WEAR_MICRO_EUR_PER_KWH } from '../../home/household/battery.ts';
import { flatTariff } from '../market/sharing/testing/community.ts';
import { createPeriodSettlement, owedNanoEur } from './period.ts';

const PRICES = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };
const FUND = { fundNanoEur: 10n ** 12n, grantNanoEur: 0n, savingsNanoEur: [] };
const rate = (min) => fc.oneof(fc.constant(min), fc.integer({ min, max: 1_000_000 }));
const rates = fc.record({
  importLevyMicroEurPerKwh: rate(0),
  exportLevyMicroEurPerKwh: rate(0),
  sharedRewardMicroEurPerKwh: rate(1),
});
const flow = fc.integer({ min: -3000, max: 3000 });
const cases = fc.record({
  // Alone in the community, the pair keeps all that it shares.
  others: fc.oneof(fc.constant([0, 0]), fc.tuple(flow, flow)),
  both: fc.tuple(rates, rates),
  energyWh: fc.integer({ min: 1000, max: 6000 }),
  charges: fc.integer({ min: 0, max: 150_000 }),
  incentivePercent: fc.integer({ min: 0, max: 100 }),
  bonusBps: fc.integer({ min: 10_000, max: 15_000 }),
  key: fc.integer({ min: 0, max: 2 }),
});

/** Member 0 is the seller in the first step, and member 1 in the second. */
function incomeOfPair(given, { cycles = false, trades = false, ownWh = 0 }) {
  const { others, both, energyWh, charges, incentivePercent, bonusBps, key } = given;
  const tariff = {
    ...flatTariff({ key, sharesBps: [2500, 2500, 2500, 2500], networkMicroEurPerKwh: charges }),
    sharedMicroEurPerKwh: Math.floor((charges * incentivePercent) / 100),
  };
  const settlement = createPeriodSettlement(FUND);
  for (const [seller, announced] of both.entries()) {
    const movedWh = cycles ? energyWh : 0;
    const flowsWh = [...[0, 1].map((member) => ownWh + (member === seller ? -movedWh : movedWh)), ...others];
    const agreement = {
      seller,
      buyer: 1 - seller,
      energyWh,
      sellerMicroEurPerKwh: 200_000,
      buyerMicroEurPerKwh: 200_000,
    };
    const readings = flowsWh.map((wh, member) => ({
      member,
      importWh: Math.max(0, wh),
      exportWh: Math.max(0, -wh),
      bonusBps,
    }));
    settlement.add({
      day: 0,
      tariff,
      prices: PRICES,
      announced,
      guardsRelief: true,
      agreements: trades ? [agreement] : [],
      readings,
    });
  }
  return -owedNanoEur(settlement.of(0), 'community') - owedNanoEur(settlement.of(1), 'community');
}

it('cycling batteries earns less than their wear, with reward, bonuses and incentive together', async () => {
  const property = fc.property(cases, fc.boolean(), (given, trades) => {
    const wearNanoEur = BigInt(2 * given.energyWh * DEFAULT_WEAR_MICRO_EUR_PER_KWH);
    expect(incomeOfPair(given, { cycles: true, trades })).toBeLessThan(wearNanoEur);
  });
  await fc.assert(property, { seed: 7, numRuns: 1000 });
});

it('trading back and forth gains nothing', async () => {
  const property = fc.property(cases, flow, (given, ownWh) => {
    const gain = incomeOfPair(given, { trades: true, ownWh }) - incomeOfPair(given, { ownWh });
    // Each of the four lines may round by 1 Wh.
    expect(gain).toBeLessThanOrEqual(4n * 130_000n);
  });
  await fc.assert(property, { seed: 7, numRuns: 1000 });
});
