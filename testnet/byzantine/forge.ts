/** The attacker's copy of the chain, and builders of blocks and transactions with a single defect. */
import { setImmediate } from 'node:timers/promises';
import {
  buildBody,
  type Execution,
  type ExecutionInput,
  executeBody,
  isViolation,
} from '../../node/chain/consensus/apply-block.ts';
import { createGenesisBlock, createGenesisState, genesisRoot } from '../../node/chain/consensus/genesis.ts';
import { type ChainRules, earliestTimestampMs, targetAfter } from '../../node/chain/consensus/header.ts';
import { type HeaderNode, linkHeader, marketClockMs } from '../../node/chain/consensus/header-chain.ts';
import { openSteps } from '../../node/chain/market/windows.ts';
import { createBody, decode, encode } from '../../node/chain/protocol/codec.ts';
import type { GenesisDocument } from '../../node/chain/protocol/genesis-file.ts';
import { headerMessage, type Signer, transactionMessage } from '../../node/chain/protocol/signing.ts';
import type { StateStore } from '../../node/chain/protocol/state-store.ts';
import {
  type Block,
  HeaderBody,
  type SignedHeader,
  type Transaction,
  type TransactionBody,
} from '../../node/chain/protocol/types.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  HeadersAnswer,
  HeadersRequest,
  MAX_BLOCKS,
  MAX_HEADERS,
  MAX_LOCATOR,
} from '../../node/chain/protocol/wire.ts';
import { signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { addToNonce, type Searcher } from '../../node/platform/miner/search.ts';
import { bytesFromBigint, equalBytes } from '../../node/platform/util/bytes.ts';
import { assert } from '../../node/platform/util/errors.ts';
import type { Rng } from '../../node/platform/util/rng.ts';

/** A few milliseconds of work. */
const HASHES_AT_ONCE = 16_384;
/** Maximum header requests to reach the tip. */
const MAX_ROUNDS = 64;

/** A block of the chain with the state after it. */
export interface Tip {
  node: HeaderNode;
  block: Block;
  state: StateStore;
}

type SendRequest = (protocol: string, bytes: Uint8Array) => Promise<Uint8Array>;

export interface Forge {
  readonly rules: ChainRules;
  readonly genesisTip: Tip;
  /** The admitted miner whose key is held; null: none. */
  readonly miner: { member: number; signer: Signer } | null;
  /** Follows the target's chain to its tip. */
  follow(request: SendRequest): Promise<void>;
  tip(): Tip;
  /** The block at a height of the followed chain. */
  at(height: number): Tip;
  /** A valid header body on `parent`, with `change` applied. */
  headerOn(parent: HeaderNode, change?: Partial<HeaderBody>): HeaderBody;
  /** Finds a nonce within the body's target, or `within` another, and signs with the miner's key, or with `signer`. */
  seal(body: HeaderBody, by?: { signer?: Signer; within?: bigint }): Promise<SignedHeader>;
  /** A header with a random nonce and an invalid signature. */
  unsealed(body: HeaderBody): SignedHeader;
  /** A valid empty block on `parent`, signed by the held miner. */
  blockOn(parent: Tip): Promise<Block>;
  /** The header body of that block. */
  rightBody(parent: Tip): HeaderBody;
  /** That block as a `Tip` to build on; `timestampMs` overrides the current time. */
  next(parent: Tip, timestampMs?: number): Promise<Tip>;
  /** An order for a step whose window is open; `change` overrides fields of the valid order. */
  order(account: number, change?: Partial<Pick<TransactionBody, 'sequence' | 'step'>>): TransactionBody;
  /** Signed for this chain, or for the one with the given genesis root. */
  signed(body: TransactionBody, signer: Signer, root?: Uint8Array): Transaction;
}

export interface ForgeOptions {
  document: GenesisDocument;
  minerSeed: Uint8Array | null;
  rng: Rng;
  searcher: Searcher;
  signal: AbortSignal;
  now(): number;
}

/** Finds a nonce with SHA-256(root(body) || nonce) within the target. Yields to the event loop periodically. */
async function findNonce(body: HeaderBody, options: ForgeOptions, within = body.target): Promise<Uint8Array> {
  const { searcher, rng, signal } = options;
  const bodyRoot = HeaderBody.hashTreeRoot(body);
  const target = bytesFromBigint(within, 32);
  const nonceStart = bytesFromBigint(BigInt(rng.below(2 ** 32)) << 96n, 32);

  for (;;) {
    signal.throwIfAborted();
    const { nonce, hashes } = searcher.search({ bodyRoot, target, nonceStart, maxHashes: HASHES_AT_ONCE });
    if (nonce !== null) return nonce;

    addToNonce(nonceStart, hashes);
    await setImmediate();
  }
}

function findMiner(options: ForgeOptions): Forge['miner'] {
  if (options.minerSeed === null) return null;
  const signer = signerFromSeed(options.minerSeed);
  const miner = options.document.genesis.miners.find(({ key }) => equalBytes(key, signer.publicKey));
  assert(miner !== undefined, 'the given key is that of an admitted miner');
  return { member: miner.member, signer };
}

function buildInput({ node, state }: Tip, author: number): ExecutionInput {
  return { parentState: state, clockMs: marketClockMs(node), height: node.height + 1, author };
}

export function createForge(options: ForgeOptions): Forge {
  const { genesis, nonce } = options.document;
  const { spacingMs } = genesis.params;

  // The target has already verified the chain that the forge follows.
  const rules: ChainRules = { genesis, genesisRoot: genesisRoot(genesis), verifier: { verify: () => true } };
  const state = createGenesisState(genesis);
  const first = createGenesisBlock(genesis, state, nonce);
  const main: Tip[] = [{ node: linkHeader(null, first.signedHeader), block: first, state }];
  const miner = findMiner(options);
  const author = miner?.member ?? genesis.miners[0]!.member;
  const tip = () => main[main.length - 1]!;

  const headerOn: Forge['headerOn'] = (parent, change = {}) => ({
    ...HeaderBody.defaultValue(),
    version: parent.signed.header.body.version,
    height: parent.height + 1,
    parent: parent.id,
    minersRoot: parent.signed.header.body.minersRoot,
    timestampMs: Math.max(earliestTimestampMs(parent, spacingMs), options.now()),
    target: targetAfter(parent, spacingMs),
    author,
    ...change,
  });

  const emptyOn = (parent: Tip): Execution => buildBody(rules, buildInput(parent, author), []).execution;

  const rightBody: Forge['rightBody'] = (parent) => {
    const { transactionsRoot, receiptsRoot, stateRoot, minersRoot } = emptyOn(parent);
    return headerOn(parent.node, { transactionsRoot, receiptsRoot, stateRoot, minersRoot });
  };

  const seal: Forge['seal'] = async (body, by = {}) => {
    const signer = by.signer ?? miner?.signer;
    assert(signer !== undefined, 'a miner signs the header');
    const header = { body, nonce: await findNonce(body, options, by.within) };
    return { header, signature: signer.sign(headerMessage(rules.genesisRoot, header)) };
  };

  return {
    rules,
    genesisTip: main[0]!,
    miner,
    follow: (request) => follow(rules, main, request),
    tip,
    at: (height) => main[Math.min(height, main.length - 1)]!,
    headerOn,
    seal,
    unsealed: (body) => ({
      header: { body, nonce: bytesFromBigint(BigInt(options.rng.below(2 ** 32)), 32) },
      signature: new Uint8Array(64).fill(1),
    }),
    rightBody,
    blockOn: async (parent) => ({ signedHeader: await seal(rightBody(parent)), transactions: [] }),
    async next(parent, timestampMs) {
      const right = rightBody(parent);
      const signedHeader = await seal({ ...right, timestampMs: timestampMs ?? right.timestampMs });
      const node = linkHeader(parent.node, signedHeader);
      return { node, block: { signedHeader, transactions: [] }, state: emptyOn(parent).state };
    },
    order(account, change = {}) {
      const { first: open, end } = openSteps(genesis, marketClockMs(tip().node));
      const payload = { side: 0, energyWh: 1 + options.rng.below(100), limitMicroEurPerKwh: 1 };
      return createBody({
        kind: 'order',
        step: Math.max(open, end - 1),
        account,
        sequence: genesis.params.orderQuota - 1,
        payload,
        ...change,
      });
    },
    signed: (body, signer, root = rules.genesisRoot) => ({
      body,
      signatures: [signer.sign(transactionMessage(root, body))],
    }),
  };
}

/** Fetches the headers after the last common block, then executes their bodies; drops an abandoned branch. */
async function follow(rules: ChainRules, main: Tip[], request: SendRequest): Promise<void> {
  for (let round = 0; ; round++) {
    assert(round < MAX_ROUNDS, 'the target gives the chain that it tells of');
    const locator = main
      .slice(-(MAX_LOCATOR - 1))
      .reverse()
      .map(({ node }) => node.id);
    if (main.length >= MAX_LOCATOR) locator.push(main[0]!.node.id);

    const asked = encode(HeadersRequest, { locator, limit: MAX_HEADERS });
    const headers = decode(HeadersAnswer, await request('headers', asked));
    assert(headers !== null, 'the target answers with headers');
    if (headers.length === 0) return;

    const forkId = headers[0]!.header.body.parent;
    const fork = main.findLastIndex(({ node }) => equalBytes(node.id, forkId));
    assert(fork >= 0, 'the headers follow the locator');
    main.length = fork + 1;

    for (let i = 0; i < headers.length; i += MAX_BLOCKS) {
      const before = main.length;
      await fetchBodies(rules, main, headers.slice(i, i + MAX_BLOCKS), request);
      // The target reorganised meanwhile, or its response was full: request headers again.
      if (main.length - before < Math.min(MAX_BLOCKS, headers.length - i)) break;
    }
  }
}

async function fetchBodies(
  rules: ChainRules,
  main: Tip[],
  headers: readonly SignedHeader[],
  request: SendRequest,
): Promise<void> {
  let node = main[main.length - 1]!.node;
  const wanted = headers.map((signed) => {
    node = linkHeader(node, signed);
    return node;
  });

  const ids = wanted.map(({ id }) => id);
  const blocks = decode(BlocksAnswer, await request('blocks', encode(BlocksRequest, ids)));
  assert(blocks !== null, 'the target answers with blocks');

  for (const [i, block] of blocks.entries()) {
    const input = buildInput(main.at(-1)!, wanted[i]!.author);

    const body = { transactions: block.transactions, isKnown: () => true };
    const execution = executeBody(rules, input, body);
    assert(!isViolation(execution), 'the target holds valid blocks');
    main.push({ node: wanted[i]!, block, state: execution.state });
  }
}
