/**
 * The core of a light node, for a home that cannot store or execute blocks. Headers, work, finality and fork choice are as
 * on a full node, and so are its events and effects. Everything else comes from full peers, which it does not trust.
 *
 * It asks one peer at a time to `follow` the chain (`following.ts`), and each block passes through these states:
 *
 * 1. Its header is valid, and its *facts*, which are the receipts and this member's transactions, match the header's
 *    roots (`check.ts`). It is then in `blocks`, with `reportedBy` naming the peer.
 * 2. `hasState`: the member's part of the state after it is proven too. A peer sends that only for its tip.
 * 3. A second peer has reported the member's transactions in it, and `reportedBy` is cleared. A proof shows that a
 *    transaction is in a block, but only a second report can show that one was left out.
 *
 * After a restart the node knows only headers and members, until a peer proves a state (`isProven`).
 *
 * Nothing is believed without a proof against a header, and a peer that sends a false one is banned. Reading a part of
 * the state that was not proven throws `LIGHT_DISABLED`, and never gives a default (`proven-state.ts`). The messages are
 * in docs/protocol.md, section 15.4.
 */

import type { Rng } from '../../../platform/util/rng.ts';
import type { ChainRules } from '../../consensus/header.ts';
import type { HeaderNode } from '../../consensus/header-chain.ts';
import { emptyReceipts } from '../../market/context.ts';
import { violation } from '../../market/violation.ts';
import type { BlockFacts, StateFacts } from '../../protocol/follow-wire.ts';
import type { KnownMembers } from '../../protocol/state-parts.ts';
import type { StateStore } from '../../protocol/state-store.ts';
import type { Block, SignedHeader } from '../../protocol/types.ts';
import { attempt } from '../attempt.ts';
import { type Chain, createChain } from '../chain.ts';
import { createExaminer } from '../deep-fork/downloads.ts';
import { createStrandingWatch } from '../deep-fork/stranding.ts';
import type { AbandonedBranch, CoreEvent, DisconnectedBlock } from '../events.ts';
import { createExcuses, mayBeOutdated } from '../excuses.ts';
import type { HeaderArchive } from '../header-archive.ts';
import { type CoreLimits, DEFAULT_LIMITS, MAX_REORG_DEPTH } from '../limits.ts';
import { createStats } from '../machine.ts';
import { createMempool } from '../mempool.ts';
import type { Core } from '../node.ts';
import { createReorgedTransactions } from '../reorged-transactions.ts';
import { recordSilence } from '../sync-status.ts';
import { FIRST_PATIENCE_MS, followNext, hasState, onFollowAnswer } from './following.ts';
import { createFullPeer, hasPruned, onProbeAnswer, probePeers, readSyncStatus } from './full-peers.ts';
import {
  clockMs,
  emit,
  findAccount,
  type LightBlock,
  type LightMachine,
  type RestoredBlock,
} from './machine.ts';
import { createMemberState, isProven, notStoredError } from './proven-state.ts';
import { rewindToDeepFork } from './rewind.ts';
import { NO_ACCOUNT } from './scope.ts';

export interface LightCoreOptions {
  rules: ChainRules;
  genesis: Block;
  genesisState: StateStore;
  /** The members of the genesis, with their root. */
  members: KnownMembers;
  archive?: HeaderArchive;
  /** No data is stored for blocks up to this height, because the node started from a checkpoint or pruned them. */
  baseHeight?: number;
  /** The main chain as stored, after the archive's top or the genesis, oldest first. */
  headers: SignedHeader[];
  /** Those of the stored blocks that hold transactions of the member. */
  ownBlocks?: readonly RestoredBlock[];
  finalHeight: number;
  /** Public key of the account; null: this node has no account. */
  accountKey: Uint8Array | null;
  /** The key that replaces it during a rotation. */
  nextAccountKey?: Uint8Array | undefined;
  rng: Rng;
  limits?: Partial<CoreLimits>;
  abandoned?: readonly AbandonedBranch[];
}

export interface LightCore extends Core {
  /** The proven facts of a recently received block. */
  facts(idHex: string): BlockFacts | undefined;
  /** The node's own account; `NO_ACCOUNT` until the node's key is known to be a member's. */
  account(): number;
  /** The state that was verified last, if it was requested for this account. */
  heldState(account: number): StateFacts | null;
}

