/** Test fixtures for headers and blocks: signed transactions, mined blocks and header branches. */
import { describe, expect, it } from 'vitest';
import { loadBatchHasher } from '../../../platform/miner/native-hash.ts';
import { bytesFromBigint } from '../../../platform/util/bytes.ts';
import { createBlockContext } from '../../market/context.ts';
import {
  accountSigner,
  createTestGenesis,
  createTestMarket,
  createTestState,
  feederSigner,
  meterSigner,
  oracleSigner,
  regulatorSigner,
  type TestAccount,
  type TestCommunity,
  testVerifier,
} from '../../market/testing/helpers.ts';
import { applyTransaction } from '../../market/transactions.ts';
import type { Violation } from '../../market/violation.ts';
import { NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import { kindOf, payloadOf } from '../../protocol/codec.ts';
import { headerMessage, type Signer, transactionMessage } from '../../protocol/signing.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import {
  type Block,
  type Header,
  HeaderBody,
  type SignedHeader,
  type Transaction,
  type TransactionBody,
} from '../../protocol/types.ts';
import { BASE_VERSION, stateVersion } from '../../protocol/versions.ts';
import { buildBody, type Execution } from '../apply-block.ts';
import { encodeConflicts, NO_CONFLICTS, type SignedAgainst } from '../conflicts.ts';
import { createGenesisBlock, createGenesisState, genesisRoot } from '../genesis.ts';
import type { ChainRules } from '../header.ts';
import { earliestTimestampMs, targetAfter } from '../header.ts';
import { type HeaderNode, linkHeader, marketClockMs } from '../header-chain.ts';
import { encodeChangeSignal } from '../miner-set.ts';
import { FLOOR_TARGET } from '../target.ts';

export interface TestChain {
  rules: ChainRules;
  /** Node and state of the block at height 0. */
  genesisNode: HeaderNode;
  genesisState: StateStore;
}

export function createTestChain(given: TestCommunity = {}): TestChain {
  const genesis = createTestGenesis(given);
  const genesisState = createGenesisState(genesis);
  const block = createGenesisBlock(genesis, genesisState);
  return {
    rules: { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier },
    genesisNode: linkHeader(null, block.signedHeader),
    genesisState,
  };
}

/** The signers of a body; for regulators, the first `regulatorThreshold` of them. */
function signersOf({ genesis }: ChainRules, body: TransactionBody): Signer[] {
  const { account } = body;
  switch (kindOf(body)) {
    case 'reading':
      return [account === NETWORK_OPERATOR ? feederSigner() : meterSigner(account)];
    case 'observation':
      return [oracleSigner(account)];
    case 'contract':
      return [accountSigner(account), accountSigner(payloadOf(body, 'contract').buyer)];
    case 'admit':
    case 'admitWithLimit':
    case 'announce':
    case 'amend':
    case 'post':
    case 'suspend':
    case 'expel':
    case 'policy':
    case 'rotateKey':
    case 'upgrade':
    case 'authority':
      return Array.from({ length: genesis.regulatorThreshold }, (_, index) => regulatorSigner(index));
    default:
      return [accountSigner(account)];
  }
}

/** Signs with `signers`, by default the required ones; a registration must pass its own. */
export function signTransaction(
  rules: ChainRules,
  body: TransactionBody,
  signers: readonly Signer[] = signersOf(rules, body),
): Transaction {
  const message = transactionMessage(rules.genesisRoot, body);
  return { body, signatures: signers.map((signer) => signer.sign(message)) };
}

const { hashInto } = await loadBatchHasher();
const NONCES_PER_BATCH = 256;

/** Finds the least nonce whose hash is within the target: SHA-256(root(body) || nonce). */
export function findNonce(body: HeaderBody, wanted = true): Uint8Array {
  const root = HeaderBody.hashTreeRoot(body);
  const target = Buffer.from(bytesFromBigint(body.target, 32));
  const messages = Buffer.alloc(64 * NONCES_PER_BATCH);
  const hashes = Buffer.alloc(32 * NONCES_PER_BATCH);
  for (let i = 0; i < NONCES_PER_BATCH; i++) messages.set(root, 64 * i);
  for (let first = 0; ; first += NONCES_PER_BATCH) {
    for (let i = 0; i < NONCES_PER_BATCH; i++) messages.writeUInt32BE(first + i, 64 * i + 60);
    hashInto(messages, hashes);
    for (let i = 0; i < NONCES_PER_BATCH; i++) {
      const isWithin = hashes[32 * i]! <= target[0]! && target.compare(hashes, 32 * i, 32 * i + 32) >= 0;
      if (isWithin === wanted) return bytesFromBigint(BigInt(first + i), 32);
    }
  }
}

/** Signs a header as `author`, regardless of the author that it names. */
export function signHeader(rules: ChainRules, header: Header, author = header.body.author): SignedHeader {
  return { header, signature: accountSigner(author).sign(headerMessage(rules.genesisRoot, header)) };
}

