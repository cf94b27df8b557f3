/** Decrees, appeals and evidence in the reference model. */
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import type { PendingChange } from '../../../chain/protocol/state.ts';
import { type Policy, type SharingTerms, TransactionBody } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { CHANGE, STATUS } from './codes.ts';
import { waitingOf } from './joining-rules.ts';
import { isAcceptable } from './keys.ts';
import { areLocalTermsInRange, priceLimitOf } from './local-terms.ts';
import { grossPrice } from './prices.ts';
import { type Progress, type ReferenceState, versionOfStep, withAction, withMember } from './state.ts';
import { type Check, decreeTiming, orderTiming } from './timing.ts';

const MOST_PENDING = 64;
const LONGEST_SUSPENSION = 672;
const MOST_OFFENCES = 8;
const SEQUENCES = 65_536;
const MOST_ZONE_FEE = 10_000_000;
const NONE = new Uint8Array(32);

/** Checks the window, account and sequence number of any decree. */
export function adminChecks(progress: Progress, body: TransactionBody): Check[] {
  const ahead = (body.sequence - progress.state.adminSequence + SEQUENCES) % SEQUENCES;
  return [
    ...decreeTiming(progress, body.step),
    ['TX_UNKNOWN_ACCOUNT', body.account !== 0],
    ['ADMIN_SEQUENCE_AHEAD', ahead > 0 && ahead < SEQUENCES / 2],
    ['ADMIN_SEQUENCE', ahead >= SEQUENCES / 2],
  ];
}

export function withNextAdminSequence(progress: Progress): Progress {
  const { state } = progress;
  return { ...progress, state: { ...state, adminSequence: (state.adminSequence + 1) % SEQUENCES } };
}

export function activeChecks(state: ReferenceState, member: number): Check[] {
  const found = state.members[member];
  return [
    ['TX_UNKNOWN_ACCOUNT', found === undefined],
    ['TX_EXPELLED', found !== undefined && found.status !== STATUS.active],
  ];
}

function fullCheck({ pendingPolicies, pendingChanges }: ReferenceState): Check {
  return ['ADMIN_FULL', pendingPolicies.length >= MOST_PENDING || pendingChanges.length >= MOST_PENDING];
}

function isExpulsionOf(member: number): (change: PendingChange) => boolean {
  return (change) =>
    change.member === member && (change.kind === CHANGE.expulsion || change.kind === CHANGE.appealed);
}

const isZero = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0);

export function suspendChecks({ state }: Progress, body: TransactionBody): Check[] {
  const { member, untilStep, evidence } = payloadOf(body, 'suspend');
  return [
    ...activeChecks(state, member),
    ['SUSPEND_LONG', untilStep > state.nextToClear + LONGEST_SUSPENSION],
    ['SUSPEND_OVER', untilStep > 0 && untilStep <= state.nextToClear],
    ['SANCTION_EVIDENCE', untilStep > 0 && isZero(evidence)],
  ];
}

export function applySuspend(progress: Progress, body: TransactionBody): Progress {
  const { member, untilStep } = payloadOf(body, 'suspend');
  const { state } = progress;
  const { nextToClear: fromStep, pendingChanges } = state;
  const action = { member, fromStep, untilStep, transaction: TransactionBody.hashTreeRoot(body) };

  if (untilStep > 0) {
    const suspended = withMember(state, member, { suspendedUntilStep: untilStep });
    return withAction({ ...progress, state: suspended }, 'suspend', action);
  }

  const lifted = withMember(state, member, { suspendedUntilStep: 0 });
  const kept = pendingChanges.filter((change) => !isExpulsionOf(member)(change));
  return withAction({ ...progress, state: { ...lifted, pendingChanges: kept } }, 'lift', action);
}

