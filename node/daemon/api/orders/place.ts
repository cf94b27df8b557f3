/** `market_submitOrder`: finds a step and a number that can take an order. */

import { ifStored } from '../../../chain/core/light/proven-state.ts';
import { checkWindow, describeOpenSteps } from '../../../chain/core/mempool.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import type { BlockContext } from '../../../chain/market/context.ts';
import { stepPrices } from '../../../chain/market/tariff.ts';
import { checkTransaction } from '../../../chain/market/transactions.ts';
import { type Violation, violation } from '../../../chain/market/violation.ts';
import { sendWindow } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { createBody, kindOf, payloadOf, transactionIdHex } from '../../../chain/protocol/codec.ts';
import { KINDS } from '../../../chain/protocol/kinds.ts';
import type { OrderPayload, TransactionBody } from '../../../chain/protocol/types.ts';
import { adviseWait } from '../../../platform/time/waiting.ts';
import type { ErrorCode } from '../../../platform/util/error-codes/registry.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import { countText } from '../../../platform/util/text.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { applySigned } from '../../roles/member/owner-writes.ts';
import { precheckReveal } from '../../roles/member/sealed-orders.ts';
import { scheduleOf } from '../../roles/policy/schedule.ts';
import { rejected } from '../../rpc/errors.ts';
import type { Params, Result } from '../../rpc/schema/methods.ts';
import { applyWaiting } from '../../store/chain/waiting.ts';
import { findNewestWholesale } from '../evcc.ts';
import { policyAt } from '../policy-json.ts';
import { determinePhase } from '../steps.ts';
import { requireMember, signBody, type Write } from '../writes/signing.ts';
import { checkSync, listOpenSteps, readOwnClockMs } from '../writes/windows.ts';
import { mayGetCredit } from './pending-credit.ts';

const NAME_OPEN_STEP = 'name an open step, or none to take any that can accept the order';

function listRemedies(): Partial<Record<ErrorCode, string>> {
  const freeRoom = `cancel an order ("wattmesh market orders" lists them) and ${adviseWait()} until that is mined`;
  return {
    TX_WINDOW_CLOSED: NAME_OPEN_STEP,
    TX_WINDOW_NOT_OPEN: NAME_OPEN_STEP,
    TX_OVER_QUOTA: 'place the order in another step',
    TX_SUSPENDED: 'order once the suspension has ended: wattmesh member status',
    ORDER_BOTH_SIDES: `choose another step or ${adviseWait()} for the next; unless a negotiated trade is in the way, you can also ${freeRoom}`,
    ORDER_ENERGY: `order less, or ${freeRoom}`,
    ORDER_WINDOW_CLOSED: `retry in the next step, or ${freeRoom}`,
  };
}

/** Stands in for an order's commitment until its step is chosen, because sealing writes to disk. */
const ANY_COMMITMENT = new Uint8Array(32).fill(1);

interface Placement {
  readonly order: TransactionBody;
  /** The refusal that awaits the order unless a payment is mined first. */
  readonly shortfall: Violation | null;
}

const explain = (refusal: Violation): WattmeshError => rejected(refusal, listRemedies()[refusal.code]);

/** The aggregator's prices in a coming step, at the newest wholesale price. */
export function estimateTariff(access: NodeAccess, step: number) {
  const genesis = genesisOf(access);
  const state = tipState(access);
  const { current, entries } = scheduleOf(state.policy(), state.pendingPolicies());
  const wholesaleMicroEurPerKwh = findNewestWholesale(genesis, state);
  return stepPrices(genesis, policyAt(current, entries, step), { step, wholesaleMicroEurPerKwh });
}

/**
 * The lowest unused sequence number; 0, which the household agent uses, comes last. A waiting cancellation holds its
 * number too, or it would withdraw the new order.
 */
function findFreeSequence(access: NodeAccess, account: number, step: number): number | null {
  const state = tipState(access);
  const waiting = access.core.mempool
    .list()
    .map(({ transaction }) => transaction.body)
    .filter((body) => body.step === step && KINDS[kindOf(body)].quota === 'orders');
  const own = [...state.orders(step), ...state.sealed(step), ...waiting].filter(
    (order) => order.account === account,
  );
  const taken = new Set(own.map(({ sequence }) => sequence));

  const { orderQuota } = genesisOf(access).params;
  for (let sequence = 1; sequence < orderQuota; sequence++) if (!taken.has(sequence)) return sequence;
  return taken.has(0) ? null : 0;
}

