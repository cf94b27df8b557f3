/** The regulator's audit of a settled step: updates counters, factors and suspensions for future steps. */
import { rulesOfStep } from '../protocol/versions.ts';
import { addAction, NO_TRANSACTION } from './actions.ts';
import type { BlockContext } from './context.ts';
import type { AuditedMember, Standing } from './policies/interface.ts';
import { auditStep } from './policies/objectives.ts';

function readStanding(context: BlockContext, member: number): Standing {
  const { p2pSteps, gridSteps, bonusBps, penaltyBps, brokenSteps } = context.ledger.account(member);
  const { suspendedUntilStep } = context.state.member(member);
  return {
    rewardCount: p2pSteps,
    penaltyCount: gridSteps,
    bonusBps,
    penaltyBps,
    brokenSteps,
    suspendedUntilStep,
  };
}

/** Applies the policy in force to a settled step. Returns each member's reasons as a bit set. */
export function audit(
  context: BlockContext,
  settled: { step: number; members: readonly AuditedMember[]; wholesaleMicroEurPerKwh: number },
): Map<number, number> {
  const { state, genesis } = context;
  const { nextToClear } = state.market();
  const step = {
    ...settled,
    nextStepToClear: nextToClear,
    sparesBreaches: rulesOfStep(state, settled.step).sparesBreaches,
    defaultWholesaleMicroEurPerKwh: genesis.params.defaultWholesaleMicroEurPerKwh,
  };
  const decisions = auditStep(state.policy(), step, (member) => readStanding(context, member));

  for (const { member, standing, suspend } of decisions) {
    const { rewardCount, penaltyCount, bonusBps, penaltyBps, brokenSteps, suspendedUntilStep } = standing;
    const p2pSteps = rewardCount;
    const gridSteps = penaltyCount;
    context.ledger.change(member, { p2pSteps, gridSteps, bonusBps, penaltyBps, brokenSteps });
    if (!suspend) continue;

    state.setMember(member, { ...state.member(member), suspendedUntilStep });
    const action = { member, fromStep: nextToClear, untilStep: suspendedUntilStep };
    addAction(context, { kind: 'suspended-by-policy', ...action, transaction: NO_TRANSACTION });
  }

  return new Map(decisions.map(({ member, reasons }) => [member, reasons]));
}
