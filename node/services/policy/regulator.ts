/** Calls a policy for each settled step and tracks its orders until they are on the chain. Used by every host. */
import type { PolicyResult } from '../../analytics/kpi/policy.ts';
import { ACTION_KINDS } from '../../market/actions.ts';
import { openSteps } from '../../market/windows.ts';
import { bodyRoot } from '../../protocol/codec.ts';
import type { Receipts, RegulatorAction, SettlementLine, Trade } from '../../protocol/receipts.ts';
import type { StateStore } from '../../protocol/state-interface.ts';
import type { Genesis, TransactionBody } from '../../protocol/types.ts';
import { toHex } from '../../util/bytes.ts';
import { getOrInsert } from '../../util/maps.ts';
import { type Order, ordersOf } from './decision.ts';
import { BLOCK_ORDER, type Cause, createDecreeBatch, totalOf } from './decrees.ts';
import type { PolicyFile } from './file.ts';
import { policyStepOf } from './view.ts';

export interface Regulator {
  /** Takes every final block in order, with the newest state. Sanctions cite `evidence`. */
  observe(receipts: Receipts, state: StateStore, evidence: Uint8Array): void;
  /** Transactions for the block at `clockMs`: every open order but those among the actions of non-final blocks. */
  decrees(state: StateStore, clockMs: number, unconfirmed?: readonly RegulatorAction[]): TransactionBody[];
}

interface OpenOrder extends Cause {
  readonly order: Order;
  readonly result: PolicyResult;
  /** Of every transaction issued for it; a reorganisation may bring back an earlier one. */
  readonly roots: Set<string>;
}

const emptyResult = (step: number): PolicyResult => ({
  step,
  error: null,
  requestedNanoEur: 0,
  rewardsNanoEur: 0,
  penaltiesNanoEur: 0,
  suspensions: 0,
  expulsions: 0,
});

function count(result: PolicyResult, { kind, posting }: RegulatorAction): void {
  const name = ACTION_KINDS[kind];
  if (name === 'reward') result.rewardsNanoEur += Number(posting!.amountNanoEur);
  if (name === 'penalty') result.penaltiesNanoEur += Number(posting!.amountNanoEur);
  if (name === 'suspend') result.suspensions++;
  if (name === 'expel') result.expulsions++;
}

function groupBy<K, T>(items: readonly T[], keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) getOrInsert(groups, keyOf(item), () => []).push(item);
  return groups;
}

/** Returns a look-up of the actions that carried out an order. */
function indexActions(actions: readonly RegulatorAction[]): (order: OpenOrder) => RegulatorAction[] {
  const byRoot = groupBy(actions, ({ transaction }) => toHex(transaction));
  return ({ roots }) => [...roots].flatMap((root) => byRoot.get(root) ?? []);
}

/** `onResult` is called in step order, once all orders of a step are final. */
export function createRegulator(
  genesis: Genesis,
  policy: Pick<PolicyFile, 'decide'>,
  onResult: (result: PolicyResult) => void,
): Regulator {
  const trades = new Map<number, Trade[]>();
  const open = new Set<OpenOrder>();
  const results: PolicyResult[] = [];
  const flush = () => {
    const [oldest] = open;
    while (results.length > 0 && results[0] !== oldest?.result) onResult(results.shift()!);
  };
  const decide = (lines: SettlementLine[], state: StateStore, cause: Cause): PolicyResult => {
    const result = emptyResult(cause.step);
    const traded = trades.get(cause.step);
    if (!lines[0]!.sharing) return { ...result, error: 'policy files need protocol 6' };
    if (!traded) return { ...result, error: 'the step cleared before the node started' };
    const view = policyStepOf(genesis, state, lines, traded);
    try {
      for (const order of ordersOf(policy.decide(view), view)) {
        if (order.kind === 'post') result.requestedNanoEur = Number(totalOf(order.rewards));
        open.add({ ...cause, order, result, roots: new Set() });
      }
    } catch (error) {
      result.error = (error as Error).message;
    }
    return result;
  };
  return {
    observe(receipts, state, evidence) {
      const actionsOf = indexActions(receipts.actions);
      for (const order of open) {
        for (const action of actionsOf(order)) {
          count(order.result, action);
          open.delete(order);
        }
      }
      for (const { step } of receipts.clearings) trades.set(step, []);
      for (const trade of receipts.trades) trades.get(trade.step)?.push(trade);
      for (const [step, lines] of groupBy(receipts.settlements, (line) => line.step)) {
        results.push(decide(lines, state, { step, evidence }));
        trades.delete(step);
      }
      flush();
    },
    decrees(state, clockMs, unconfirmed = []) {
      const actionsOf = indexActions(unconfirmed);
      const due = [...open].filter((order) => actionsOf(order).length === 0);
      due.sort((a, b) => BLOCK_ORDER.indexOf(a.order.kind) - BLOCK_ORDER.indexOf(b.order.kind));
      const bodyOf = createDecreeBatch(state, openSteps(genesis, clockMs).first);
      const bodies = due.flatMap((entry) => {
        const body = bodyOf(entry.order, entry);
        if (body === null || typeof body === 'string') {
          entry.result.error ??= body;
          open.delete(entry);
          return [];
        }
        entry.roots.add(toHex(bodyRoot(body)));
        return body;
      });
      flush();
      return bodies;
    },
  };
}
