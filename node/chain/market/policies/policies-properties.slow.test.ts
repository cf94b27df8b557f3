import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SEED_POLICY } from '../../protocol/presets/seed-policy.ts';
import { BPS_ONE } from '../../protocol/units.ts';
import { INITIAL_STANDING } from '../testing/standing.ts';
import type { AuditedMember, AuditedStep, PolicyDecision, Standing } from './interface.ts';
import { auditStep, OBJECTIVE_RULES } from './objectives.ts';
import { tierFactorBps } from './tiers.ts';

const energy = fc.oneof(fc.nat({ max: 3 }), fc.nat({ max: 5000 }), fc.nat({ max: 3_000_000_000 }));
const audited = fc
  .record({
    metering: fc.constantFrom(
      'exact' as const,
      'exact' as const,
      'substituted' as const,
      'catch-up' as const,
    ),
    importWh: energy,
    exportWh: energy,
    boughtWh: energy,
    soldWh: energy,
    deviationWh: fc.tuple(energy, fc.boolean()).map(([wh, negative]) => (negative ? -wh : wh)),
  })
  .map(({ deviationWh, ...rest }) => ({
    ...rest,
    gridBoughtWh: Math.max(0, -deviationWh),
    gridSoldWh: Math.max(0, deviationWh),
  }));
const count = fc.nat({ max: 12 });
const standing = fc.record<Standing>({
  rewardCount: count,
  penaltyCount: count,
  bonusBps: fc.constant(10_000),
  penaltyBps: fc.constant(10_000),
  brokenSteps: fc.nat({ max: 3 }),
  suspendedUntilStep: fc.nat({ max: 20 }),
});
const tiers = fc.array(
  fc.record({ threshold: fc.nat({ max: 12 }), factorBps: fc.integer({ min: 10_000, max: 65_535 }) }),
  { maxLength: 8 },
);
const scenario = fc
  .record({
    objective: fc.nat({ max: 4 }),
    bonusTiers: tiers,
    penaltyTiers: tiers,
    members: fc.array(fc.record({ energies: audited, before: standing, rank: fc.nat() }), { maxLength: 12 }),
    wholesaleMicroEurPerKwh: fc.integer({ min: -50_000, max: 250_000 }),
  })
  .map(({ objective, bonusTiers, penaltyTiers, members, wholesaleMicroEurPerKwh }) => {
    const step: AuditedStep = {
      step: 7,
      nextStepToClear: 9,
      members: members.map(({ energies }, member): AuditedMember => ({ member, ...energies })),
      wholesaleMicroEurPerKwh,
      defaultWholesaleMicroEurPerKwh: 100_000,
    };
    const order = members.map((_, i) => i).sort((a, b) => members[a]!.rank - members[b]!.rank || a - b);
    return {
      policy: { objective, bonusTiers, penaltyTiers },
      step,
      before: members.map((m) => m.before),
      order,
    };
  });
type Scenario = typeof scenario extends fc.Arbitrary<infer S> ? S : never;

const run = ({ policy, step, before }: Scenario): PolicyDecision[] =>
  auditStep(policy, step, (member) => before[member]!);
const holds = (check: (given: Scenario) => void) => fc.assert(fc.property(scenario, check), { numRuns: 500 });

