/** Fuzzes transaction validation: mempool admission, then the market rules on a live state. */

import {
  buildBody,
  type Execution,
  type ExecutionInput,
  executeBody,
  isViolation,
} from '../../../node/chain/consensus/apply-block.ts';
import type { ChainRules } from '../../../node/chain/consensus/header.ts';
import { marketClockMs } from '../../../node/chain/consensus/header-chain.ts';
import { DEFAULT_LIMITS } from '../../../node/chain/core/limits.ts';
import { createMempool, type Mempool } from '../../../node/chain/core/mempool.ts';
import { totalBalanceNanoEur } from '../../../node/chain/market/ledger.ts';
import { checkSupported } from '../../../node/chain/market/upgrade.ts';
import { decode, encode, slotKey, transactionId } from '../../../node/chain/protocol/codec.ts';
import type { StateStore } from '../../../node/chain/protocol/state-store.ts';
import { Transaction } from '../../../node/chain/protocol/types.ts';
import { equalBytes } from '../../../node/platform/util/bytes.ts';
import { edgesAfter, transactionFrom } from '../bodies.ts';
import { invariant, type OpenTarget, type Target } from '../interface.ts';
import { createReader, type Reader, randomInputs } from '../reader.ts';
import { onBothVersions, type World } from '../world.ts';

const MAX_TRANSACTIONS = 16;
const ROOTS = ['transactionsRoot', 'receiptsRoot', 'stateRoot', 'minersRoot'] as const;

/** Checks the invariants of every reachable state. */
export function checkState(state: StateStore): void {
  invariant(totalBalanceNanoEur(state) === 0n, 'the balances do not sum to zero');
  for (let member = 0; member < state.memberCount(); member++) {
    invariant(state.reservedNanoEur(member) >= 0n, `member ${member} has reserved less than nothing`);
  }
}

/** Offers the input's transactions to an empty mempool and returns the result codes. */
function offer(
  reader: Reader,
  mempool: Mempool,
  at: { rules: ChainRules; state: StateStore; clockMs: number },
): string[] {
  const codes: string[] = [];
  const sent: Transaction[] = [];
  while (reader.more() && codes.length < MAX_TRANSACTIONS) {
    const again = sent.length > 0 && reader.oneIn(8);
    const transaction = again ? reader.pick(sent) : transactionFrom(reader, at.rules, at.clockMs);
    sent.push(transaction);
    const { count } = mempool.stats();
    const admission = mempool.add(transaction, { ...at, nowMs: at.clockMs });
    const idHex = transactionId(transaction).toHex();
    const grown = mempool.stats().count - count;
    invariant(
      grown === (admission.outcome === 'added' ? 1 : 0),
      `${admission.outcome}, and ${grown} more wait`,
    );
    if (admission.outcome === 'added') {
      invariant(mempool.get(idHex)?.transaction === transaction, 'what was added does not wait');
      codes.push('added');
    } else codes.push(admission.outcome === 'known' ? 'known' : admission.violation.code);
  }
  const slots = mempool.list().map(({ transaction }) => slotKey(transaction.body));
  invariant(new Set(slots).size === slots.length, 'two transactions wait for one slot');
  invariant(mempool.stats().bytes <= DEFAULT_LIMITS.mempoolBytes, 'the mempool holds too many bytes');
  return codes;
}

/** Other nodes must accept a built block with the same roots, after decoding it and verifying signatures. */
function checkBuilt(
  rules: ChainRules,
  input: ExecutionInput,
  candidates: readonly Transaction[],
): { execution: Execution; refused: string[]; included: number } {
  const before = input.parentState.root();
  const { transactions, execution, refused } = buildBody(rules, input, candidates);
  const received = transactions.map((transaction) => decode(Transaction, encode(Transaction, transaction))!);
  const result = executeBody(rules, input, { transactions: received, isKnown: () => false });
  invariant(!isViolation(result), `its own body is refused: ${isViolation(result) ? result.code : ''}`);
  for (const name of ROOTS)
    invariant(equalBytes(result[name], execution[name]), `another ${name} on the second run`);
  invariant(equalBytes(input.parentState.root(), before), 'execution changed the parent state');
  checkState(execution.state);
  return {
    execution,
    refused: refused.map(({ violation }) => violation.code),
    included: transactions.length,
  };
}

function openTransactions(world: World): OpenTarget {
  // Three points on the chain: before the first gate, in the middle and at the end.
  const places = [3, 20, 40].map((height) => world.trunk[height - 1]!);
  const trusting: ChainRules = { ...world.rules, verifier: { verify: () => true } };
  return {
    seeds: randomInputs(1, 24, 240),
    run(input) {
      const reader = createReader(input);
      const { node, execution: start } = reader.pick(places);
      // Half of the inputs skip signature verification, so that they pass admission.
      const rules = reader.bool() ? trusting : world.rules;
      const clockMs = marketClockMs(node);
      const mempool = createMempool(rules);
      const codes = offer(reader, mempool, { rules, state: start.state, clockMs });
      const candidates = mempool.list().map(({ transaction }) => transaction);
      const first = checkBuilt(
        rules,
        { parentState: start.state, clockMs, height: 1, author: 0 },
        candidates,
      );
      codes.push(...first.refused, `included-${Math.min(4, first.included)}`);
      let { state } = first.execution;
      for (const edgeMs of edgesAfter(rules, clockMs)) {
        if (checkSupported(rules.genesis, state, edgeMs) !== null) break;
        // Pending transactions may be valid or invalid by then; the market must advance either way.
        const later = buildBody(
          rules,
          { parentState: state, clockMs: edgeMs, height: 1, author: 1 },
          candidates,
        );
        codes.push(...later.refused.map(({ violation }) => violation.code));
        state = later.execution.state;
        checkState(state);
        for (const { kind } of later.execution.receipts.trades) codes.push(`trade-${kind}`);
        if (later.execution.receipts.settlements.some(({ sharing }) => sharing?.nettedBoughtWh))
          codes.push('netted');
      }
      return [...new Set(codes)].join(' ').toLowerCase();
    },
  };
}

export const transactionTarget: Target = {
  name: 'transaction-validator',
  about:
    'mempool and market rules on a live state: what is built is accepted, money and energy are conserved',
  maxBytes: 512,
  briefRuns: 150,
  mustReach: [
    'added',
    'known',
    'tx_signature',
    'tx_window_closed',
    'tx_duplicate',
    'tx_over_quota',
    'order_energy',
    'reading_implausible',
    'trade-1',
    'trade-2',
    'tx_version',
    'v6-added',
    'v6-netted',
  ],
  open: () => onBothVersions(openTransactions),
};
