/** Validates a write against the tip, with its signer's waiting transactions applied. */

import { ifStored } from '../../chain/core/light/proven-state.ts';
import { checkWindow, DECREE_SEQUENCES } from '../../chain/core/mempool.ts';
import { checkTransactionVersion } from '../../chain/market/rules/upgrade.ts';
import { applyTransaction, checkTransaction } from '../../chain/market/transactions.ts';
import { type Violation, violation } from '../../chain/market/violation.ts';
import { kindOf } from '../../chain/protocol/codec.ts';
import { isDecree } from '../../chain/protocol/kinds.ts';
import type { TransactionBody } from '../../chain/protocol/types.ts';
import { nextBlock, recheckSignatures } from '../store/chain/next-block.ts';
import { advanceToWindow, applyWaiting } from '../store/chain/waiting.ts';
import { type NodeAccess, tipState } from './node-access.ts';

/** The rule that a member's or applicant's write would break. What a light node cannot tell is left to its peers. */
export function checkWrite(access: NodeAccess, body: TransactionBody): Violation | null {
  const { core } = access;
  const state = tipState(access);

  return (
    checkTransactionVersion(state, body) ??
    checkWindow(core.chain.rules, state, body, core.clockMs()) ??
    ifStored(() => checkTransaction(applyWaiting(core, body), body)) ??
    null
  );
}

/** How many decrees must be included before one with this sequence; negative if that sequence number has passed. */
export function queuePosition(access: NodeAccess, sequence: number): number {
  const turns = (sequence - tipState(access).market().adminSequence + DECREE_SEQUENCES) % DECREE_SEQUENCES;
  return turns < DECREE_SEQUENCES / 2 ? turns : turns - DECREE_SEQUENCES;
}

/** Applies decrees by their numbers, as if every gap were filled. Returns those that fail; of two rivals, the later. */
export function tryDecrees(
  access: NodeAccess,
  bodies: readonly TransactionBody[],
): Map<TransactionBody, Violation> {
  const failures = new Map<TransactionBody, Violation>();
  if (bodies.length === 0) return failures;

  const context = nextBlock(access.core);
  const turns = bodies.map((body) => ({ body, turn: queuePosition(access, body.sequence) }));
  let previous: TransactionBody | undefined;

  for (const { body, turn } of turns.sort((a, b) => a.turn - b.turn)) {
    const { sequence } = body;
    if (previous?.sequence === sequence) {
      failures.set(
        body,
        violation('ADMIN_SEQUENCE', `a pending ${kindOf(previous)} action has sequence ${sequence}`),
      );
      continue;
    }

    // Each may get a block of its own, so the limits of one block do not add up.
    context.receipts.actions.length = 0;
    if (turn >= 0) context.state.setMarket({ adminSequence: sequence });

    const broken = applyTransaction(advanceToWindow(access.core, context, body), body);
    if (broken === null) previous = body;
    else failures.set(body, broken);
  }

  return failures;
}

/** The mempool's decrees, each with the rule that it breaks by now. Only a miner drops those from its mempool. */
export function reviewDecrees(
  access: NodeAccess,
): { idHex: string; body: TransactionBody; broken: Violation | null; isBehindGap: boolean }[] {
  const { core } = access;
  const decrees = core.mempool
    .list()
    .filter(({ transaction }) => isDecree(kindOf(transaction.body)))
    .map((pending) => ({
      idHex: pending.idHex,
      body: pending.transaction.body,
      broken: recheckSignatures(core, pending),
    }));

  const failures = tryDecrees(
    access,
    decrees.filter(({ broken }) => broken === null).map(({ body }) => body),
  );
  const valid = decrees.filter(({ body, broken }) => broken === null && !failures.has(body));
  const turns = new Set(valid.map(({ body }) => queuePosition(access, body.sequence)));
  let gap = 0;
  while (turns.has(gap)) gap++;

  return decrees.map((decree) => ({
    ...decree,
    broken: failures.get(decree.body) ?? decree.broken,
    isBehindGap: queuePosition(access, decree.body.sequence) > gap,
  }));
}
