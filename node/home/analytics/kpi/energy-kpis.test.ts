import { describe, expect, it } from 'vitest';
import { checkCommunitySteps, createExactSum, sumWh } from './community-step.ts';
import {
  conservationErrorWh,
  deviationRate,
  energyTotals,
  localShare,
  ownUseWh,
  p2pShare,
  renewableShare,
  selfConsumption,
  selfSufficiency,
} from './energy-kpis.ts';
import { communityStep } from './testing/steps.ts';

describe('self-consumption of PV', () => {
  // At noon 600 Wh of load meet 1 000 Wh of PV of a neighbour and 300 Wh go into a battery; at night 250 come out.
  const noon = communityStep([
    { member: 0, loadWh: 600 },
    { member: 1, pvWh: 1_000, chargedWh: 300 },
  ]);
  const night = communityStep([
    { member: 0, loadWh: 400 },
    { member: 1, dischargedWh: 250 },
  ]);

  it('counts the community as one building', () => {
    expect(
      ownUseWh([
        communityStep([
          { member: 0, loadWh: 600 },
          { member: 1, pvWh: 1_000 },
        ]),
      ]),
    ).toBe(600n);
    expect(
      ownUseWh([
        communityStep([
          { member: 0, loadWh: 1_000 },
          { member: 1, pvWh: 600 },
        ]),
      ]),
    ).toBe(600n);
  });

  it('credits the battery when its energy is used, minus its losses', () => {
    expect(ownUseWh([noon])).toBe(600n);
    expect(ownUseWh([noon, night])).toBe(850n);
    expect(selfConsumption(energyTotals([noon, night]))).toBe(0.85);
    expect(selfSufficiency(energyTotals([noon, night]))).toBe(0.85);
  });

  it('gives no credit for grid energy that passes through a battery', () => {
    const charging = communityStep([{ member: 0, chargedWh: 500, importWh: 500 }]);
    const using = communityStep([{ member: 0, loadWh: 500, dischargedWh: 500 }]);
    expect(ownUseWh([charging, using])).toBe(0n);
  });

  it('is undefined without PV or load', () => {
    const dark = [communityStep([{ member: 0, loadWh: 5 }])];
    expect(selfConsumption(energyTotals(dark))).toBeNull();
    expect(selfSufficiency(energyTotals(dark))).toBe(0);
    const idle = [communityStep([{ member: 0, pvWh: 5 }])];
    expect(selfConsumption(energyTotals(idle))).toBe(0);
    expect(selfSufficiency(energyTotals(idle))).toBeNull();
    expect(renewableShare(energyTotals(idle))).toBeNull();
    expect(selfConsumption(energyTotals([]))).toBeNull();
  });

  it('adds the renewable share of the grid', () => {
    const steps = [communityStep([{ member: 0, loadWh: 1_000, pvWh: 250 }])];
    expect(renewableShare(energyTotals(steps))).toBe(0.25);
    expect(renewableShare(energyTotals(steps), 4_000)).toBeCloseTo(0.25 + 0.75 * 0.4, 12);
    expect(renewableShare(energyTotals(steps), 10_000)).toBe(1);
  });
});

describe('shares of purchased energy', () => {
  it('counts every trade once: the day of the Prosumers project has 8.0 % P2P, not 15 %', () => {
    const steps = [
      communityStep([
        { member: 0, soldContractWh: 91_960, soldGridWh: 180_600 },
        { member: 1, boughtContractWh: 91_960, boughtGridWh: 1_060_600 },
      ]),
    ];
    expect(p2pShare(energyTotals(steps))).toBeCloseTo(0.0798, 4);
    expect(localShare(energyTotals(steps))).toBe(p2pShare(energyTotals(steps)));
  });

  it('distinguishes contracts from auction trades', () => {
    const steps = [
      communityStep([{ member: 0, boughtContractWh: 10, boughtAuctionWh: 30, boughtGridWh: 60 }]),
    ];
    expect(p2pShare(energyTotals(steps))).toBe(0.1);
    expect(localShare(energyTotals(steps))).toBe(0.4);
  });

  it('is undefined where nothing was bought', () => {
    const steps = [communityStep([{ member: 0, soldGridWh: 5 }])];
    expect(p2pShare(energyTotals(steps))).toBeNull();
    expect(localShare(energyTotals(steps))).toBeNull();
  });
});

