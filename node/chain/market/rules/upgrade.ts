/** The regulator's upgrade transaction, and which transactions a version admits. */

import { NOBODY } from '../../protocol/accounts.ts';
import type { ActionKind } from '../../protocol/action-kinds.ts';
import { bodyRoot, kindOf, payloadOf } from '../../protocol/codec.ts';
import { KINDS } from '../../protocol/kinds.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import type { TransactionBody, TransactionKind, Upgrade } from '../../protocol/types.ts';
import { BASE_VERSION, rulesOfState, rulesOfStep, stateVersion } from '../../protocol/versions.ts';
import { addAction } from '../actions.ts';
import type { BlockContext } from '../context.ts';
import { activationMs, upgradeState } from '../upgrade.ts';
import { type Violation, violation } from '../violation.ts';
import { openSteps } from '../windows.ts';
import { decreeRule } from './decree.ts';
import type { Rule } from './shared.ts';

const UNSUPPORTED_REASONS: Partial<Record<TransactionKind, string>> = {
  upgrade: 'is upgraded by a signed upgrade file',
  authority: 'has fixed miners, oracles and regulators',
  announce: 'has no announced incentives; upgrade the chain to protocol 7',
};

/** Rejects transactions that peers on the state's version cannot decode, so that these are never relayed. */
export function checkTransactionVersion(state: StateStore, body: TransactionBody): Violation | null {
  const kind = kindOf(body);
  const { needs } = KINDS[kind];
  if (needs !== null && !rulesOfState(state)[needs]) {
    return violation(
      'TX_VERSION',
      `protocol ${stateVersion(state)} ${UNSUPPORTED_REASONS[kind] ?? `has no ${kind} transaction`}`,
    );
  }

  if (kind !== 'policy') return null;
  const { policy, fromStep } = payloadOf(body, 'policy');

  if (policy.tariff.local?.pricing !== undefined && !rulesOfStep(state, fromStep).hasPricingTerms) {
    return violation('TX_VERSION', `the protocol version of step ${fromStep} has no pricing terms`);
  }
  return policy.tariff.sharing === undefined || rulesOfStep(state, fromStep).hasExtensions
    ? null
    : violation('TX_VERSION', `the protocol version of step ${fromStep} has no sharing terms`);
}

/** A rule for a kind that earlier versions refuse. */
export function versioned(rule: Rule): Rule {
  return {
    ...rule,
    check: (context, body) => checkTransactionVersion(context.state, body) ?? rule.check(context, body),
  };
}

/** The time-independent checks of an upgrade file, excluding signatures. */
export function checkUpgradeFileBody(body: TransactionBody): Violation | null {
  if (kindOf(body) !== 'upgrade') return violation('UPGRADE_FILE', 'the transaction is not an upgrade');

  const { version, fromStep } = payloadOf(body, 'upgrade');
  if (body.step !== fromStep || body.account !== 0 || body.sequence !== 0) {
    return violation('UPGRADE_FILE', `expected step ${fromStep}, account 0 and sequence 0`);
  }

  return version === BASE_VERSION + 1
    ? null
    : violation('UPGRADE_VERSION', `an upgrade file activates version ${BASE_VERSION + 1}, not ${version}`);
}

function recordUpgrade(
  context: BlockContext,
  kind: ActionKind,
  body: TransactionBody,
  upgrade: Upgrade,
): void {
  const { fromStep, version } = upgrade;
  addAction(context, { kind, member: NOBODY, fromStep, untilStep: version, transaction: bodyRoot(body) });
}

const firstUnopenedStep = ({ genesis, clockMs }: BlockContext): number => openSteps(genesis, clockMs).end;

/** The activating block carries the signed file, so other nodes can validate the chain without their own copy. */
const activateFromFile: Rule = {
  check(context, body) {
    const dueMs = activationMs(context.genesis, payloadOf(body, 'upgrade'));
    if (context.clockMs >= dueMs) return checkUpgradeFileBody(body);

    return violation(
      'TX_WINDOW_CLOSED',
      `the upgrade is due at ${dueMs}, the market clock is ${context.clockMs}`,
    );
  },
  apply(context, body) {
    const { version, fromStep } = payloadOf(body, 'upgrade');

    // Steps that are already open keep their rules.
    const upgrade = { version, fromStep: Math.max(fromStep, firstUnopenedStep(context)) };
    upgradeState(context.state, upgrade);
    recordUpgrade(context, 'upgrade-in-force', body, upgrade);
  },
};

/** Schedules the next version, replacing a pending upgrade; naming the current version cancels it. */
const scheduleUpgrade: Rule = decreeRule({
  check(context, body) {
    const { version, fromStep } = payloadOf(body, 'upgrade');
    const current = stateVersion(context.state);

    if (version === current && fromStep === 0 && context.state.schedule().pending.length > 0) return null;
    if (version !== current + 1) {
      return violation('UPGRADE_VERSION', `version ${version}, the next is ${current + 1}`);
    }

    const earliest = firstUnopenedStep(context) + 1 + context.genesis.params.timeLockSteps;
    return fromStep < earliest
      ? violation('UPGRADE_TIME_LOCK', `from step ${fromStep}, step ${earliest} is the earliest`)
      : null;
  },
  apply(context, body) {
    const { state } = context;
    const upgrade = payloadOf(body, 'upgrade');

    state.setSchedule({
      ...state.schedule(),
      pending: upgrade.version === stateVersion(state) ? [] : [upgrade],
    });
    recordUpgrade(context, 'upgrade', body, upgrade);
  },
});

const selectRule = ({ state }: BlockContext): Rule =>
  rulesOfState(state).schedulesUpgrades ? scheduleUpgrade : activateFromFile;

export const upgradeRule: Rule = {
  check: (context, body) => selectRule(context).check(context, body),
  apply: (context, body) => selectRule(context).apply(context, body),
};
