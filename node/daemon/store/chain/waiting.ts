/** The next block as a member's waiting transactions will leave it. Clients' and agents' writes are checked against it. */
import { ifStored } from '../../../chain/core/light/proven-state.ts';
import { isSignedBy } from '../../../chain/core/light/scope.ts';
import { findWindow } from '../../../chain/core/mempool.ts';
import type { Core } from '../../../chain/core/node.ts';
import { isUrgent } from '../../../chain/core/outbox/machine.ts';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import type { BlockContext } from '../../../chain/market/context.ts';
import { buildContractEntry, contractReserves } from '../../../chain/market/rules/contracts.ts';
import { checkCredit, checkHeadroom, reserve } from '../../../chain/market/rules/shared.ts';
import { applyTransaction } from '../../../chain/market/transactions.ts';
import { type Violation, violation } from '../../../chain/market/violation.ts';
import { bodyRoot, kindOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { nextBlock } from './next-block.ts';

/** A window that is not open yet would hide every other violation. */
export function advanceToWindow(core: Core, context: BlockContext, body: TransactionBody): BlockContext {
  const { fromMs } = findWindow(core.chain.rules, context.state, body);
  return fromMs > context.clockMs ? { ...context, clockMs: fromMs } : context;
}

/** Applies one party's side of a contract, which is all that a light node can check, or returns the rule that it breaks. */
export function applyOwnSide(
  context: BlockContext,
  body: TransactionBody,
  account: number,
): Violation | null {
  const { step } = body;
  const contract = buildContractEntry(context, body);
  const isSeller = contract.seller === account;

  const use = context.bookUse(step, account);
  if (isSeller ? use.sold.has(contract.sequence) : use.bought.has(contract.buyerSequence))
    return violation('TX_DUPLICATE', 'another negotiated trade has its number');

  const costNanoEur = contractReserves(contract)[isSeller ? 'sellerNanoEur' : 'buyerNanoEur'];
  const wanted = { account, step, side: isSeller ? ASK : BID, energyWh: contract.energyWh };
  const broken = checkHeadroom(context, use, wanted) ?? checkCredit(context, account, costNanoEur);
  if (broken !== null) return broken;

  context.addContract(step, contract);
  reserve(context, account, costNanoEur);
  return null;
}

/**
 * The next block after the waiting transactions of a member or applicant. A waiting cancellation frees nothing, because
 * a block applies it after the orders.
 */
export function applyWaiting(
  core: Core,
  next: TransactionBody,
  account = next.account,
  context = nextBlock(core),
): BlockContext {
  const isRelated = (body: TransactionBody): boolean =>
    kindOf(next) === 'register' ? kindOf(body) === 'register' : isSignedBy(body, account);

  for (const { transaction } of core.mempool.list()) {
    const { body } = transaction;
    if (!isRelated(body) || isUrgent(transaction) || equalBytes(bodyRoot(body), bodyRoot(next))) continue;

    const outcome = ifStored(() => applyTransaction(advanceToWindow(core, context, body), body));
    if (outcome === undefined && kindOf(body) === 'contract') applyOwnSide(context, body, account);
  }

  return advanceToWindow(core, context, next);
}