describe('deviation rate', () => {
  it('relates deviations of both signs to net contracted positions', () => {
    const steps = [
      communityStep([
        { member: 0, soldContractWh: 60, soldAuctionWh: 40, deviationWh: -15 },
        { member: 1, boughtContractWh: 60, boughtAuctionWh: 40, deviationWh: 5 },
      ]),
    ];
    expect(deviationRate(energyTotals(steps))).toBe(0.1);
  });

  it('is undefined without contracts', () => {
    expect(deviationRate(energyTotals([communityStep([{ member: 0, deviationWh: -15 }])]))).toBeNull();
  });
});

describe('conservation', () => {
  it('finds every Wh that was bought and not sold, in each tier and step', () => {
    const sound = communityStep([
      { member: 0, soldContractWh: 7 },
      { member: 1, boughtContractWh: 7 },
    ]);
    expect(conservationErrorWh([sound])).toBe(0n);
    const over = communityStep([
      { member: 0, soldContractWh: 7 },
      { member: 1, boughtContractWh: 8 },
    ]);
    const under = communityStep([
      { member: 0, soldContractWh: 8 },
      { member: 1, boughtContractWh: 7 },
    ]);
    expect(conservationErrorWh([over, under])).toBe(2n);
    const wrongTier = communityStep([
      { member: 0, soldAuctionWh: 7 },
      { member: 1, boughtContractWh: 7 },
    ]);
    expect(conservationErrorWh([wrongTier])).toBe(14n);
  });
});

describe('sums', () => {
  it('stay exact beyond 2^53', () => {
    const sum = createExactSum();
    for (const value of [Number.MAX_SAFE_INTEGER, 2, Number.MAX_SAFE_INTEGER, -1, 1]) sum.add(value);
    expect(sum.total()).toBe(2n * BigInt(Number.MAX_SAFE_INTEGER) + 2n);
    const products = createExactSum();
    products.addProduct(94_906_267, 94_906_267);
    products.addProduct(3, -5);
    expect(products.total()).toBe(94_906_267n ** 2n - 15n);
    const large = communityStep([
      { member: 0, loadWh: Number.MAX_SAFE_INTEGER },
      { member: 1, loadWh: 2 },
    ]);
    expect(sumWh([large], (line) => line.loadWh)).toBe(BigInt(Number.MAX_SAFE_INTEGER) + 2n);
  });
});

describe('step validation', () => {
  const accepts = (field: string, value: unknown) =>
    checkCommunitySteps([communityStep([{ member: 3, [field]: value }])]);

  it('accepts non-negative integer energies and signed deviations', () => {
    expect(() => accepts('loadWh', 0)).not.toThrow();
    expect(() => accepts('loadWh', Number.MAX_SAFE_INTEGER)).not.toThrow();
    expect(() => accepts('deviationWh', -4)).not.toThrow();
  });

  it('names the step, member and field of an invalid value', () => {
    for (const [field, value] of [
      ['loadWh', -1],
      ['soldGridWh', 0.5],
      ['importWh', Number.NaN],
      ['deviationWh', 1.5],
    ] as const) {
      expect(() => accepts(field, value)).toThrow(
        expect.objectContaining({ code: 'KPI_INPUT_INVALID', details: { step: 0, member: 3, field } }),
      );
    }
    expect(() => checkCommunitySteps([communityStep([], { gridBuyMicroEurPerKwh: 0.1 })])).toThrow(
      /grid price/,
    );
    expect(() => checkCommunitySteps([communityStep([{ member: 1 }, { member: 1 }])])).toThrow(
      /duplicate member/,
    );
  });
});
