/** Pending changes in the reference model. */
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import type { PendingChange } from '../../../chain/protocol/state.ts';
import type { Policy } from '../../../chain/protocol/types.ts';
import { CHANGE, STATUS } from './codes.ts';
import { type Progress, type ReferenceState, versionOfStep, withAction, withMember } from './state.ts';

function applyChange(progress: Progress, change: PendingChange): Progress {
  const { member, fromStep, transaction } = change;
  const byKind = [
    ['expelled', { status: STATUS.expelled }],
    ['key-rotated', { key: change.key }],
    ['expelled', { status: STATUS.expelled }],
    ['left', { status: STATUS.left }],
    ['meter-key-rotated', { meterKey: change.key }],
  ] as const;
  const [name, fields] = byKind[change.kind]!;

  const changed = withMember(progress.state, member, fields);
  const action = { member, fromStep, untilStep: 0, transaction };
  return withAction({ ...progress, state: changed }, name, action);
}

/** A change of objective resets the counters. */
function withFreshCounts(state: ReferenceState, policy: Policy): ReferenceState {
  if (state.policy.objective === policy.objective) return state;
  const nothing = { p2pSteps: 0, gridSteps: 0, bonusBps: 10_000n, penaltyBps: 10_000n, brokenSteps: 0 };
  return { ...state, accounts: state.accounts.map((account) => ({ ...account, ...nothing })) };
}

/** Applies the changes due at a step's clearing: policies first, then expulsions and keys. */
export function applyPending(begun: Progress, step: number): Progress {
  const { pendingPolicies, pendingChanges } = begun.state;
  const isDue = ({ fromStep }: { fromStep: number }) => fromStep <= step;

  let progress = begun;
  for (const [i, { policy, fromStep }] of pendingPolicies.entries()) {
    const isSuperseded = pendingPolicies.slice(i + 1).some((later) => later.fromStep === fromStep);
    if (fromStep > step || (isSuperseded && versionOfStep(begun.state, fromStep) >= 7)) continue;
    const action = { member: NOBODY, fromStep, untilStep: 0 };
    const state = { ...withFreshCounts(progress.state, policy), policy };
    progress = withAction({ ...progress, state }, 'policy-in-force', action);
  }

  for (const change of pendingChanges.filter(isDue)) progress = applyChange(progress, change);

  return {
    ...progress,
    state: {
      ...progress.state,
      pendingPolicies: pendingPolicies.filter((entry) => !isDue(entry)),
      pendingChanges: pendingChanges.filter(
        (entry) =>
          !isDue(entry) &&
          (entry.kind !== CHANGE.departure || progress.state.members[entry.member]!.status === STATUS.active),
      ),
    },
  };
}
