/** Sealed orders: a commitment until shortly before the gate, then a reveal. Unrevealed orders forfeit a deposit. */

import { ByteVectorType, ContainerType, type ValueOf } from '@chainsafe/ssz';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { accountName } from '../../protocol/accounts.ts';
import { payloadOf } from '../../protocol/codec.ts';
import { Uint16, Uint32 } from '../../protocol/ssz-basic.ts';
import { REVEAL_AUTHORS } from '../../protocol/state.ts';
import { Bytes32, OrderPayload, type TransactionBody } from '../../protocol/types.ts';
import type { BlockContext } from '../context.ts';
import { type Violation, violation } from '../violation.ts';
import { commitWindow, deliveryStartMs, revealWindow } from '../windows.ts';
import { checkOrderTerms, enterOrder } from './orders.ts';
import { checkCredit, checkTrader, checkWindow, type Rule, reserve } from './shared.ts';

/** The committed data: bound to chain, member and slot, so that a commitment cannot be copied. */
const SealedTerms = new ContainerType(
  {
    genesisRoot: Bytes32,
    step: Uint32,
    account: Uint32,
    sequence: Uint16,
    order: OrderPayload,
    salt: new ByteVectorType(32),
  },
  { typeName: 'SealedTerms' },
);

/** The commitment to an order: the root of its terms. `salt` is 32 random bytes, because orders are guessable. */
export function computeCommitment(terms: ValueOf<typeof SealedTerms>): Uint8Array {
  return SealedTerms.hashTreeRoot(terms);
}

const OPENED = new Uint8Array(32);

/** Position of a sealed order that was not revealed, or -1. */
function findHidden(context: BlockContext, body: TransactionBody): number {
  return context.state
    .sealed(body.step)
    .findIndex(
      ({ account, sequence, commitment }) =>
        account === body.account && sequence === body.sequence && !equalBytes(commitment, OPENED),
    );
}

function checkSealed(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account, sequence } = body;
  const { sealedOrders, orderQuota, depositNanoEur } = context.genesis.params;
  if (!sealedOrders) return violation('ORDER_NOT_OPEN_RULE', 'this community accepts only open orders');

  const refused =
    checkWindow(context, step, commitWindow(context.genesis, step)) ?? checkTrader(context, account, step);
  if (refused) return refused;

  if (sequence >= orderQuota) {
    return violation('TX_OVER_QUOTA', `sequence ${sequence}, the quota is ${orderQuota} orders per step`);
  }

  // A zero commitment marks an entry that was revealed.
  if (equalBytes(payloadOf(body, 'sealedOrder').commitment, OPENED)) {
    return violation('SEALED_COMMITMENT', 'the commitment must not be zero');
  }

  if (context.state.sealed(step).some((held) => held.account === account && held.sequence === sequence)) {
    return violation('TX_DUPLICATE', `order ${sequence} of ${accountName(account)} exists`);
  }

  // The deposit is forfeited if the order is never revealed.
  return checkCredit(context, account, depositNanoEur);
}

function checkReveal(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account, sequence } = body;
  const { order, salt } = payloadOf(body, 'reveal');

  const refused =
    checkWindow(context, step, revealWindow(context.genesis, step)) ?? checkTrader(context, account, step);
  if (refused) return refused;
  if (step < context.state.market().nextToClear) {
    return violation('REVEAL_LATE', `step ${step} was cleared`);
  }

  const position = findHidden(context, body);
  if (position < 0) {
    return violation('REVEAL_UNKNOWN', `${accountName(account)} has no sealed order ${sequence} to reveal`);
  }

  const { genesisRoot } = context;
  const commitment = computeCommitment({ genesisRoot, step, account, sequence, order, salt });
  if (!equalBytes(commitment, context.state.sealed(step)[position]!.commitment)) {
    return violation('REVEAL_MISMATCH', 'order and salt do not match the commitment');
  }

  return checkOrderTerms(context, body, order);
}

export const sealedOrderRule: Rule = {
  check: checkSealed,
  apply(context, body) {
    const { account, sequence } = body;
    const { commitment } = payloadOf(body, 'sealedOrder');

    context.state.pushSealed(body.step, { account, sequence, commitment });
    reserve(context, account, context.genesis.params.depositNanoEur);
  },
};

export const revealRule: Rule = {
  check: checkReveal,
  apply(context, body) {
    const { step, account, sequence } = body;
    const position = findHidden(context, body);

    context.state.setSealed(step, position, { account, sequence, commitment: OPENED });
    reserve(context, account, -context.genesis.params.depositNanoEur);
    enterOrder(context, body, payloadOf(body, 'reveal').order);
  },
};

/** Sealed orders of a step that were not revealed. */
export function listHiddenOrders({ state }: Pick<BlockContext, 'state'>, step: number) {
  return state.sealed(step).filter(({ commitment }) => !equalBytes(commitment, OPENED));
}

/** Market clock from which a step may clear: gate closure, or later while orders are unrevealed. */
export function clearDueMs(context: BlockContext, step: number): number {
  const startMs = deliveryStartMs(context.genesis, step);
  if (!context.genesis.params.sealedOrders || listHiddenOrders(context, step).length === 0) return startMs;

  // A miner could censor reveals, so clearing waits for blocks of three authors or the end of the reveal window.
  const authors = context.state.revealAuthors(step).length;
  return authors >= REVEAL_AUTHORS ? startMs : revealWindow(context.genesis, step).untilMs;
}

/** Records that the author of this block could include reveals. */
export function noteRevealAuthor(context: BlockContext): void {
  const { genesis, state, clockMs, author } = context;
  if (!genesis.params.sealedOrders) return;

  for (let step = state.market().nextToClear; revealWindow(genesis, step).fromMs <= clockMs; step++) {
    const authors = state.revealAuthors(step);
    if (state.sealed(step).length === 0 || authors.length >= REVEAL_AUTHORS || authors.includes(author))
      continue;

    state.addRevealAuthor(step, author);
  }
}
