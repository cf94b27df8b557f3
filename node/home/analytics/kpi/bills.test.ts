import { describe, expect, it } from 'vitest';
import {
  communityCostNanoEur,
  memberBills,
  participationWillingness,
  savingsQuantileNanoEur,
} from './bills.ts';
import { communityStep } from './testing/steps.ts';

const bill = (savings: number) => ({
  member: 0,
  costNanoEur: BigInt(100 - savings),
  gridOnlyNanoEur: 100n,
  standAloneNanoEur: 100n,
  withoutBatteryNanoEur: 100n,
  savingsNanoEur: BigInt(savings),
});

describe('bills', () => {
  it('compare with the grid step by step, at the tariff of the step', () => {
    const steps = [
      communityStep([
        { member: 7, loadWh: 1_000, importWh: 1_000, costNanoEur: 250_000_000n },
        { member: 2 },
      ]),
      communityStep([{ member: 7, pvWh: 500, chargedWh: 100, exportWh: 400, costNanoEur: -60_000_000n }], {
        gridSellMicroEurPerKwh: -20_000,
      }),
    ];
    expect(memberBills(steps)).toEqual([
      {
        member: 2,
        costNanoEur: 0n,
        gridOnlyNanoEur: 0n,
        standAloneNanoEur: 0n,
        uncontrolledNanoEur: 0n,
        incentiveNanoEur: 0n,
        withoutBatteryNanoEur: 0n,
        savingsNanoEur: 0n,
      },
      {
        member: 7,
        costNanoEur: 190_000_000n,
        gridOnlyNanoEur: 308_000_000n,
        standAloneNanoEur: 308_000_000n,
        uncontrolledNanoEur: 308_000_000n,
        incentiveNanoEur: 0n,
        withoutBatteryNanoEur: 310_000_000n,
        savingsNanoEur: 118_000_000n,
      },
    ]);
  });

  it('net import against export within a step, not between steps', () => {
    const both = communityStep([{ member: 0, importWh: 10, exportWh: 4 }]);
    expect(memberBills([both])[0]!.gridOnlyNanoEur).toBe(1_800_000n);
    const apart = [communityStep([{ member: 0, importWh: 10 }]), communityStep([{ member: 0, exportWh: 4 }])];
    expect(memberBills(apart)[0]!.gridOnlyNanoEur).toBe(2_600_000n);
  });

  it('stay exact where a product leaves the safe integers', () => {
    const step = communityStep([{ member: 0, importWh: 4_294_967_295 }], {
      gridBuyMicroEurPerKwh: 2_147_483_647,
    });
    expect(memberBills([step, step])[0]!.gridOnlyNanoEur).toBe(2n * 4_294_967_295n * 2_147_483_647n);
  });

  it('attribute the fund to the community', () => {
    const step = communityStep(
      [
        { member: 0, costNanoEur: 90n },
        { member: 1, costNanoEur: -20n },
      ],
      {
        fundDeltaNanoEur: 15n,
      },
    );
    expect(communityCostNanoEur([step, step])).toBe(110n);
  });
});

describe('participation willingness', () => {
  it('holds up to equality and fails 1 nanoEUR above', () => {
    expect(participationWillingness([bill(0), bill(1)])).toBe(1);
    expect(participationWillingness([bill(0), bill(-1)])).toBe(0.5);
    expect(participationWillingness([])).toBeNull();
  });
});

describe('quantiles of savings', () => {
  const bills = [30, -10, 20, 0, 10].map(bill);

  it('are actual savings of members', () => {
    const at = (shareBps: number) => savingsQuantileNanoEur(bills, shareBps);
    expect([0, 2_000, 2_001, 5_000, 6_000, 6_001, 10_000].map(at)).toEqual([
      -10n,
      -10n,
      0n,
      10n,
      10n,
      20n,
      30n,
    ]);
  });

  it('are undefined without members and outside 0..1', () => {
    expect(savingsQuantileNanoEur([], 5_000)).toBeNull();
    expect(() => savingsQuantileNanoEur(bills, 10_001)).toThrow();
    expect(() => savingsQuantileNanoEur(bills, -1)).toThrow();
  });
});