/** A mined and signed header on a parent; `change` overrides fields of the valid header before mining. */
export function mineHeader(
  rules: ChainRules,
  parent: HeaderNode,
  change: Partial<HeaderBody> = {},
): SignedHeader {
  const { spacingMs } = rules.genesis.params;
  const body = {
    version: parent.signed.header.body.version,
    height: parent.height + 1,
    parent: parent.id,
    timestampMs: Math.max(parent.timestampMs + spacingMs, earliestTimestampMs(parent, spacingMs)),
    target: targetAfter(parent, spacingMs),
    author: 0,
    transactionsRoot: new Uint8Array(32),
    receiptsRoot: new Uint8Array(32),
    stateRoot: new Uint8Array(32),
    minersRoot: new Uint8Array(32),
    conflicts: NO_CONFLICTS,
    ...change,
  };
  return signHeader(rules, { body, nonce: findNonce(body) });
}

/** A node without work or signature, for rules that look at a branch only. */
export function fakeNode(
  parent: HeaderNode | null,
  fields: { author?: number; timestampMs?: number; target?: bigint; against?: SignedAgainst[] } = {},
): HeaderNode {
  const height = parent === null ? 0 : parent.height + 1;
  const body = {
    version: BASE_VERSION,
    height,
    parent: parent?.id ?? new Uint8Array(32),
    timestampMs: fields.timestampMs ?? (parent?.timestampMs ?? 0) + 2000,
    target: fields.target ?? parent?.target ?? FLOOR_TARGET,
    author: fields.author ?? 0,
    transactionsRoot: new Uint8Array(32),
    receiptsRoot: new Uint8Array(32),
    stateRoot: new Uint8Array(32),
    minersRoot: new Uint8Array(32),
    conflicts: encodeConflicts(height, fields.against ?? []),
  };
  return linkHeader(parent, {
    header: { body, nonce: new Uint8Array(32) },
    signature: new Uint8Array(64),
  });
}

/** A branch of fake nodes, one per author, on `root`. */
export function fakeBranch(root: HeaderNode | null, authors: readonly number[]): HeaderNode {
  let node = root ?? fakeNode(null);
  for (const author of authors) node = fakeNode(node, { author });
  return node;
}

/** A complete valid block on a parent. */
export function mineBlock(
  rules: ChainRules,
  on: { parent: HeaderNode; state: StateStore; timestampMs?: number; author?: number },
  candidates: readonly Transaction[] = [],
): { block: Block; node: HeaderNode; execution: Execution } {
  const { parent, state, author = 0 } = on;
  const input = { parentState: state, clockMs: marketClockMs(parent), height: parent.height + 1, author };
  const { transactions, execution } = buildBody(rules, input, candidates);
  const { transactionsRoot, receiptsRoot, stateRoot, minersRoot } = execution;
  const roots = { transactionsRoot, receiptsRoot, stateRoot, minersRoot };
  const time = on.timestampMs === undefined ? {} : { timestampMs: on.timestampMs };
  const signedHeader = mineHeader(rules, parent, {
    version: stateVersion(execution.state),
    author,
    ...time,
    conflicts: encodeChangeSignal(transactions) ?? NO_CONFLICTS,
    ...roots,
  });
  return { block: { signedHeader, transactions }, node: linkHeader(parent, signedHeader), execution };
}

/** Both sides of a rule: everything in `accepts` passes, everything in `rejects` is refused with the code. */
export interface RuleRow {
  code: string;
  accepts(): (Violation | null)[];
  rejects(): (Violation | null)[];
}

/** One test per row. */
export function describeRules(part: string, rows: readonly RuleRow[]): void {
  describe(part, () => {
    for (const row of rows) {
      it(`${row.code}: accepts what is just allowed, refuses what is just not`, () => {
        const accepted = row.accepts();
        const rejected = row.rejects();
        expect(accepted.length * rejected.length).toBeGreaterThan(0);
        expect(accepted.map((found) => found?.code ?? null)).toEqual(accepted.map(() => null));
        expect(rejected.map((found) => found?.code ?? null)).toEqual(rejected.map(() => row.code));
      });
    }
  });
}

/** The context of a market transaction. */
export interface MarketCase {
  community?: TestCommunity;
  account?: TestAccount;
  /** Clock relative to the start of step 0; defaults to just before it. */
  atMs?: number;
  height?: number;
  /** Additional state setup. */
  prepare?(state: StateStore): void;
  /** Transactions applied first, which must be accepted. */
  before?: readonly TransactionBody[];
}

/** A body, or a function that builds one from the genesis root, and its context. */
export type Case = readonly [
  body: TransactionBody | ((genesisRoot: Uint8Array) => TransactionBody),
  given?: MarketCase,
];

/** Applies the transaction rules to a case, without running due phases. */
function marketIs([body, given = {}]: Case): Violation | null {
  const genesis = createTestGenesis({ members: 3, miners: 1, ...given.community });
  const { startMs } = createTestMarket(genesis);
  const state = createTestState(genesis, given.account);
  given.prepare?.(state);
  const at = { clockMs: startMs(0) + (given.atMs ?? -1), height: given.height ?? 1, author: 0 };
  const context = createBlockContext({ genesis, genesisRoot: state.genesisRoot, state, ...at });
  for (const earlier of given.before ?? []) expect(applyTransaction(context, earlier)).toBeNull();
  return applyTransaction(context, typeof body === 'function' ? body(state.genesisRoot) : body);
}

/** A row of market transactions. */
export function marketRow(code: string, accepted: readonly Case[], rejected: readonly Case[]): RuleRow {
  return { code, accepts: () => accepted.map(marketIs), rejects: () => rejected.map(marketIs) };
}