/** Returns the order for a step, or why that step cannot take it. Throws NODE_NOT_IN_SYNC. */
function tryStep(
  access: NodeAccess,
  account: number,
  step: number,
  payload: OrderPayload,
): Placement | Violation {
  const { core, sealed } = access;
  const sequence = findFreeSequence(access, account, step);
  const place = { step, account, sequence: sequence ?? 0 };
  const order = createBody({ kind: 'order', ...place, payload });
  const sent = sealed
    ? createBody({ kind: 'sealedOrder', ...place, payload: { commitment: ANY_COMMITMENT } })
    : order;

  checkSync(access, sent);
  const closed = checkWindow(core.chain.rules, tipState(access), sent, core.clockMs());
  if (closed !== null) return closed;

  if (sequence === null) {
    const { orderQuota } = genesisOf(access).params;
    return violation(
      'TX_OVER_QUOTA',
      `the quota of ${countText(orderQuota, 'order')} for step ${step} is exhausted; cancelled and automatic orders count too`,
    );
  }

  const check = (start?: BlockContext): Violation | null => {
    const context = applyWaiting(core, sent, account, start);
    const broken = checkTransaction(context, sent);
    if (broken !== null || sealed === undefined) return broken;

    applySigned(context, access.agent?.listUnminedContracts?.() ?? [], account);
    return precheckReveal(core, sealed, order, context);
  };

  // What a light node cannot tell is left to its peers.
  const refusal = ifStored(check) ?? null;
  if (refusal === null) return { order, shortfall: null };
  return refusal.code === 'ORDER_CREDIT' && mayGetCredit(access, sent, check)
    ? { order, shortfall: refusal }
    : refusal;
}

/** Whether the member has a mined, waiting or sealed order on the other side. Contracts do not count. */
function hasOppositeOrder(access: NodeAccess, account: number, step: number, side: number): boolean {
  const { core, sealed } = access;
  const mined = tipState(access)
    .orders(step)
    .filter((order) => order.account === account);
  const waiting = core.mempool
    .list()
    .map(({ transaction }) => transaction.body)
    .filter((body) => kindOf(body) === 'order' && body.step === step && body.account === account)
    .map((body) => payloadOf(body, 'order'));
  const hidden = (sealed?.committed(core, account, step) ?? []).flatMap(({ order }) => order ?? []);

  return [...mined, ...waiting, ...hidden].some((order) => order.side !== side && order.energyWh > 0);
}

/**
 * Builds the order for the latest open step that takes it, because that window closes last. If all refuse, it returns
 * the reason of the latest one in which the member has no order on the other side.
 */
function tryOpenSteps(access: NodeAccess, account: number, payload: OrderPayload): Placement | Violation {
  const steps = listOpenSteps(access, sendWindow);
  if (steps.length === 0) {
    const closed = violation('ORDER_WINDOW_CLOSED', 'no step is open for orders');
    throw rejected(closed, `${adviseWait()} until a step opens, and order again`);
  }

  let refusal: Violation | undefined;
  for (const step of steps) {
    const outcome = tryStep(access, account, step, payload);
    if (!('code' in outcome)) return outcome;
    if (!hasOppositeOrder(access, account, step, payload.side)) refusal ??= outcome;
  }

  const open = describeOpenSteps(steps.at(-1)!, steps[0]!);
  const otherSide = `${accountName(account)} already ${payload.side === BID ? 'sells' : 'buys'} there`;
  return (
    refusal ??
    violation(
      'ORDER_WINDOW_CLOSED',
      `no open step accepts an order on this side of the book: ${open}, and ${otherSide}`,
    )
  );
}

/** Why an accepted order may not trade, or may lose. */
function listRisks(access: NodeAccess, { order: { step }, shortfall }: Placement): string[] {
  const isLate = readOwnClockMs(access) >= sendWindow(genesisOf(access), step).untilMs;
  const meterFault = access.findMeterFault?.() ?? null;
  const deposit = access.sealed === undefined ? '' : ', and can lose its deposit,';

  return [
    // The market clock lags the wall clock, and a node that is behind the chain has refused the order.
    isLate &&
      `step ${step} is about to close, so this order expires unless one of the next blocks includes it`,
    shortfall !== null &&
      `${shortfall.message}; the order is dropped${deposit} unless a payment is mined before step ${step} opens`,
    meterFault !== null &&
      `${meterFault}; without an exact reading of step ${step} this trade loses money, unless you are settled on official readings`,
  ].filter((risk) => risk !== false);
}

export function prepareOrder(
  access: NodeAccess,
  given: Params<'market_submitOrder'>,
): Write<Result<'market_submitOrder'>> {
  const { signer, account } = requireMember(access, 'order');
  const { energyWh, limitMicroEurPerKwh } = given;
  const payload = { side: given.side === 'buy' ? BID : ASK, energyWh, limitMicroEurPerKwh };

  const placement =
    given.step === undefined
      ? tryOpenSteps(access, account, payload)
      : tryStep(access, account, given.step, payload);
  if ('code' in placement) throw explain(placement);

  const { order } = placement;
  const warnings = listRisks(access, placement);
  const { step, sequence } = order;
  const transaction = signBody(access, signer, access.sealed?.seal(order) ?? order);
  const answer = {
    id: transactionIdHex(transaction),
    status: 'pending' as const,
    step,
    account: accountName(account),
    sequence,
    tariff: estimateTariff(access, step),
    ...(determinePhase(access, step) === 'waiting' && { isEarly: true }),
    ...(warnings.length > 0 && { warnings }),
  };
  return { transactions: [transaction], answer, explain };
}
