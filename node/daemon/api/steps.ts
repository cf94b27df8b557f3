/** Phase and results of a market step. */

import { addTotals, zeroTotals } from '../../chain/accounting/digest.ts';
import {
  calendarMs,
  deliveryStartMs,
  orderWindow,
  readingWindow,
  stepAt,
} from '../../chain/market/windows.ts';
import type { ClearingReceipt, FeederCheck } from '../../chain/protocol/receipts.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { TopicData } from '../rpc/schema/rpc.ts';
import type { StepPhase } from '../rpc/schema/shared.ts';
import { describeFeederCheck } from './blocks.ts';
import { readOutcomes, sumOutcomes } from './history/outcomes.ts';
import { findStepBlocks } from './history/step-blocks.ts';
import { openView } from './history/view.ts';
import { limitToRun, queriesOf } from './queries.ts';

export type StepState = TopicData<'newStep'>;

/** The step currently in delivery; -1 before the first. A finished run stays at its last. */
export function deliveringStep(access: NodeAccess): number {
  return limitToRun(access, Math.max(-1, stepAt(genesisOf(access), access.core.clockMs())));
}

/** Determines a step's phase from the next block's market clock and the steps settled at the tip. */
export function determinePhase(access: NodeAccess, step: number): StepPhase {
  const genesis = genesisOf(access);
  const clockMs = access.core.clockMs();
  if (step < tipState(access).market().nextToSettle) return 'settled';

  const orders = orderWindow(genesis, step);
  const readings = readingWindow(genesis, step);
  if (clockMs < orders.fromMs) return 'waiting';
  if (clockMs < orders.untilMs) return 'orders';
  if (clockMs < readings.fromMs) return 'delivery';
  return clockMs < readings.untilMs ? 'readings' : 'settlement';
}

/** Reads a step's phase, windows and results. Throws RPC_INVALID_PARAMS if its timestamps are no safe integers. */
export async function readStepState(access: NodeAccess, step: number): Promise<StepState> {
  const genesis = genesisOf(access);
  const readings = readingWindow(genesis, step);
  if (!Number.isSafeInteger(readings.untilMs) || !Number.isSafeInteger(calendarMs(genesis, step))) {
    throw invalidParams(`step: ${step} is too far in the future`);
  }

  const state = tipState(access);
  const market = state.market();
  const openOrders = state.orders(step).filter((order) => order.energyWh > 0).length;
  const phase = determinePhase(access, step);
  const { totals, clearing, feederCheck, settled } = await sumStep(access, step);
  const { p2pWh, auctionWh, gridBuyWh, gridSellWh } = totals;

  return {
    step,
    phase,
    calendarMs: calendarMs(genesis, step),
    ordersFromMs: orderWindow(genesis, step).fromMs,
    deliveryFromMs: deliveryStartMs(genesis, step),
    deliveryUntilMs: readings.fromMs,
    readingsUntilMs: readings.untilMs,
    cleared: step < market.nextToClear,
    settled: step < market.nextToSettle,
    orders: clearing?.orders ?? openOrders,
    trades: totals.trades,
    energy: { p2pWh, auctionWh, gridBuyWh, gridSellWh },
    ...(settled && { outcome: sumOutcomes([settled]), settlementBlockHash: settled.blockHash }),
    wholesaleMicroEurPerKwh: clearing?.wholesaleMicroEurPerKwh ?? null,
    temperatureCentiC: clearing?.temperatureCentiC ?? null,
    isObserved: clearing === null ? null : clearing.staleFlags === 0,
    zonePrices: (clearing?.zonePrices ?? []).map((price) => ({ ...price })),
    feederCheck: feederCheck === null ? null : describeFeederCheck(feederCheck),
  };
}

async function sumStep(access: NodeAccess, step: number) {
  const queries = queriesOf(access);
  const { walk } = queries;
  const view = await openView(queries);
  const nodes = await findStepBlocks(queries, step, view.tip);

  const totals = zeroTotals();
  let clearing: ClearingReceipt | null = null;
  let feederCheck: FeederCheck | null = null;
  for (const node of nodes) {
    const part = (await walk.digest(node)).steps.get(step);
    if (part === undefined) continue;
    addTotals(totals, part);
    clearing ??= part.clearing;
    feederCheck ??= part.feederCheck;
  }

  const outcomes = nodes.length === 0 ? [] : await readOutcomes(queries, nodes.at(-1)!, view.policies);
  const settled = outcomes.find((outcome) => outcome.step === step);
  return { totals, clearing, feederCheck, settled };
}
