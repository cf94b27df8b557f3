/** Validates a transaction against the next block before it is included. */
import { checkSignatures } from '../../../chain/consensus/apply-block.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { nameSigners } from '../../../chain/consensus/signers.ts';
import type { PendingTransaction } from '../../../chain/core/mempool.ts';
import type { Core } from '../../../chain/core/node.ts';
import { type BlockContext, createBlockContext } from '../../../chain/market/context.ts';
import { checkTransaction } from '../../../chain/market/transactions.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';

/** Cached per core for its tip, so that a step's book is read once per block, not once per transaction. */
const unchanged = new WeakMap<Core, { tip: HeaderNode; context: BlockContext }>();

/** Returns the rule that a transaction would break in the next block, ignoring pending transactions. */
export function checkNext(core: Core, body: TransactionBody): Violation | null {
  const tip = core.chain.tip();
  let next = unchanged.get(core);
  if (next?.tip !== tip) {
    next = { tip, context: nextBlock(core) };
    unchanged.set(core, next);
  }

  return checkTransaction(next.context, body);
}

/** Checks a pending transaction against the tip's keys, which may have changed since it was signed. */
export function recheckSignatures({ chain, mempool }: Core, pending: PendingTransaction): Violation | null {
  const { transaction, idHex } = pending;
  const { state } = chain.execution(chain.tip());

  const isVerified = mempool.isKnown(idHex, nameSigners(chain.rules.genesis, state, transaction.body));
  return isVerified ? null : checkSignatures(chain.rules, state, transaction);
}

/** The next block's context, on a copy of the tip's state. */
export function nextBlock(core: Core, clockMs = core.clockMs()): BlockContext {
  const { chain } = core;
  const { genesis, genesisRoot } = chain.rules;
  const tip = chain.tip();
  const state = chain.execution(tip).state.fork();

  return createBlockContext({
    genesis,
    genesisRoot,
    state,
    clockMs,
    height: tip.height + 1,
    author: 0,
  });
}