/** Blocks below the tip that are kept in memory; the store has the facts of older ones. */
const RECENT_BLOCKS = 128;
/** A light node verifies only its own transactions, so it remembers as many as its outbox does. */
const KNOWN_TRANSACTIONS = 4096;

const never = (): never => {
  throw notStoredError('block bodies');
};

const LONGEST_SLEEP_MS = 60_000;

export function createLightCore(options: LightCoreOptions): LightCore {
  const machine = createMachine(options);

  const { mempool, peers, stats } = machine;
  return {
    chain: createQueryView(machine),
    mempool,
    facts: (idHex) => machine.blocks.get(idHex)?.facts ?? undefined,
    account: () => machine.account ?? NO_ACCOUNT,
    heldState: (account) => (machine.held?.account === account ? machine.held.facts : null),
    sync: {
      status: () => readSyncStatus(machine),
      hasPruned: (peer) => peers.has(peer) && hasPruned(peers.get(peer)!, machine.chain.bestHeader()),
    },
    excuses: createExcuses(
      (peer) => isOutdated(machine, peer),
      () => machine.now,
    ),
    clockMs: () => clockMs(machine),
    mining: () => false,
    author: () => null,
    repairsLeft: () => 0,
    stats: () => stats,
    omissions: () => ({ toleranceMs: 0, authors: [] }),
    sizes: () => ({
      ...machine.chain.sizes(),
      blocks: machine.blocks.size,
      pendingRequests: machine.asked.size,
    }),
    reportArrivals(isOn) {
      machine.reportsArrivals = isOn;
    },
    step(event, now) {
      machine.now = now;
      machine.effects = [];
      pruneBlocks(machine);
      handle(machine, event);

      if (machine.switchBatch === null) {
        catchUp(machine);
        advance(machine);
        machine.deepForks.resume(machine);
        machine.stranding.resume(machine);
      }

      const full = [...peers.values()].sort((a, b) => (a.peer < b.peer ? -1 : 1));
      const dueMs = Math.min(probePeers(machine), followNext(machine, full), now.monoMs + LONGEST_SLEEP_MS);
      emit(machine, { type: 'wake', atMonoMs: Math.max(dueMs, now.monoMs) });
      return machine.effects;
    },
  };
}

/**
 * Whether the node's keys and members may differ from the peer's. Until a full node has proven the state, the node has
 * only the members that it stored.
 */
function isOutdated(machine: LightMachine, peer: string): boolean {
  const { chain, peers } = machine;
  const { state } = chain.execution(chain.tip());
  return !isProven(state) || mayBeOutdated(machine, readSyncStatus(machine), peers.get(peer));
}

function createMachine(options: LightCoreOptions): LightMachine {
  const { rules, genesis, genesisState, headers, finalHeight, members, rng } = options;
  const last = headers.at(-1) ?? options.archive?.top().signed ?? genesis.signedHeader;
  const { height, transactionsRoot, receiptsRoot, stateRoot, minersRoot } = last.header.body;
  const state = height === 0 ? genesisState : createMemberState(members, rules.genesisRoot);
  const roots = { transactionsRoot, receiptsRoot, stateRoot, minersRoot };
  const execution = { state, receipts: emptyReceipts(), ...roots };

  const { archive, baseHeight = 0 } = options;
  const start = { genesis, archive, headers, execution, finalHeight, baseHeight };
  const chain = createChain(rules, start, {
    limits: { ...DEFAULT_LIMITS, ...options.limits },
    isLight: true,
    execute: never,
  });

  const begin = chain.tip();
  const restored = options.ownBlocks ?? [];
  const first = {
    node: begin,
    facts: null,
    block: { signedHeader: begin.signed, transactions: findRestored(restored, begin) },
    execution,
  };
  const accountKeys = [options.accountKey, options.nextAccountKey].flatMap((key) => (key ? [key] : []));

  const machine: LightMachine = {
    chain,
    mempool: createMempool(rules, { ...DEFAULT_LIMITS, knownTransactions: KNOWN_TRANSACTIONS }),
    deepForks: createExaminer(chain, (source) => rewindToDeepFork(machine, source)),
    stranding: createStrandingWatch(chain, () => machine.peers.values()),
    abandoned: options.abandoned ?? [],
    avoidedUntilMs: new Map(),
    rng,
    stats: createStats(),
    accountKeys,
    peers: new Map(),
    blocks: new Map([[begin.idHex, { ...first, hasState: height === 0, reportedBy: null }]]),
    restored,
    asked: new Map(),
    corrected: [],
    held: null,
    members,
    account: findAccount(members, accountKeys),
    lastPeer: '',
    patienceMs: FIRST_PATIENCE_MS,
    stalledSinceMs: null,
    now: { wallMs: 0, monoMs: 0 },
    effects: [],
    reportsArrivals: false,
    nextRequestId: 1,
    nextBatch: 1,
    trimmedAtBatch: 1,
    switchBatch: null,
  };

  for (const { transactions } of restored) for (const held of transactions) machine.mempool.include(held);
  return machine;
}

