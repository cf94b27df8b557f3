import { describe, expect, it } from 'vitest';
import { KPI_KEYS, kpisOf } from './kpi-table.ts';
import { communityStep } from './testing/steps.ts';

/** A sells 400 Wh to B by contract at 200 000 microEUR/kWh, B buys 600 Wh from the grid. */
const noon = communityStep(
  [
    {
      member: 0,
      loadWh: 100,
      pvWh: 500,
      exportWh: 400,
      soldContractWh: 400,
      costNanoEur: -80_000_000n,
    },
    {
      member: 1,
      loadWh: 1_000,
      importWh: 1_000,
      boughtContractWh: 400,
      boughtGridWh: 600,
      costNanoEur: 270_000_000n,
    },
  ],
  { fundDeltaNanoEur: 5_000_000n, networkFeesNanoEur: 5_000_000n },
);

describe('the table of KPIs', () => {
  it('matches a step computed by hand', () => {
    expect(
      kpisOf([noon], {
        welfare: { welfareNanoEur: 75_000_000n, optimumNanoEur: 80_000_000n },
        optimumCostNanoEur: 180_000_000n,
        regulation: { withoutPolicyNanoEur: 80_000_000n, withPolicyNanoEur: 75_000_000n },
        negotiation: { messages: 4, bytes: 800, rounds: 2, elapsedMs: 1_000 },
        bonuses: { paidNanoEur: 9n, promisedNanoEur: 10n },
        manipulation: [{ honestNanoEur: 100n, bestNanoEur: 102n }],
        priceForecasts: [
          {
            realisedMicroEurPerKwh: 120_000,
            forecastMicroEurPerKwh: 117_000,
            naiveMicroEurPerKwh: 126_000,
            quantiles: [{ level: 0.5, priceMicroEurPerKwh: 117_000 }],
          },
        ],
        audit: { planted: 8, detected: 8, proofBytes: 1449, checkMs: 3 },
        storedWh: 250,
      }),
    ).toEqual({
      steps: 1,
      members: 2,
      standAloneCostNanoEur: 1000n * 300_000n - 400n * 100_000n,
      membersSavingsNanoEur: 30_000_000n + 40_000_000n,
      membersWorseOff: 0,
      standAloneStoredWh: null,
      sharedWh: 400n,
      sharedAgreedWh: 400n,
      soldAheadExportedWh: 400n,
      nettedWh: 0n,
      resoldWh: 0n,
      tradingSteps: 1,
      ownDevicesGainNanoEur: null,
      schemeIncentiveNanoEur: 0n,
      loadWh: 1_100n,
      pvWh: 500n,
      importWh: 1_000n,
      exportWh: 400n,
      ownUseWh: 500n,
      dischargedWh: 0n,
      boughtContractWh: 400n,
      boughtAuctionWh: 0n,
      boughtGridWh: 600n,
      soldGridWh: 0n,
      conservationErrorWh: 0n,
      selfConsumptionShare: 1,
      selfSufficiencyShare: 5 / 11,
      renewableShare: 5 / 11,
      p2pShare: 0.4,
      localShare: 0.4,
      deviationRatio: 0,
      peakWh: 600n,
      peakReductionShare: 0,
      peakToAverageRatio: 1,
      powerFlatnessRatio: null,
      membersCostNanoEur: 190_000_000n,
      communityCostNanoEur: 185_000_000n,
      gridOnlyCostNanoEur: 260_000_000n,
      withoutBatteryCostNanoEur: 260_000_000n,
      storedWh: 250n,
      storedValueNanoEur: 25_000_000n,
      communitySavingsNanoEur: 75_000_000n,
      networkFeesNanoEur: 5_000_000n,
      fundInNanoEur: 5_000_000n,
      fundOutNanoEur: 0n,
      participationShare: 1,
      savingsEqualityShare: 1 - 1 / 14,
      savingsJainShare: 70 ** 2 / (2 * (40 ** 2 + 30 ** 2)),
      purchasePriceQoeShare: 1,
      salePriceQoeShare: 1,
      purchasePriceMinMaxRatio: 1,
      salePriceMinMaxRatio: 1,
      leastSavingNanoEur: 30_000_000n,
      savingP05NanoEur: 30_000_000n,
      savingP25NanoEur: 30_000_000n,
      savingP50NanoEur: 30_000_000n,
      savingP75NanoEur: 40_000_000n,
      savingP95NanoEur: 40_000_000n,
      greatestSavingNanoEur: 40_000_000n,
      welfareEfficiencyShare: 0.9375,
      valueTappingShare: 0.9375,
      priceOfRegulationNanoEur: 5_000_000n,
      negotiationMessagesPerKwh: 10,
      negotiationBytesPerKwh: 2_000,
      negotiationRoundsPerKwh: 5,
      negotiationSecondsPerKwh: 2.5,
      bonusCoverageShare: 0.9,
      manipulationGainRatio: 0.02,
      priceMaeMicroEurPerKwh: 3000,
      priceRmseMicroEurPerKwh: 3000,
      priceRmaeRatio: 0.5,
      pricePinballMicroEurPerKwh: 1500,
      tamperDetectionShare: 1,
      proofBytes: 1449,
      proofCheckMs: 3,
    });
  });

  it('has every key in one order, also for no steps at all', () => {
    const empty = kpisOf([]);
    expect(Object.keys(empty)).toEqual(KPI_KEYS);
    expect(Object.keys(kpisOf([noon]))).toEqual(KPI_KEYS);
    const numbers = KPI_KEYS.filter((key) => empty[key] !== null).filter((key) => Number(empty[key]) !== 0);
    expect(numbers).toEqual([]);
    expect(empty.purchasePriceQoeShare).toBeNull();
    expect(empty.p2pShare).toBeNull();
  });

  it("separates the fund's income from its payouts", () => {
    const steps = [5n, -3n, 2n].map((fundDeltaNanoEur, step) =>
      communityStep([], { step, fundDeltaNanoEur }),
    );
    expect(kpisOf(steps)).toMatchObject({ fundInNanoEur: 7n, fundOutNanoEur: 3n, communityCostNanoEur: -4n });
  });

  it('measures peaks against a given series', () => {
    expect(kpisOf([noon], { exchangeWh: [1_200] }).peakReductionShare).toBe(0.5);
  });

  it('refuses invalid steps', () => {
    expect(() => kpisOf([communityStep([{ member: 0, loadWh: -1 }])])).toThrow(
      expect.objectContaining({ code: 'KPI_INPUT_INVALID' }),
    );
  });
});