describe('every objective, any step', () => {
  it('gives the same decisions for reordered or renamed members', async () => {
    await holds((given) => {
      const decisions = run(given);
      const shuffled = { ...given.step, members: given.order.map((i) => given.step.members[i]!) };
      expect(run({ ...given, step: shuffled })).toEqual(given.order.map((i) => decisions[i]));
      const renamed = {
        ...given.step,
        members: given.order.map((i, member) => ({ ...given.step.members[i]!, member })),
      };
      expect(run({ ...given, step: renamed, before: given.order.map((i) => given.before[i]!) })).toEqual(
        given.order.map((i, member) => ({ ...decisions[i]!, member })),
      );
    });
  });

  it('raises each counter by at most one per step, never lowers it, and gives a reason', async () => {
    await holds((given) => {
      for (const { member, standing: after, suspend, reasons } of run(given)) {
        const was = given.before[member]!;
        const rewards = after.rewardCount - was.rewardCount;
        const penalties = after.penaltyCount - was.penaltyCount;
        expect([0, 1]).toContain(rewards);
        expect([0, 1]).toContain(penalties);
        expect(reasons !== 0).toBe(rewards + penalties > 0 || suspend);
        expect(after.suspendedUntilStep).toBe(
          suspend ? Math.max(10, was.suspendedUntilStep) : was.suspendedUntilStep,
        );
      }
    });
  });

  it('takes factors from the tiers of the policy: the highest threshold reached, or 1.00', async () => {
    await holds((given) => {
      const expected = (list: Scenario['policy']['bonusTiers'], value: number) => {
        const reached = list.filter(({ threshold }) => threshold <= value);
        const top = Math.max(...reached.map(({ threshold }) => threshold));
        return reached.find(({ threshold }) => threshold === top)?.factorBps ?? BPS_ONE;
      };
      for (const { standing: after } of run(given)) {
        const isNone = given.policy.objective === 0;
        expect(after.bonusBps).toBe(isNone ? BPS_ONE : expected(given.policy.bonusTiers, after.rewardCount));
        expect(after.penaltyBps).toBe(
          isNone ? BPS_ONE : expected(given.policy.penaltyTiers, after.penaltyCount),
        );
      }
    });
  });

  it('suspends nobody under none and maximise-p2p, and never a member that agreed to nothing', async () => {
    await holds((given) => {
      for (const { member, suspend } of run(given)) {
        const { boughtWh, soldWh } = given.step.members[member]!;
        if (given.policy.objective <= 1 || boughtWh + soldWh === 0) expect(suspend).toBe(false);
      }
    });
  });

  it('maximise-p2p and none count as the regulator of the Prosumers project', async () => {
    await holds((given) => {
      for (const objective of [0, 1]) {
        const policy = { ...SEED_POLICY, ...given.policy, objective };
        for (const { member, standing: after } of run({ ...given, policy })) {
          const { boughtWh, soldWh, gridBoughtWh } = given.step.members[member]!;
          const { rewardCount, penaltyCount } = given.before[member]!;
          const rewards = rewardCount + (boughtWh > 0 || soldWh > 0 ? 1 : 0);
          const penalties = penaltyCount + (gridBoughtWh > 0 ? 1 : 0);
          expect(after).toMatchObject({
            rewardCount: rewards,
            penaltyCount: penalties,
            bonusBps: objective === 0 ? 10_000 : tierFactorBps(policy.bonusTiers, rewards),
            penaltyBps: objective === 0 ? 10_000 : tierFactorBps(policy.penaltyTiers, penalties),
          });
        }
      }
    });
  });

  it('rotates under maximum-chaos: a suspended member trades nothing and can trade in the next step', () => {
    const trade = { metering: 'exact' as const, importWh: 0, exportWh: 0, gridBoughtWh: 0, gridSoldWh: 0 };
    const size = [400, 300, 200, 100];
    const standings = size.map(() => INITIAL_STANDING);
    const suspendedAt: number[][] = [];
    for (let step = 0; step < 6; step++) {
      const members = size.map((wh, member) => {
        const free = standings[member]!.suspendedUntilStep <= step;
        return { member, ...trade, boughtWh: free ? wh : 0, soldWh: 0 };
      });
      const prices = { wholesaleMicroEurPerKwh: 1, defaultWholesaleMicroEurPerKwh: 1 };
      const decisions = OBJECTIVE_RULES[4]!.audit(
        SEED_POLICY,
        { step, nextStepToClear: step + 1, members, ...prices },
        (member) => standings[member]!,
      );
      for (const decision of decisions) standings[decision.member] = decision.standing;
      suspendedAt.push(decisions.filter(({ suspend }) => suspend).map(({ member }) => member));
    }
    expect(suspendedAt).toEqual([[0, 1, 2], [3], [0, 1, 2], [3], [0, 1, 2], [3]]);
  });
});
