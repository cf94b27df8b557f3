/** Checks shared by the rules of market transactions. */
import { accountName } from '../../protocol/accounts.ts';
import { amountText, localeOf } from '../../protocol/locale.ts';
import { STATUS } from '../../protocol/membership.ts';
import { type OrderPayload, STEP_RING, type TransactionBody } from '../../protocol/types.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import { BID } from '../clearing/interface.ts';
import type { BlockContext, BookUse } from '../context.ts';
import { type Violation, violation } from '../violation.ts';
import { connectionLimitWh } from '../windows.ts';

export interface Rule {
  /** Null when the transaction may be applied now. Changes nothing. */
  check(context: BlockContext, body: TransactionBody): Violation | null;
  apply(context: BlockContext, body: TransactionBody): void;
}

/** Worst-case cost of an order to its member, in nanoEUR. */
export function worstCaseNanoEur(order: OrderPayload): bigint {
  const value = valueNanoEur(order.energyWh, order.limitMicroEurPerKwh);
  const cost = order.side === BID ? value : -value;
  return cost > 0n ? cost : 0n;
}

/** Checks that the market clock is inside the window and that the state's step ring has room for the step. */
export function checkWindow(
  context: BlockContext,
  step: number,
  window: { fromMs: number; untilMs: number },
  leadSteps = 0,
): Violation | null {
  const { clockMs } = context;
  if (clockMs < window.fromMs || clockMs >= window.untilMs) {
    return violation(
      'TX_WINDOW_CLOSED',
      `the window of step ${step} is ${window.fromMs} to ${window.untilMs}; the market clock is ${clockMs}`,
    );
  }

  // The state holds a ring of step books, and a slot is free only once its earlier step is settled.
  const { nextToSettle } = context.state.market();
  if (step >= nextToSettle + STEP_RING + leadSteps) {
    return violation(
      'TX_STEP_TOO_FAR',
      `step ${step} cannot open until step ${step - STEP_RING - leadSteps} is settled`,
    );
  }

  return null;
}

/** Checks that the account is a member that has neither left nor been expelled. */
export function checkMember(context: BlockContext, account: number): Violation | null {
  if (account >= context.state.memberCount())
    return violation('TX_UNKNOWN_ACCOUNT', `no member ${accountName(account)}`);

  const { status } = context.state.member(account);
  if (status !== STATUS.active)
    return violation(
      'TX_EXPELLED',
      `${accountName(account)} ${status === STATUS.left ? 'has left' : 'was expelled'}`,
    );

  return null;
}

/** Checks that the account is an active member that is not suspended for the step. */
export function checkTrader(context: BlockContext, account: number, step: number): Violation | null {
  const refused = checkMember(context, account);
  if (refused) return refused;

  const { suspendedUntilStep } = context.state.member(account);
  return suspendedUntilStep > step
    ? violation('TX_SUSPENDED', `${accountName(account)} is suspended until step ${suspendedUntilStep}`)
    : null;
}

/** Checks that a member's orders and contracts in a step are all on one side and together fit its connection. */
export function checkHeadroom(
  context: BlockContext,
  use: Pick<BookUse, 'buyWh' | 'sellWh'>,
  wanted: { account: number; step: number; side: number; energyWh: number },
): Violation | null {
  const { account, step, side, energyWh } = wanted;
  // With both sides open a member could trade with itself, and be rewarded for it.
  if ((side === BID ? use.sellWh : use.buyWh) > 0) {
    return violation(
      'ORDER_BOTH_SIDES',
      `${accountName(account)} is on the other side of step ${step} already`,
    );
  }

  const limitWh = connectionLimitWh(context.genesis, context.state.member(account).connectionW);
  const usedWh = side === BID ? use.buyWh : use.sellWh;
  if (energyWh === 0 || usedWh + energyWh > limitWh) {
    return violation(
      'ORDER_ENERGY',
      `${energyWh} Wh requested with ${usedWh} Wh committed; the connection capacity is ${limitWh} Wh`,
    );
  }

  return null;
}

/** Checks that the member's balance and credit limit cover this cost on top of its existing reserves. */
export function checkCredit(context: BlockContext, account: number, costNanoEur: bigint): Violation | null {
  const { creditLimitNanoEur } = context.state.member(account);
  const reservedNanoEur = context.state.reservedNanoEur(account);
  const balanceNanoEur = context.ledger.balanceNanoEur(account);
  const freeNanoEur = balanceNanoEur + creditLimitNanoEur - reservedNanoEur;

  if (costNanoEur > freeNanoEur) {
    const money = (nanoEur: bigint) => amountText(nanoEur, localeOf(context.state.policy()).currency);
    return violation(
      'ORDER_CREDIT',
      `not enough credit: this may cost ${money(costNanoEur)}, but the balance is ${money(balanceNanoEur)}, the credit limit is ${money(creditLimitNanoEur)} and open orders reserve ${money(reservedNanoEur)}`,
    );
  }

  return null;
}

/** Adds to the reserve for a member's open orders and contracts; a negative amount releases it. */
export function reserve(context: BlockContext, account: number, amountNanoEur: bigint): void {
  if (amountNanoEur === 0n) return;
  context.state.setReservedNanoEur(account, context.state.reservedNanoEur(account) + amountNanoEur);
}