/** Schedules a change that takes effect after the time lock. */
function withPending(
  progress: Progress,
  body: TransactionBody,
  change: Pick<PendingChange, 'kind' | 'member' | 'key'>,
) {
  const { state, genesis } = progress;
  const fromStep = state.nextToClear + genesis.params.timeLockSteps;
  const transaction = TransactionBody.hashTreeRoot(body);
  const pendingChanges = [...state.pendingChanges, { ...change, fromStep, transaction }];
  const kind = change.kind === CHANGE.key ? 'rotate-key' : 'expel';

  return withAction({ ...progress, state: { ...state, pendingChanges } }, kind, {
    member: change.member,
    fromStep,
    untilStep: 0,
    transaction,
  });
}

export function expelChecks({ state }: Progress, body: TransactionBody): Check[] {
  const { member, evidence } = payloadOf(body, 'expel');
  return [
    ...activeChecks(state, member),
    fullCheck(state),
    ['SANCTION_EVIDENCE', isZero(evidence)],
    ['TX_DUPLICATE', state.pendingChanges.some(isExpulsionOf(member))],
  ];
}

export function applyExpel(progress: Progress, body: TransactionBody): Progress {
  const { member } = payloadOf(body, 'expel');
  return withPending(progress, body, { kind: CHANGE.expulsion, member, key: NONE });
}

export function rotateChecks({ state }: Progress, body: TransactionBody): Check[] {
  const { member, key } = payloadOf(body, 'rotateKey');
  const asking = waitingOf(state).map((entry) => entry.member);
  const holders = [...state.members, ...state.pendingChanges, ...asking];
  return [
    ...activeChecks(state, member),
    fullCheck(state),
    ['REGISTER_KEY', !isAcceptable(key)],
    [
      'ROTATE_MINER',
      state.miners.some(
        (miner) => miner.member === member && equalBytes(miner.key, state.members[member]!.key),
      ),
    ],
    ['TX_DUPLICATE', holders.some((holder) => equalBytes(holder.key, key))],
  ];
}

export function applyRotate(progress: Progress, body: TransactionBody): Progress {
  const { member, key } = payloadOf(body, 'rotateKey');
  return withPending(progress, body, { kind: CHANGE.key, member, key });
}

function areTermsInRange(terms: SharingTerms, limit: number): boolean {
  const totalBps = terms.sharesBps.reduce((sum, share) => sum + share, 0);
  return (
    terms.key <= 2 &&
    totalBps <= 10_000 &&
    (totalBps > 0 || terms.key === 0) &&
    terms.networkMicroEurPerKwh <= limit &&
    terms.leviesMicroEurPerKwh <= limit &&
    terms.vatBps <= 10_000
  );
}

function isPolicyInRange(policy: Policy): boolean {
  const { tariff } = policy;
  const shares = [policy.aggregatorFeeBps, policy.networkFeeBps, policy.minerFeeShareBps, tariff.vatBps];
  const tiers = [...policy.bonusTiers, ...policy.penaltyTiers];
  const parts = [
    ...tariff.bands.map((band) => band.energyMicroEurPerKwh),
    tariff.networkMicroEurPerKwh,
    tariff.leviesMicroEurPerKwh,
    tariff.feedInMicroEurPerKwh,
    tariff.sharedMicroEurPerKwh,
  ];

  const bandsHold = tariff.bands.every(
    (band) =>
      band.weekdays >= 1 &&
      band.weekdays <= 127 &&
      band.fromMinute < band.untilMinute &&
      band.untilMinute <= 1440 &&
      ((tariff.local?.buyIndexBps ?? 0) > 0 ||
        BigInt(tariff.feedInMicroEurPerKwh) <= grossPrice(tariff, band.energyMicroEurPerKwh)),
  );

  return (
    policy.objective <= 4 &&
    shares.every((share) => share <= 10_000) &&
    tiers.every((tier) => tier.factorBps >= 10_000) &&
    policy.zoneFeeMicroEurPerKwh.every((fee) => fee <= MOST_ZONE_FEE) &&
    parts.every((part) => part <= priceLimitOf(tariff)) &&
    bandsHold &&
    (tariff.local === undefined || areLocalTermsInRange(tariff.local)) &&
    (tariff.sharing === undefined || areTermsInRange(tariff.sharing, priceLimitOf(tariff)))
  );
}

