import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import { communityStepFromOutcome } from '../kpi/to-community-step.ts';
import type { BaselineMember, BaselineStep } from './baseline.ts';
import { tradeFeeMicroEurPerKwh, tradersOf } from './baseline.ts';
import { BASELINES } from './baselines.ts';
import { gridOnly } from './grid-only.ts';
import { plainStep } from './testing/markets.ts';
import { welfareNanoEur } from './welfare.ts';

describe('grid only', () => {
  it('buys and sells at the grid prices', () => {
    expect(gridOnly(plainStep([20, 0, -10]), createRng(0n))).toEqual({
      members: [
        { member: 0, boughtLocalWh: 0, soldLocalWh: 0, boughtGridWh: 20, soldGridWh: 0, costNanoEur: 6_000n },
        { member: 1, boughtLocalWh: 0, soldLocalWh: 0, boughtGridWh: 0, soldGridWh: 0, costNanoEur: 0n },
        {
          member: 2,
          boughtLocalWh: 0,
          soldLocalWh: 0,
          boughtGridWh: 0,
          soldGridWh: 10,
          costNanoEur: -1_000n,
        },
      ],
      trades: [],
      gridNanoEur: 5_000n,
      networkFeesNanoEur: 0n,
      communityNanoEur: 0n,
    });
  });
});

describe('the input of a baseline', () => {
  const withMember = (fields: Partial<BaselineMember>) =>
    plainStep([], { members: [{ member: 0, netWh: 1, zone: 0, ...fields }] });

  it('is accepted up to its bounds', () => {
    for (const step of [
      withMember({ netWh: 2 ** 32 - 1 }),
      withMember({ netWh: 1 - 2 ** 32 }),
      withMember({ valueMicroEurPerKwh: 2 ** 31 - 1 }),
      withMember({ valueMicroEurPerKwh: -(2 ** 31) }),
      plainStep([1], { gridBuyMicroEurPerKwh: 100 }),
      plainStep([1], { tariff: { feeMicroEurPerKwh: [2 ** 31 - 1] } }),
      plainStep([1], { tariff: { feeMicroEurPerKwh: new Array(256).fill(0) } }),
    ]) {
      expect(() => tradersOf(step)).not.toThrow();
    }
  });

  it('is refused beyond them by every baseline', () => {
    const wrong: BaselineStep[] = [
      withMember({ netWh: 2 ** 32 }),
      withMember({ netWh: -(2 ** 32) }),
      withMember({ netWh: 0.5 }),
      withMember({ zone: 1 }),
      withMember({ zone: -1 }),
      withMember({ valueMicroEurPerKwh: 2 ** 31 }),
      plainStep([1], { gridBuyMicroEurPerKwh: 99 }),
      plainStep([1], { gridSellMicroEurPerKwh: 0.5 }),
      plainStep([1], { tariff: { feeMicroEurPerKwh: [2 ** 31] } }),
      plainStep([1], { tariff: { feeMicroEurPerKwh: [-1] } }),
      plainStep([1], { tariff: { feeMicroEurPerKwh: new Array(257).fill(0) } }),
      plainStep([], { members: [1, 2].map((netWh) => ({ member: 4, netWh, zone: 0 })) }),
    ];
    for (const [name, baseline] of Object.entries(BASELINES)) {
      for (const [i, step] of wrong.entries()) {
        expect(() => baseline(step, createRng(0n)), `${name}, case ${i}`).toThrow(
          expect.objectContaining({ code: 'BASELINE_INPUT_INVALID' }),
        );
      }
    }
  });

  it('defaults values to the grid prices', () => {
    const { buyers, sellers } = tradersOf(plainStep([7, 0, -5]));
    expect(buyers).toEqual([{ row: 0, zone: 0, energyWh: 7, limitMicroEurPerKwh: 300 }]);
    expect(sellers).toEqual([{ row: 2, zone: 0, energyWh: 5, limitMicroEurPerKwh: 100 }]);
  });
});

describe('welfare', () => {
  const step = plainStep([], {
    members: [
      { member: 8, netWh: 10, zone: 0, valueMicroEurPerKwh: 250 },
      { member: 3, netWh: -10, zone: 1 },
      { member: 4, netWh: -10, zone: 0, valueMicroEurPerKwh: 260 },
    ],
    tariff: { feeMicroEurPerKwh: [20, 15] },
  });

  it('is value minus cost minus both legs', () => {
    expect(welfareNanoEur(step, [{ seller: 3, buyer: 8, energyWh: 6 }])).toBe(6n * (250n - 100n - 35n));
  });

  it('is negative where a trade destroys value, and free of fees inside a zone', () => {
    expect(welfareNanoEur(step, [{ seller: 4, buyer: 8, energyWh: 6 }])).toBe(-60n);
    expect(welfareNanoEur(step, [])).toBe(0n);
    expect(tradeFeeMicroEurPerKwh(step.tariff, 1, 1)).toBe(0);
    expect(tradeFeeMicroEurPerKwh(step.tariff, 1, 0)).toBe(35);
  });
});

describe('an outcome as a KPI step', () => {
  it('refuses flows that do not add up to the net position', () => {
    const step = plainStep([20]);
    const outcome = gridOnly(step, createRng(0n));
    const build = (loadWh: number) =>
      communityStepFromOutcome(step, outcome, {
        step: 0,
        flows: [{ loadWh, pvWh: 4, chargedWh: 2, dischargedWh: 3 }],
        tier: 'auction',
      });
    expect(build(25).members[0]).toMatchObject({ importWh: 20, exportWh: 0, boughtGridWh: 20 });
    expect(() => build(26)).toThrow();
  });
});
