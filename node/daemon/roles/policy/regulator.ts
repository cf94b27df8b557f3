/** Calls a policy for each settled step and tracks its orders until they are on the chain. Used by every host. */

import { deliveryStartMs, openSteps } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { bodyRoot } from '../../../chain/protocol/codec.ts';
import type { Receipts, RegulatorAction } from '../../../chain/protocol/receipts.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis, TransactionBody } from '../../../chain/protocol/types.ts';
import { rulesOfState } from '../../../chain/protocol/versions.ts';
import type { PolicyResult } from '../../../home/analytics/kpi/policy.ts';
import { createAnnouncer } from './announcements.ts';
import { type Order, ordersOf } from './decision.ts';
import { BLOCK_ORDER, type Cause, createDecreeBatch, totalOf } from './decrees.ts';
import type { PolicyFile } from './file.ts';
import type { PolicyMember } from './interface.ts';
import { createStepReader, fingerprintStep, type StepReceipts } from './settled-steps.ts';
import { policyStepOf, upcomingSteps } from './view.ts';

export interface Regulator {
  /** Takes every final block in order, with the newest state and clock. Sanctions cite `evidence`. */
  observe(receipts: Receipts, state: StateStore, evidence: Uint8Array, clockMs: number): void;
  /**
   * Takes every block of the main chain before `observe` does, and again after a reorganisation. The policy then decides
   * on a step as soon as it settles, without waiting for finality. `isReplayed` marks a block from before the node's
   * start. An earlier run may have decided on the steps that it clears or settles, so the policy is not asked about them.
   */
  observeTip?(
    receipts: Receipts,
    state: StateStore,
    block: { id: Uint8Array; height: number; isReplayed?: boolean },
    clockMs: number,
  ): void;
  /**
   * Transactions for the block at `clockMs`: every open order except those among the actions of non-final blocks.
   * `isMarketOnly` says that the homes make no contracts, so that a suspension stops all trade from its first step.
   */
  decrees(
    state: StateStore,
    clockMs: number,
    unconfirmed?: readonly RegulatorAction[],
    options?: { isMarketOnly?: boolean },
  ): TransactionBody[];
  /** Takes the announcements on the main chain in order, before `decrees`; at first those of the last two days. */
  noteAnnouncement?(body: TransactionBody): void;
}

interface OpenOrder extends Cause {
  readonly order: Order;
  readonly result: PolicyResult;
  /** Roots of every transaction issued for the order; a reorganisation may bring back an earlier one. */
  readonly roots: Set<string>;
  /** The steps of the announcement that was issued last. */
  announcedSteps: number[];
}

const emptyResult = (step: number): PolicyResult => ({
  step,
  error: null,
  requestedNanoEur: 0,
  rewardsNanoEur: 0,
  penaltiesNanoEur: 0,
  suspensions: 0,
  expulsions: 0,
  announcedSteps: [],
  notices: [],
});

function recordAction({ order, result, announcedSteps }: OpenOrder, action: RegulatorAction): void {
  const { kind, member, posting, fromStep, untilStep } = action;
  const name = ACTION_KINDS[kind];
  if (name === 'reward') result.rewardsNanoEur += Number(posting!.amountNanoEur);
  if (name === 'penalty') result.penaltiesNanoEur += Number(posting!.amountNanoEur);
  if (name === 'suspend') {
    result.suspensions++;
    result.suspensionDelays ??= [];
    result.suspensionDelays.push(fromStep - result.step);
  }
  if (name === 'expel') result.expulsions++;
  if (name === 'announce') result.announcedSteps.push(...announcedSteps);

  if (order.kind !== 'suspend' && order.kind !== 'expel') return;
  result.sanctions ??= [];
  result.sanctions.push({
    member: accountName(member),
    kind: order.kind === 'suspend' ? 'suspension' : 'expulsion',
    causeStep: result.step,
    fromStep,
    untilStep: order.kind === 'suspend' ? untilStep : null,
    ...(order.reason && { reason: order.reason }),
  });
}

/** Returns a look-up of the actions that carried out an order. */
function indexActions(actions: readonly RegulatorAction[]): (order: OpenOrder) => RegulatorAction[] {
  const byRoot = Map.groupBy(actions, ({ transaction }) => transaction.toHex());
  return ({ roots }) => [...roots].flatMap((root) => byRoot.get(root) ?? []);
}

/** The open orders for a policy's answer. An invalid answer has none, and becomes the result's error. */
function ask(
  answer: () => unknown,
  given: { state: StateStore; members: readonly PolicyMember[]; cause: Cause; result: PolicyResult },
): OpenOrder[] {
  const { state, cause, result } = given;
  try {
    return ordersOf(answer(), given, state.policy().tariff).flatMap((order) => {
      if (order.kind === 'post') result.requestedNanoEur = Number(totalOf(order.rewards));
      if (order.kind !== 'announce' || rulesOfState(state).announcesIncentives)
        return { ...cause, order, result, roots: new Set<string>(), announcedSteps: [] };
      result.error ??= 'incentives were skipped: they need protocol 7';
      return [];
    });
  } catch (error) {
    result.error ??= (error as Error).message;
    return [];
  }
}