function findRestored(restored: readonly RestoredBlock[], node: HeaderNode): Block['transactions'] {
  return restored.find(({ idHex }) => idHex === node.idHex)?.transactions ?? [];
}

/** The chain as seen by queries: only reported data is available, and nothing is re-executed. */
function createQueryView({ chain, blocks }: LightMachine): Chain {
  return {
    ...chain,
    block: (idHex) => blocks.get(idHex)?.block,
    execution(node) {
      const known = blocks.get(node.idHex);
      if (known === undefined) throw notStoredError(`the state after block ${node.height}`);
      return known.execution;
    },
  };
}

function handle(machine: LightMachine, event: CoreEvent): void {
  switch (event.type) {
    case 'peerUp':
      // Reset the stall timer if other peers have pruned the needed blocks: this one may have them.
      if (readSyncStatus(machine).gap !== null) machine.stalledSinceMs = null;
      machine.peers.set(event.peer, createFullPeer(event.peer));
      return;
    case 'peerDown':
      machine.peers.delete(event.peer);
      for (const [id, { peer }] of machine.asked) if (peer === event.peer) machine.asked.delete(id);
      machine.deepForks.peerDown(event.peer);
      machine.stranding.peerDown(event.peer);
      return;
    case 'peerSilence':
      return recordSilence(machine.peers.get(event.peer), event.isSilent);
    case 'answer': {
      const asked = machine.asked.get(event.requestId);
      machine.asked.delete(event.requestId);
      machine.deepForks.onAnswer(event.requestId, event.bytes);
      machine.stranding.onAnswer(event.requestId, event.bytes);
      if (asked?.kind === 'follow') onFollowAnswer(machine, asked, event.bytes);
      if (asked?.kind === 'status' || asked?.kind === 'headers') onProbeAnswer(machine, asked, event.bytes);
      return;
    }
    case 'persisted':
      if (event.batch === machine.switchBatch) return emit(machine, { type: 'restart' });
      return machine.chain.persisted(event.batch);
    case 'request':
      return emit(machine, { type: 'respond', requestId: event.requestId, bytes: null });
    default:
      // Wake-ups, and events that concern only full nodes or the outbox.
      return;
  }
}

/**
 * Advances and stores the chain while the node is far behind. Full nodes prove only their tip's state, so these blocks
 * have none, and listeners, which need a state, are not notified.
 */
function catchUp(machine: LightMachine): void {
  const { chain } = machine;
  const best = chain.bestHeader();
  if (best.height - chain.tip().height < DEFAULT_LIMITS.headersAhead || hasState(machine, best)) return;

  const blocks = chain.advance(() => true).connected.map((node) => machine.blocks.get(node.idHex)!);
  const { execution } = machine.blocks.get(chain.tip().idHex)!;
  Object.assign(execution, { state: createMemberState(machine.members, chain.rules.genesisRoot) });
  updatePool(machine, blocks, []);
  persist(machine, blocks);
}