export function policyChecks({ state, genesis }: Progress, body: TransactionBody): Check[] {
  const { policy, fromStep } = payloadOf(body, 'policy');
  return [
    ['POLICY_TIME_LOCK', fromStep < state.nextToClear + genesis.params.timeLockSteps],
    fullCheck(state),
    ['TX_VERSION', policy.tariff.sharing !== undefined && versionOfStep(state, fromStep) === 5],
    ['TX_VERSION', policy.tariff.local?.pricing !== undefined && versionOfStep(state, fromStep) < 7],
    ['POLICY_RANGE', !isPolicyInRange(policy)],
  ];
}

export function applyPolicy(progress: Progress, body: TransactionBody): Progress {
  const { policy, fromStep } = payloadOf(body, 'policy');
  const { state } = progress;
  const pendingPolicies = [...state.pendingPolicies, { fromStep, policy }];
  const transaction = TransactionBody.hashTreeRoot(body);
  const action = { member: NOBODY, fromStep, untilStep: 0, transaction };
  return withAction({ ...progress, state: { ...state, pendingPolicies } }, 'policy', action);
}

/** Checks window, member and sequence of transactions that a member of any status may send once per step. */
export function complaintChecks(progress: Progress, body: TransactionBody): Check[] {
  return [
    ...orderTiming(progress, body.step),
    ['TX_UNKNOWN_ACCOUNT', progress.state.members[body.account] === undefined],
    ['TX_OVER_QUOTA', body.sequence !== 0],
  ];
}

export function applyAppeal(progress: Progress, body: TransactionBody): Progress {
  const { account: member } = body;
  const { action: transaction } = payloadOf(body, 'appeal');
  const { state, genesis } = progress;
  const { nextToClear } = state;

  const pendingChanges = state.pendingChanges.map((change) =>
    change.kind === CHANGE.expulsion &&
    change.member === member &&
    equalBytes(change.transaction, transaction)
      ? {
          ...change,
          kind: CHANGE.appealed,
          fromStep: Math.max(change.fromStep, nextToClear + genesis.params.timeLockSteps),
        }
      : change,
  );

  const action = { member, fromStep: nextToClear, untilStep: 0, transaction };
  return withAction({ ...progress, state: { ...state, pendingChanges } }, 'appeal', action);
}

/** Checks the headers' fields only; the model does not verify work or signatures. */
export function evidenceChecks(progress: Progress, body: TransactionBody): Check[] {
  const first = payloadOf(body, 'evidence').first.header;
  const second = payloadOf(body, 'evidence').second.header;

  const differ =
    !equalBytes(first.nonce, second.nonce) ||
    first.body.timestampMs !== second.body.timestampMs ||
    !equalBytes(first.body.conflicts, second.body.conflicts) ||
    !equalBytes(first.body.transactionsRoot, second.body.transactionsRoot);
  const alike = first.body.author === second.body.author && equalBytes(first.body.parent, second.body.parent);

  const { author, parent } = first.body;
  const recorded = progress.state.offences.filter((offence) => offence.author === author);

  return [
    ...complaintChecks(progress, body),
    ['EVIDENCE_NONE', !(alike && differ)],
    ['TX_DUPLICATE', recorded.some((offence) => equalBytes(offence.parent, parent))],
    ['EVIDENCE_ENOUGH', recorded.length >= MOST_OFFENCES],
  ];
}

export function applyEvidence(progress: Progress, body: TransactionBody): Progress {
  const { author, height, parent } = payloadOf(body, 'evidence').first.header.body;
  const { state } = progress;
  const recorded = { ...state, offences: [...state.offences, { author, parent }] };
  return withAction({ ...progress, state: recorded }, 'equivocation', {
    member: author,
    fromStep: state.nextToClear,
    untilStep: height,
    transaction: TransactionBody.hashTreeRoot(body),
  });
}
