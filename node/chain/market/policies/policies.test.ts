import { describe, expect, it } from 'vitest';
import { SEED_POLICY } from '../../protocol/presets/seed-policy.ts';
import { OBJECTIVES } from '../regulator.ts';
import { INITIAL_STANDING } from '../testing/standing.ts';
import { reasonBits, reasonNames } from './decisions.ts';
import { type AuditedMember, type AuditedStep, REASONS, type Standing } from './interface.ts';
import { auditStep } from './objectives.ts';
import { tierFactorBps } from './tiers.ts';

const IDLE = {
  metering: 'exact' as const,
  importWh: 0,
  exportWh: 0,
  boughtWh: 0,
  soldWh: 0,
  gridBoughtWh: 0,
  gridSoldWh: 0,
};
const DEFAULT = 100_000;

/** Member 0 as given, and the rest of the community; prices at the default. */
function audit(
  name: (typeof OBJECTIVES)[number],
  given: Partial<AuditedMember>,
  around: { rest?: Partial<AuditedMember>[]; wholesale?: number; before?: Partial<Standing> } = {},
) {
  const rest = around.rest ?? [];
  const step: AuditedStep = {
    step: 40,
    nextStepToClear: 42,
    members: [given, ...rest].map((energies, member) => ({ ...IDLE, ...energies, member })),
    wholesaleMicroEurPerKwh: around.wholesale ?? DEFAULT,
    defaultWholesaleMicroEurPerKwh: DEFAULT,
  };
  const before = { ...INITIAL_STANDING, ...around.before };
  const decision = auditStep({ ...SEED_POLICY, objective: OBJECTIVES.indexOf(name) }, step, () => before)[0]!;
  return {
    ...decision,
    names: reasonNames(decision.reasons),
    rewarded: decision.standing.rewardCount - before.rewardCount,
    penalised: decision.standing.penaltyCount - before.penaltyCount,
  };
}
const SURPLUS = [{ exportWh: 100_000, gridSoldWh: 100_000 }];
const SHORT = [{ importWh: 100_000, gridBoughtWh: 100_000 }];

describe('the table of objectives', () => {
  it('has exactly the wire-format numbers', () => {
    expect(OBJECTIVES).toEqual([
      'none',
      'maximise-p2p',
      'maximise-renewables',
      'maximise-community-profit',
      'maximum-chaos',
    ]);
    const step = { step: 0, nextStepToClear: 2, members: [] };
    const prices = { wholesaleMicroEurPerKwh: 0, defaultWholesaleMicroEurPerKwh: 0 };
    const run = (objective: number) =>
      auditStep({ ...SEED_POLICY, objective }, { ...step, ...prices }, () => INITIAL_STANDING);
    expect(run(4)).toEqual([]);
    expect(() => run(5)).toThrow('objective 5');
  });

  it('names every reason by one bit', () => {
    for (const [bit, reason] of REASONS.entries()) {
      expect(reasonBits([reason])).toBe(1 << bit);
      expect(reasonNames(1 << bit)).toEqual([reason]);
    }
    expect(REASONS.length).toBeLessThanOrEqual(16);
    expect(reasonNames(reasonBits(['ROUND_TRIP', 'BROKE_AGREEMENT', 'ROUND_TRIP']))).toEqual([
      'ROUND_TRIP',
      'BROKE_AGREEMENT',
    ]);
  });

  it.each([
    [0, 10_000],
    [1, 10_200],
    [4, 10_200],
    [5, 10_500],
    [9, 10_500],
    [10, 11_000],
  ])('bonus at a count of %d: %d', (count, factor) => {
    expect(tierFactorBps(SEED_POLICY.bonusTiers, count)).toBe(factor);
    expect(tierFactorBps([...SEED_POLICY.bonusTiers].reverse(), count)).toBe(factor);
  });
});