/** Moves to the best branch once the state after its last block is known, and notifies listeners. */
function advance(machine: LightMachine): void {
  const { chain, stats } = machine;
  const corrected = machine.corrected.splice(0).filter(({ node }) => chain.mainChainAt(node.height) === node);
  const change = hasState(machine, chain.bestHeader())
    ? chain.advance(() => true)
    : { connected: [], disconnected: [] };

  const { connected, disconnected } = change;
  if (disconnected.length > 0) {
    stats.reorganisations++;
    stats.blocksReplaced += disconnected.length;
    stats.deepestReorganisation = Math.max(stats.deepestReorganisation, disconnected.length);
  }

  if (connected.length + corrected.length > 0) {
    const blocks = connected.map((node) => machine.blocks.get(node.idHex)!);
    const orphans = disconnected.map((node) => ({
      node,
      transactions:
        machine.blocks.get(node.idHex)?.block.transactions ?? findRestored(machine.restored, node),
    }));
    updatePool(machine, [...corrected, ...blocks], orphans);
    emitTipChange(machine, [...corrected, ...blocks], orphans);
  }

  // The facts of blocks from before the start are not in memory, so a return to their branch must fetch them again.
  const isUnknown = ({ idHex }: HeaderNode) => !machine.blocks.get(idHex)?.facts;
  if (disconnected.some(isUnknown)) chain.forgetBranch(disconnected.at(-1)!);

  for (const { transaction, receivedMs } of machine.mempool.expire(clockMs(machine))) {
    const late = violation('TX_EXPIRED', 'its window closed before a block included it');
    emit(machine, { type: 'notify', notice: { type: 'dropped', transaction, violation: late, receivedMs } });
  }
}

/** Removes included transactions from the mempool, and re-adds those of disconnected blocks. */
function updatePool(
  machine: LightMachine,
  connected: readonly LightBlock[],
  disconnected: readonly DisconnectedBlock[],
): void {
  const { mempool, chain, now } = machine;
  const left = createReorgedTransactions();
  for (const { transactions } of disconnected) {
    for (const transaction of transactions) {
      mempool.release(transaction);
      const { state } = chain.execution(chain.tip());
      const at = { state, clockMs: clockMs(machine), nowMs: now.wallMs };
      const admission = attempt(machine, 'check a transaction', () => mempool.add(transaction, at));
      if (admission !== undefined) left.recordReadmission(transaction, admission);
    }
  }

  for (const { block } of connected) {
    for (const transaction of block.transactions) {
      mempool.include(transaction);
      left.recordInclusion(transaction);
    }
  }

  for (const notice of left.notices()) emit(machine, { type: 'notify', notice });
}

function persist(machine: LightMachine, blocks: readonly LightBlock[]): void {
  const { chain } = machine;
  const tip = chain.tip();
  const finalHeight = chain.final().height;
  const commit = { tipId: tip.id, tipHeight: tip.height, finalHeight, snapshotHeight: 0 };

  const batch = machine.nextBatch++;
  chain.persisting(batch);
  emit(machine, {
    type: 'persist',
    batch: {
      batch,
      // A copy: index entries are cached by block, and a second peer may add transactions to it.
      blocks: blocks.map(({ node, block, execution }) => ({
        node,
        block: { signedHeader: block.signedHeader, transactions: block.transactions },
        receipts: execution.receipts,
      })),
      snapshots: [],
      dropSnapshots: [],
      commit,
      authored: null,
      forgetAuthored: [],
    },
  });
}

function emitTipChange(
  machine: LightMachine,
  blocks: readonly LightBlock[],
  disconnected: DisconnectedBlock[],
): void {
  persist(machine, blocks);
  const finalHeight = machine.chain.final().height;
  const connected = blocks.map(({ node, block, execution }) => ({ node, block, execution }));
  emit(machine, { type: 'notify', notice: { type: 'tip', connected, disconnected, finalHeight } });
}

/**
 * Drops old blocks from memory. Runs at the event after a batch, because the store reads the batch's facts from
 * `blocks`.
 */
function pruneBlocks(machine: LightMachine): void {
  const { chain, blocks } = machine;
  if (machine.trimmedAtBatch === machine.nextBatch) return;
  machine.trimmedAtBatch = machine.nextBatch;

  chain.prune();
  const recent = chain.tip().height - RECENT_BLOCKS;
  const lowest = Math.max(Math.min(chain.final().height, recent), recent - MAX_REORG_DEPTH);
  for (const [idHex, { node }] of blocks) if (node.height < lowest) blocks.delete(idHex);
}
