/**
 * Replays a chain under another policy: executes every block's transactions at their original market clock on a state
 * with that policy in force. Members do not react: orders, contracts, readings and observations are unchanged, so any
 * difference is the policy's direct effect.
 */

import { executeBlock } from '../../../chain/market/pipeline.ts';
import { computeBalanceNanoEur, FUND } from '../../../chain/protocol/accounts.ts';
import { createBody, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Genesis, Policy, TransactionBody } from '../../../chain/protocol/types.ts';
import { rulesOfStep, stateVersion } from '../../../chain/protocol/versions.ts';
import { createTallyBook, type Tally } from './tally.ts';

/** The parts of a block that execution reads. */
export interface ReplayedBlock {
  readonly height: number;
  /** Market clock of the block. */
  readonly clockMs: number;
  readonly author: number;
  /** In canonical order. */
  readonly bodies: readonly TransactionBody[];
}

export interface ChainReplay {
  /** Executes the next block of the chain. Throws on a broken invariant. */
  take(block: ReplayedBlock): void;
  /** The first step that is not settled yet. */
  nextToSettle(): number;
  stateRoot(): Uint8Array;
  fundNanoEur(): bigint;
  policy(): Policy;
  tally(): Tally;
  /** Number of transactions rejected in this replay, by rule code. */
  refused(): ReadonlyMap<string, number>;
}

export interface ReplayOptions {
  readonly genesis: Genesis;
  readonly genesisRoot: Uint8Array;
  /** State after the genesis or before the first replayed block; the replay owns and mutates it. */
  readonly state: StateStore;
  /** In force from `fromStep` on, overriding the regulators' changes; null: the chain's own policies. */
  readonly policy: Policy | null;
  /** Removes the announced incentives from `fromStep` on: they belong to the objective that the policy replaces. */
  readonly dropsIncentives?: boolean;
  /** Steps that are tallied, inclusive; Infinity: to the end. */
  readonly fromStep: number;
  readonly toStep: number;
}

/**
 * Replays a chain from a state. With the chain's own policy it reproduces the chain's state roots. From `fromStep` on,
 * the regulators' policy changes are replaced; their other transactions still apply. As with any policy change, a
 * version 5 step that cleared before `fromStep` and settles after it is billed under the new policy.
 */
export function createChainReplay(options: ReplayOptions): ChainReplay {
  const { genesis, genesisRoot, state, policy, fromStep } = options;
  const book = createTallyBook(genesis, options);
  const refused = new Map<string, number>();
  if (policy !== null) enforce(state, applicable(state, policy, fromStep), fromStep);

  return {
    take({ height, clockMs, author, bodies }) {
      if (policy !== null) sortPending(state);
      if (options.dropsIncentives) dropIncentives(state, fromStep);

      const version = stateVersion(state);
      const { receipts, bonusesDue, outcome } = executeBlock(
        { genesis, genesisRoot, state, clockMs, height, author },
        (apply) =>
          bodies.flatMap((body) => apply(policy === null ? body : underPolicy(body, options, policy)) ?? []),
      );

      for (const { code } of outcome) refused.set(code, (refused.get(code) ?? 0) + 1);
      if (policy?.tariff.sharing && stateVersion(state) > version) enforceAfterUpgrade(options, policy);
      book.add({ receipts, bonusesDue }, state.policy());
    },
    nextToSettle: () => state.market().nextToSettle,
    stateRoot: () => state.root(),
    fundNanoEur: () => computeBalanceNanoEur(state.systemBalance(FUND)),
    policy: () => state.policy(),
    tally: () => book.tally(),
    refused: () => refused,
  };
}

/** From step 0, it replaces the initial policy, because contract fees for step 0 are fixed before that step clears. */
function enforce(state: StateStore, policy: Policy, fromStep: number): void {
  if (fromStep === 0) state.setPolicy(policy);
  else schedule(state, policy, fromStep);
}

/** Replaces the policies that are pending from a step on. */
function schedule(state: StateStore, policy: Policy, fromStep: number): void {
  const earlier = state.pendingPolicies().filter((pending) => pending.fromStep < fromStep);
  state.setPendingPolicies([...earlier, { fromStep, policy }]);
}

function dropIncentives(state: StateStore, fromStep: number): void {
  const announced = state.announced();
  const kept = announced.filter(({ step }) => step < fromStep);
  if (kept.length < announced.length) state.setAnnounced(kept);
}

/** Pending policies apply in list order: one entered first must not be overridden by one for an earlier step. */
function sortPending(state: StateStore): void {
  const pending = state.pendingPolicies();
  if (pending.length > 1) state.setPendingPolicies([...pending].sort((a, b) => a.fromStep - b.fromStep));
}

/** A policy change within the replay's range schedules the replay's policy instead. */
function underPolicy(
  body: TransactionBody,
  { fromStep, state }: ReplayOptions,
  policy: Policy,
): TransactionBody {
  if (kindOf(body) !== 'policy') return body;
  const ordered = payloadOf(body, 'policy');
  if (ordered.fromStep < fromStep) return body;
  const { step, account, sequence } = body;
  return createBody({
    kind: 'policy',
    step,
    account,
    sequence,
    payload: { ...ordered, policy: applicable(state, policy, ordered.fromStep) },
  });
}

/** Sharing terms are invalid in a step that does not settle on delivery. */
function applicable(state: StateStore, policy: Policy, step: number): Policy {
  if (rulesOfStep(state, step).settlesOnDelivery) return policy;
  const { sharing: _, ...tariff } = policy.tariff;
  return { ...policy, tariff };
}

/** Schedules the whole policy for the first upgraded step within the replay's range. */
function enforceAfterUpgrade({ state, fromStep }: ReplayOptions, policy: Policy): void {
  const first = Math.max(fromStep, state.schedule()!.activated.at(-1)!.fromStep);
  schedule(state, policy, first);
}
