import { describe, expect, it } from 'vitest';
import {
  negotiationCost,
  priceOfRegulationNanoEur,
  valueTapping,
  welfareEfficiency,
} from './welfare-kpis.ts';

describe('welfare', () => {
  it('is relative to the optimum', () => {
    expect(welfareEfficiency(74n, 100n)).toBe(0.74);
    expect(welfareEfficiency(-5n, 100n)).toBe(-0.05);
    expect(welfareEfficiency(0n, 0n)).toBeNull();
  });

  it('is lost or won by regulation', () => {
    expect(priceOfRegulationNanoEur({ withoutPolicyNanoEur: 10n, withPolicyNanoEur: 7n })).toBe(3n);
    expect(priceOfRegulationNanoEur({ withoutPolicyNanoEur: 7n, withPolicyNanoEur: 10n })).toBe(-3n);
  });
});

describe('value tapping', () => {
  const tapped = (community: bigint, best: bigint) =>
    valueTapping({ gridOnlyNanoEur: 100n, communityNanoEur: community, optimumNanoEur: best });

  it('is the realised part of the greatest saving', () => {
    expect([tapped(100n, 60n), tapped(70n, 60n), tapped(60n, 60n)]).toEqual([0, 0.75, 1]);
    expect(tapped(110n, 60n)).toBe(-0.25);
  });

  it('is undefined where nothing can be saved', () => {
    expect(tapped(100n, 99n)).toBe(0);
    expect(tapped(100n, 100n)).toBeNull();
    expect(tapped(100n, 101n)).toBeNull();
  });
});

describe('negotiation cost', () => {
  it('is effort per contracted kWh', () => {
    const effort = { messages: 60, bytes: 9_000, rounds: 8, elapsedMs: 4_000 };
    expect(negotiationCost(effort, 2_000n)).toEqual({
      messagesPerKwh: 30,
      bytesPerKwh: 4_500,
      roundsPerKwh: 4,
      secondsPerKwh: 2,
    });
    expect(negotiationCost(effort, 0n)).toBeNull();
  });
});