describe('maximise-p2p and none', () => {
  it.each([
    [{}, 0, 0],
    [{ boughtWh: 1 }, 1, 0],
    [{ soldWh: 1 }, 1, 0],
    [{ gridBoughtWh: 1 }, 0, 1],
    [{ gridSoldWh: 1 }, 0, 0],
    [{ boughtWh: 1, gridBoughtWh: 1, metering: 'substituted' as const }, 1, 1],
    [{ boughtWh: 1, gridBoughtWh: 1, metering: 'catch-up' as const }, 1, 1],
  ])('%o: %d reward, %d penalty', (given, rewards, penalties) => {
    const before = { rewardCount: 4, penaltyCount: 4 };
    const p2p = audit('maximise-p2p', given, { before });
    expect([p2p.rewarded, p2p.penalised]).toEqual([rewards, penalties]);
    expect(p2p.standing.bonusBps).toBe(rewards ? 10_500 : 10_200);
    expect(p2p.standing.penaltyBps).toBe(penalties ? 10_500 : 10_000);
    const none = audit('none', given, { before });
    expect(none.standing).toEqual({ ...p2p.standing, bonusBps: 10_000, penaltyBps: 10_000 });
  });
});

describe('maximise-renewables', () => {
  const run = (given: Partial<AuditedMember>, rest: Partial<AuditedMember>[]) =>
    audit('maximise-renewables', given, { rest }).names;

  it('rewards net import in a surplus only, from the first Wh', () => {
    const user = { importWh: 11, exportWh: 10, boughtWh: 1 };
    expect(run(user, [{ exportWh: 2 }])).toEqual(['USED_SURPLUS']);
    expect(run(user, [{ exportWh: 1 }])).toEqual([]);
    expect(run({ ...user, importWh: 10 }, SURPLUS)).toEqual([]);
  });

  it('rewards the sale of surplus to a member, where at least nine tenths were delivered', () => {
    const sale = { exportWh: 900, soldWh: 1000, gridBoughtWh: 100 };
    expect(run(sale, SURPLUS)).toContain('SHARED_SURPLUS');
    expect(run({ ...sale, gridBoughtWh: 101 }, SURPLUS)).not.toContain('SHARED_SURPLUS');
    expect(run({ exportWh: 1000, soldWh: 1000, boughtWh: 1000 }, SURPLUS)).toEqual([]);
    expect(run({ exportWh: 1000, soldWh: 1000 }, SHORT)).toEqual(['SUPPLIED_SHORTAGE']);
  });

  it('rewards net export in a shortage only', () => {
    const supplier = { importWh: 10, exportWh: 11, gridSoldWh: 1 };
    expect(run(supplier, [{ importWh: 2 }])).toEqual(['SUPPLIED_SHORTAGE']);
    expect(run(supplier, [{ importWh: 1 }])).toEqual([]);
    expect(run({ ...supplier, exportWh: 10 }, SHORT)).toEqual([]);
    expect(run(supplier, SURPLUS)).toEqual([]);
  });

  it('penalises external purchases above a tenth of the internal ones, in a surplus', () => {
    const buyer = { importWh: 1100, boughtWh: 1000, gridBoughtWh: 100 };
    expect(run(buyer, SURPLUS)).toEqual(['USED_SURPLUS']);
    expect(run({ ...buyer, gridBoughtWh: 101 }, SURPLUS)).toEqual(['USED_SURPLUS', 'IGNORED_SURPLUS']);
    expect(run({ importWh: 1, gridBoughtWh: 1 }, SURPLUS)).toContain('IGNORED_SURPLUS');
  });

  it('penalises buying more than the average member in a shortage, but not the same amount', () => {
    const neighbours = [
      { importWh: 500, gridBoughtWh: 500 },
      { importWh: 300, gridBoughtWh: 300 },
    ];
    expect(run({ importWh: 400, gridBoughtWh: 400 }, neighbours)).toEqual([]);
    expect(run({ importWh: 401, gridBoughtWh: 401 }, neighbours)).toEqual(['BOUGHT_ABOVE_AVERAGE']);
  });

  it('counts no reward on a substituted reading, and nothing on a catch-up reading', () => {
    const user = { importWh: 10, gridBoughtWh: 10 };
    expect(run(user, SURPLUS)).toEqual(['USED_SURPLUS', 'IGNORED_SURPLUS']);
    expect(run({ ...user, metering: 'substituted' }, SURPLUS)).toEqual(['IGNORED_SURPLUS']);
    expect(run({ ...user, metering: 'catch-up' }, SURPLUS)).toEqual([]);
    // Nor do they decide whether the community has a surplus.
    expect(run({ importWh: 1 }, [{ exportWh: 1000, metering: 'catch-up' }])).toEqual([]);
  });
});