/** Returns the transaction for each due order, in `BLOCK_ORDER`; null for one that is impossible or has no effect. */
function createIssuer(genesis: Genesis, state: StateStore, clockMs: number, isMarketOnly: boolean) {
  // A decree can be mined until the next step delivers. Contracts for every step that opens by then may precede it.
  const nextStep = openSteps(genesis, clockMs).first;
  const latestMs = deliveryStartMs(genesis, nextStep) - 1;
  const untradedStep = isMarketOnly ? nextStep : openSteps(genesis, latestMs).end;

  const bodyOf = createDecreeBatch(state, nextStep, untradedStep);
  const announce = createAnnouncer(genesis, state, clockMs);

  return (entry: OpenOrder): TransactionBody | null => {
    let { order } = entry;
    if (order.kind === 'announce') {
      const { entries, notices } = announce(order.entries);
      // A retry repeats the notices of the first attempt.
      const known = new Set(entry.result.notices.map(({ step, reason }) => `${step} ${reason}`));
      for (const notice of notices)
        if (!known.has(`${notice.step} ${notice.reason}`)) entry.result.notices.push(notice);
      entry.announcedSteps = entries.map(({ step }) => step);
      order = { kind: 'announce', entries };
    }

    const body = bodyOf(order, entry);
    if (body === null || typeof body === 'string') {
      entry.result.error ??= body;
      return null;
    }

    entry.roots.add(bodyRoot(body).toHex());
    return body;
  };
}

const START: Cause = { step: 0, evidence: new Uint8Array(32) };

/** Asks the policy, and holds its orders until they are final. */
function createDecisions(genesis: Genesis, policy: Pick<PolicyFile, 'decide' | 'onStart'>) {
  const open = new Set<OpenOrder>();
  let next = emptyResult(0);
  let { onStart } = policy;

  return {
    open,
    start(state: StateStore, clockMs: number): void {
      if (onStart === undefined) return;

      const answer = () => onStart!({ upcoming: upcomingSteps(genesis, state, clockMs) });
      for (const order of ask(answer, { state, members: [], cause: START, result: next })) open.add(order);
      next.error &&= `onStart: ${next.error}`;
      onStart = undefined;
    },
    decide(
      { step, lines, trades }: StepReceipts,
      state: StateStore,
      clockMs: number,
      evidence: Uint8Array,
    ): PolicyResult {
      const result = Object.assign(next, { step });
      next = emptyResult(step + 1);

      if (!lines[0]!.sharing) return Object.assign(result, { error: 'policy files need protocol 6' });
      if (!trades)
        return Object.assign(result, { error: result.error ?? 'the step cleared before the node started' });

      const view = {
        ...policyStepOf(genesis, state, lines, trades),
        upcoming: upcomingSteps(genesis, state, clockMs),
      };
      const given = { state, members: view.members, cause: { step, evidence }, result };
      for (const order of ask(() => policy.decide(view), given)) open.add(order);
      return result;
    },
  };
}

/** `onResult` is called in step order, once a step and all its orders are final. The first result includes `onStart`. */
export function createRegulator(
  genesis: Genesis,
  policy: Pick<PolicyFile, 'decide' | 'onStart'>,
  onResult: (result: PolicyResult) => void,
): Regulator {
  const { open, start, decide } = createDecisions(genesis, policy);
  const readFinal = createStepReader();
  const readTip = createStepReader();
  const results: PolicyResult[] = [];
  /** The steps that were decided at the tip and are not final yet, ascending. */
  const early = new Map<number, { result: PolicyResult; fingerprint: string | undefined }>();
  let finalBlocks = 0;
  let nextEarlyStep = 0;
  let lastReplayedStep = -1;

  const flush = () => {
    const [oldest] = open;
    const isFinal = (result: PolicyResult) => result !== oldest?.result && !early.has(result.step);
    while (results.length > 0 && isFinal(results[0]!)) onResult(results.shift()!);
  };

  /** False if the step was not decided early. An earlier step that is still waiting has become part of an outage. */
  const confirm = (settled: StepReceipts): boolean => {
    const isDecided = early.has(settled.step);
    for (const [step, { result, fingerprint }] of early) {
      if (step > settled.step) break;
      const isChanged = fingerprint !== undefined && fingerprint !== fingerprintStep(settled);
      if (step < settled.step || isChanged) result.isReorganised = true;
      early.delete(step);
    }
    return isDecided;
  };

  return {
    observeTip(receipts, state, { id, height, isReplayed }, clockMs) {
      start(state, clockMs);

      for (const settled of readTip(isReplayed ? { ...receipts, clearings: [] } : receipts, height)) {
        if (settled.step < nextEarlyStep) continue;
        nextEarlyStep = settled.step + 1;
        if (isReplayed) {
          lastReplayedStep = settled.step;
          continue;
        }

        const result = decide(settled, state, clockMs, id);
        results.push(result);
        early.set(settled.step, { result, fingerprint: settled.trades && fingerprintStep(settled) });
      }
    },
    observe(receipts, state, evidence, clockMs) {
      start(state, clockMs);

      const actionsOf = indexActions(receipts.actions);
      for (const order of open) {
        for (const action of actionsOf(order)) {
          recordAction(order, action);
          open.delete(order);
        }
      }

      for (const settled of readFinal(receipts, finalBlocks++)) {
        const isDecided = confirm(settled) || settled.step <= lastReplayedStep;
        if (!isDecided) results.push(decide(settled, state, clockMs, evidence));
      }
      flush();
    },
    decrees(state, clockMs, unconfirmed = [], { isMarketOnly = false } = {}) {
      start(state, clockMs);

      const actionsOf = indexActions(unconfirmed);
      const due = [...open].filter((order) => actionsOf(order).length === 0);
      due.sort((a, b) => BLOCK_ORDER.indexOf(a.order.kind) - BLOCK_ORDER.indexOf(b.order.kind));

      const bodies = due.map(createIssuer(genesis, state, clockMs, isMarketOnly));
      for (const [i, order] of due.entries()) if (bodies[i] === null) open.delete(order);
      flush();
      return bodies.filter((body) => body !== null);
    },
  };
}
