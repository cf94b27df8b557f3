/** Validates and builds block bodies: limits, order, signatures and roots around the market's `executeBlock`. */

import { equalBytes } from '../../platform/util/bytes.ts';
import type { BlockInput } from '../market/context.ts';
import { executeBlock } from '../market/pipeline.ts';
import { checkSupported } from '../market/upgrade.ts';
import { type Violation, violation } from '../market/violation.ts';
import { computeRoot } from '../protocol/batched-roots.ts';
import {
  blockId,
  compareTransactions,
  kindOf,
  payloadOf,
  slotKey,
  transactionIdHex,
  transactionsRoot,
} from '../protocol/codec.ts';
import { Receipts, type Receipts as ReceiptsValue } from '../protocol/receipts.ts';
import { headerMessage, transactionMessage, type Verifier, verifySignature } from '../protocol/signing.ts';
import type { StateStore } from '../protocol/state-store.ts';
import {
  type Block,
  type Genesis,
  type SignedHeader,
  type Transaction,
  Transactions,
} from '../protocol/types.ts';
import { stateVersion } from '../protocol/versions.ts';
import type { ChainRules } from './header.ts';
import { nameSigners, signersOf } from './signers.ts';
import { FLOOR_TARGET, isBelowTarget } from './target.ts';

/** The result of executing a body on a parent state. */
export interface Execution {
  readonly state: StateStore;
  readonly receipts: ReceiptsValue;
  readonly transactionsRoot: Uint8Array;
  readonly receiptsRoot: Uint8Array;
  readonly stateRoot: Uint8Array;
  readonly minersRoot: Uint8Array;
}

/** The parent state and block context for executing a body. */
export interface ExecutionInput {
  parentState: StateStore;
  clockMs: number;
  height: number;
  author: number;
}

/** Whether the signatures of a transaction were checked before against these keys (`nameSigners`). */
export type KnownSignatures = (idHex: string, signers: string) => boolean;

/** Verifies signatures against the keys before the block, unless already verified against the same keys. */
function checkSigned(
  rules: ChainRules,
  parentState: StateStore,
  transaction: Transaction,
  isKnown: KnownSignatures,
): Violation | null {
  const signers = nameSigners(rules.genesis, parentState, transaction.body);
  if (isKnown(transactionIdHex(transaction), signers)) return null;
  return checkSignatures(rules, parentState, transaction);
}

/** Turns a transaction's violation into that of its block. */
function blameTransaction(transactionIndex: number, { code, message }: Violation): Violation {
  return { code, message: `transaction ${transactionIndex}: ${message}`, transactionIndex };
}

function forkParent({ genesis, genesisRoot }: ChainRules, input: ExecutionInput): BlockInput {
  const { clockMs, height, author } = input;
  return { genesis, genesisRoot, state: input.parentState.fork(), clockMs, height, author };
}

function computeRoots(
  { state, receipts }: Pick<Execution, 'state' | 'receipts'>,
  transactions: readonly Transaction[],
): Execution {
  return {
    state,
    receipts,
    transactionsRoot: transactionsRoot(transactions),
    receiptsRoot: computeRoot(Receipts, receipts),
    stateRoot: state.root(),
    minersRoot: state.minersRoot(),
  };
}

/** Verifies a transaction's signatures against the keys in the state that it is applied to. */
export function checkSignatures(
  rules: { genesis: Genesis; genesisRoot: Uint8Array; verifier: Verifier },
  state: StateStore,
  transaction: Transaction,
): Violation | null {
  const { body, signatures } = transaction;
  const signers = signersOf(rules.genesis, state, body);
  if (signers === null) return violation('TX_UNKNOWN_ACCOUNT', 'no authorised signer');
  const { keys, needed } = signers;
  if (signatures.length !== needed) {
    return violation('TX_SIGNATURE', `${signatures.length} signatures, ${needed} are needed`);
  }

  const message = transactionMessage(rules.genesisRoot, body);
  let next = 0;
  for (const [i, signature] of signatures.entries()) {
    // With more keys than signatures, any key may be skipped, but the order must match.
    const spare = keys.length - needed + i;
    let found = false;
    while (!found && next <= spare) {
      found = verifySignature(rules.verifier, { publicKey: keys[next]!, message, signature });
      next++;
    }
    if (!found) return violation('TX_SIGNATURE', `signature ${i} does not match the required key`);
  }

  return kindOf(body) === 'evidence' ? checkEvidence(rules, state, payloadOf(body, 'evidence')) : null;
}

/** Checks that both blocks have valid proof of work and are signed by the miner that they name. */
function checkEvidence(
  rules: { genesis: Genesis; genesisRoot: Uint8Array; verifier: Verifier },
  state: StateStore,
  evidence: { first: SignedHeader; second: SignedHeader },
): Violation | null {
  const miners = state.miners();
  for (const { header, signature } of [evidence.first, evidence.second]) {
    const miner = miners.find(({ member }) => member === header.body.author);
    const message = headerMessage(rules.genesisRoot, header);
    if (
      miner === undefined ||
      !isBelowTarget(blockId(header), header.body.target) ||
      header.body.target > FLOOR_TARGET ||
      !verifySignature(rules.verifier, { publicKey: miner.key, message, signature })
    ) {
      return violation('EVIDENCE_NONE', 'a block lacks proof of work or a miner signature');
    }
  }
  return null;
}

/**
 * The body checks that need no execution: limits, canonical order, and signatures against the keys before the block.
 */