describe('maximise-community-profit', () => {
  const run = (given: Partial<AuditedMember>, rest: Partial<AuditedMember>[], wholesale = DEFAULT) =>
    audit('maximise-community-profit', given, { rest, wholesale }).names;

  it('penalises trade with the aggregator against the community, above a tenth of what was agreed', () => {
    const buyer = { importWh: 1100, boughtWh: 1000, gridBoughtWh: 100 };
    expect(run(buyer, SURPLUS)).toEqual(['KEPT_AGREEMENT']);
    expect(run({ ...buyer, gridBoughtWh: 101 }, SURPLUS)).toEqual(['ROUND_TRIP']);
    expect(run({ ...buyer, gridBoughtWh: 101 }, SHORT)).toEqual(['KEPT_AGREEMENT']);
    const seller = { exportWh: 1100, soldWh: 1000, gridSoldWh: 100 };
    expect(run(seller, SHORT)).toEqual(['KEPT_AGREEMENT']);
    expect(run({ ...seller, gridSoldWh: 101 }, SHORT)).toEqual(['ROUND_TRIP']);
    expect(run({ ...seller, gridSoldWh: 101 }, SURPLUS)).toEqual(['KEPT_AGREEMENT']);
    expect(run({ exportWh: 1, gridSoldWh: 1 }, SHORT)).toEqual(['ROUND_TRIP']);
  });

  it('penalises an agreement unfulfilled by more than a tenth, on either side', () => {
    const seller = { exportWh: 900, soldWh: 1000, gridBoughtWh: 100 };
    expect(run(seller, SHORT)).toEqual(['KEPT_AGREEMENT']);
    expect(run({ ...seller, gridBoughtWh: 101 }, SHORT)).toEqual(['BROKE_AGREEMENT']);
    const buyer = { importWh: 900, boughtWh: 1000, gridSoldWh: 100 };
    expect(run(buyer, SURPLUS)).toEqual(['KEPT_AGREEMENT']);
    expect(run({ ...buyer, gridSoldWh: 101 }, SURPLUS)).toEqual(['BROKE_AGREEMENT']);
  });

  it('does not reward circular trade', () => {
    expect(run({ boughtWh: 1000, soldWh: 1000 }, SURPLUS)).toEqual([]);
    expect(run({ boughtWh: 999, soldWh: 1000 }, SURPLUS)).toEqual(['KEPT_AGREEMENT']);
  });

  it('in a shortage above the default price: penalises above-average purchases, rewards supply', () => {
    const neighbours = [
      { importWh: 500, gridBoughtWh: 500 },
      { importWh: 300, gridBoughtWh: 300 },
    ];
    const buyer = { importWh: 401, gridBoughtWh: 401 };
    expect(run(buyer, neighbours, DEFAULT + 1)).toEqual(['BOUGHT_ABOVE_AVERAGE']);
    expect(run(buyer, neighbours, DEFAULT)).toEqual([]);
    expect(run({ importWh: 400, gridBoughtWh: 400 }, neighbours, DEFAULT + 1)).toEqual([]);
    const supplier = { exportWh: 500, soldWh: 500 };
    expect(run(supplier, SHORT, DEFAULT + 1)).toEqual(['KEPT_AGREEMENT', 'SUPPLIED_DEAR_STEP']);
    expect(run(supplier, SHORT, DEFAULT)).toEqual(['KEPT_AGREEMENT']);
    expect(run(supplier, SURPLUS, DEFAULT + 1)).toEqual(['KEPT_AGREEMENT']);
  });

  it('counts no reward on a substituted reading, and nothing on a catch-up reading', () => {
    const kept = { importWh: 1000, boughtWh: 1000 };
    expect(run(kept, SURPLUS)).toEqual(['KEPT_AGREEMENT']);
    expect(run({ ...kept, metering: 'substituted' }, SURPLUS)).toEqual([]);
    const trip = { importWh: 1, gridBoughtWh: 1 };
    expect(run({ ...trip, metering: 'substituted' }, SURPLUS)).toEqual(['ROUND_TRIP']);
    expect(run({ ...trip, metering: 'catch-up' }, SURPLUS)).toEqual([]);
  });
});