function checkBody(
  rules: ChainRules,
  parentState: StateStore,
  body: { transactions: readonly Transaction[]; isKnown: KnownSignatures },
): Violation | null {
  const { maxBlockTransactions, maxBlockBytes } = rules.genesis.params;
  const { transactions, isKnown } = body;
  if (transactions.length > maxBlockTransactions) {
    return violation(
      'BLOCK_TOO_MANY',
      `${transactions.length} transactions, ${maxBlockTransactions} are allowed`,
    );
  }

  const bytes = bodyBytes(transactions);
  if (bytes > maxBlockBytes) return violation('BLOCK_BYTES', `${bytes} bytes, ${maxBlockBytes} are allowed`);

  // The order is strict, so a body has one encoding and holds no slot twice.
  for (let i = 1; i < transactions.length; i++) {
    if (compareTransactions(transactions[i - 1]!, transactions[i]!) >= 0) {
      return violation('BLOCK_ORDER', `transaction ${i} is out of canonical order`);
    }
  }

  for (const [i, transaction] of transactions.entries()) {
    const refused = checkSigned(rules, parentState, transaction, isKnown);
    if (refused) return blameTransaction(i, refused);
  }
  return null;
}

/** Executes given transactions; the first that breaks a rule makes the body invalid. */
export function executeBody(
  rules: ChainRules,
  input: ExecutionInput,
  body: { transactions: readonly Transaction[]; isKnown: KnownSignatures },
): Execution | Violation {
  // A node that lacks the rules of a due upgrade must stop at that block.
  const malformed =
    checkSupported(rules.genesis, input.parentState, input.clockMs) ??
    checkBody(rules, input.parentState, body);
  if (malformed) return malformed;

  const executed = executeBlock(forkParent(rules, input), (apply) => {
    for (const [i, transaction] of body.transactions.entries()) {
      const refused = apply(transaction.body);
      if (refused) return blameTransaction(i, refused);
    }
    return null;
  });
  return executed.outcome ?? computeRoots(executed, body.transactions);
}

/**
 * Selects, in canonical order, the candidates that fit the limits and break no rule, and executes them. `refused` lists
 * those that break a rule, for the mempool to drop, including any signed by a key that has since been replaced.
 */
export function buildBody(
  rules: ChainRules,
  input: ExecutionInput,
  candidates: readonly Transaction[],
  isKnown: KnownSignatures = () => true,
): {
  transactions: Transaction[];
  execution: Execution;
  refused: { transaction: Transaction; violation: Violation }[];
} {
  const { maxBlockTransactions, maxBlockBytes } = rules.genesis.params;
  const transactions: Transaction[] = [];
  const refused: { transaction: Transaction; violation: Violation }[] = [];
  const slots = new Set<string>();
  let bytes = BLOCK_OVERHEAD_BYTES;

  const executed = executeBlock(forkParent(rules, input), (apply) => {
    for (const transaction of [...candidates].sort(compareTransactions)) {
      if (transactions.length === maxBlockTransactions) break;
      const size = transactionBytes(transaction);
      const slot = slotKey(transaction.body);
      // A transaction that does not fit breaks no rule, so it is skipped and not refused.
      if (slots.has(slot) || bytes + size > maxBlockBytes) continue;

      const broken = checkSigned(rules, input.parentState, transaction, isKnown) ?? apply(transaction.body);
      if (broken) {
        refused.push({ transaction, violation: broken });
      } else {
        slots.add(slot);
        transactions.push(transaction);
        bytes += size;
      }
    }
  });

  return { transactions, execution: computeRoots(executed, transactions), refused };
}

/** Header, signature and offsets of an encoded block, rounded up. */
const BLOCK_OVERHEAD_BYTES = 512;

/** Encoded size of a transaction inside a block, its offset included. */
export function transactionBytes(transaction: Transaction): number {
  let bytes = sizes.get(transaction);
  if (bytes === undefined) {
    bytes = Transactions.elementType.value_serializedSize(transaction) + 4;
    sizes.set(transaction, bytes);
  }
  return bytes;
}

/** Size cache by transaction: the mempool, the template and the block each need it. */
const sizes = new WeakMap<Transaction, number>();

/** Size of a block of these transactions, as the limit counts it. */
export function bodyBytes(transactions: readonly Transaction[]): number {
  return transactions.reduce((sum, transaction) => sum + transactionBytes(transaction), BLOCK_OVERHEAD_BYTES);
}

/** Compares the body's roots with the header's. Returns null if the block is valid. */
export function checkExecution(block: Block, execution: Execution): Violation | null {
  const { body } = block.signedHeader.header;
  const version = stateVersion(execution.state);
  // The header check cannot tell whether a higher version was authorised.
  if (body.version !== version) {
    return violation('BLOCK_VERSION', `version ${body.version}, execution gives ${version}`);
  }

  for (const name of ['transactionsRoot', 'receiptsRoot', 'stateRoot', 'minersRoot'] as const) {
    if (!equalBytes(body[name], execution[name])) {
      return violation(
        `BLOCK_${ROOT_CODES[name]}`,
        `${name} ${body[name].toHex()}, execution gives ${execution[name].toHex()}`,
      );
    }
  }
  return null;
}

const ROOT_CODES = {
  transactionsRoot: 'TRANSACTIONS_ROOT',
  receiptsRoot: 'RECEIPTS_ROOT',
  stateRoot: 'STATE_ROOT',
  minersRoot: 'MINERS_ROOT',
} as const;

export function isViolation(result: Execution | Violation): result is Violation {
  return 'code' in result;
}