describe.each(['maximise-renewables', 'maximise-community-profit'] as const)(
  'suspension under %s',
  (name) => {
    const run = (given: Partial<AuditedMember>, before: Partial<Standing>) =>
      audit(name, given, { rest: SHORT, before });
    const kept = { exportWh: 500, soldWh: 1000, gridBoughtWh: 500 };
    const broken = { ...kept, gridBoughtWh: 501 };

    it('follows the second consecutive agreement broken by more than half', () => {
      expect(run(broken, { brokenSteps: 0 })).toMatchObject({ suspend: false, standing: { brokenSteps: 1 } });
      const second = run(broken, { brokenSteps: 1 });
      expect(second).toMatchObject({ suspend: true, standing: { brokenSteps: 2 } });
      expect(second.names).toContain('BROKE_AGREEMENTS_IN_A_ROW');
      expect(run(kept, { brokenSteps: 1 })).toMatchObject({ suspend: false, standing: { brokenSteps: 0 } });
      expect(run({ importWh: 499, boughtWh: 1000, gridSoldWh: 501 }, { brokenSteps: 1 }).suspend).toBe(true);
      expect(run({ importWh: 500, boughtWh: 1000, gridSoldWh: 500 }, { brokenSteps: 1 }).suspend).toBe(false);
    });

    it('covers the next step that has not cleared, and no other; a longer one stays', () => {
      expect(run(broken, { brokenSteps: 1 }).standing.suspendedUntilStep).toBe(43);
      expect(run(broken, { brokenSteps: 1, suspendedUntilStep: 60 }).standing.suspendedUntilStep).toBe(60);
      expect(run(kept, { brokenSteps: 1, suspendedUntilStep: 42 }).standing.suspendedUntilStep).toBe(42);
    });

    it('neither counts nor resets without an agreement or without an exact reading', () => {
      for (const given of [
        { exportWh: 5, gridSoldWh: 5 },
        { ...broken, metering: 'substituted' as const },
        { ...kept, metering: 'catch-up' as const },
      ]) {
        expect(run(given, { brokenSteps: 1 })).toMatchObject({
          suspend: false,
          standing: { brokenSteps: 1 },
        });
      }
      expect(run(broken, { brokenSteps: 255 }).standing.brokenSteps).toBe(255);
    });
  },
);

describe('maximum-chaos', () => {
  it('rewards purchases from the aggregator in a surplus, and penalises trade between members', () => {
    const buyer = { importWh: 1, gridBoughtWh: 1 };
    expect(audit('maximum-chaos', buyer, { rest: [{ exportWh: 2 }] })).toMatchObject({
      names: ['IGNORED_SURPLUS'],
      rewarded: 1,
    });
    expect(audit('maximum-chaos', buyer, { rest: [{ exportWh: 1 }] }).names).toEqual([]);
    expect(audit('maximum-chaos', { gridSoldWh: 1 }, { rest: SURPLUS }).names).toEqual([]);
    const trader = audit('maximum-chaos', { boughtWh: 1 }, { rest: [{ soldWh: 100 }] });
    expect([trader.rewarded, trader.penalised, trader.suspend]).toEqual([0, 1, false]);
  });

  it("suspends members who traded more than half of the average trader's energy, but not exactly half", () => {
    const rest = [{ soldWh: 100 }, { soldWh: 200 }, {}, {}];
    expect(audit('maximum-chaos', { boughtWh: 61 }, { rest })).toMatchObject({
      suspend: true,
      names: ['TRADED_WITH_MEMBER', 'TRADED_ABOVE_HALF_AVERAGE'],
      standing: { suspendedUntilStep: 43 },
    });
    expect(audit('maximum-chaos', { boughtWh: 60 }, { rest }).suspend).toBe(false);
    expect(audit('maximum-chaos', {}, { rest }).suspend).toBe(false);
  });
});

it('maximise-community-profit penalises a broken agreement from protocol 7, but does not suspend', () => {
  const flows = { importWh: 0, exportWh: 0, boughtWh: 0, soldWh: 1000, gridBoughtWh: 1000, gridSoldWh: 0 };
  const step = {
    step: 40,
    nextStepToClear: 42,
    members: [{ member: 0, metering: 'exact' as const, ...flows }],
    wholesaleMicroEurPerKwh: 0,
    defaultWholesaleMicroEurPerKwh: 0,
  };
  const decisions = [false, true].map(
    (sparesBreaches) =>
      auditStep({ ...SEED_POLICY, objective: 3 }, { ...step, sparesBreaches }, () => ({
        ...INITIAL_STANDING,
        brokenSteps: 1,
      }))[0],
  );
  expect(decisions).toMatchObject([
    { suspend: true, standing: { penaltyCount: 1, brokenSteps: 2 } },
    { suspend: false, standing: { penaltyCount: 1, brokenSteps: 1 } },
  ]);
});
