/** Handles blocks from peers: gossiped, synced, and deferred because of a future timestamp. */

import { equalBytes } from '../../platform/util/bytes.ts';
import type { HeaderNode } from '../consensus/header-chain.ts';
import { violation } from '../market/violation.ts';
import { announce, BlockAnnouncement, reconstructBlock } from '../protocol/announcement.ts';
import { blockId, decode, transactionIdHex, transactionsRoot } from '../protocol/codec.ts';
import type { Block, SignedHeader } from '../protocol/types.ts';
import { reportBlock } from './arrivals.ts';
import { attempt } from './attempt.ts';
import { withVerifiedSignature } from './block-tree.ts';
import { endsBelowDeepFork } from './deep-fork/search.ts';
import { ifReadable } from './header-archive.ts';
import type { HeaderResult } from './headers.ts';
import { advance, emit, type IncompleteAnnouncement, type Machine, penalise } from './machine.ts';
import { PENALTY } from './penalties.ts';
import { checkSharedKey } from './shared-key.ts';
import { ACCEPT, type Arrival, DEFERRED, ignore, type Judgement, reject } from './verdicts.ts';

/** Adds an announced block, and tells gossip whether to relay it. */
export function onBlockGossip(
  machine: Machine,
  message: { messageId: string; from: string; bytes: Uint8Array },
): void {
  const { messageId, from } = message;
  const announcement = decode(BlockAnnouncement, message.bytes);
  if (announcement === null) return emitVerdict(machine, message, reject('malformed'));

  const judgement = receiveBlock(machine, announcement, { peer: from, via: 'gossip' });
  if (judgement.verdict === 'defer') keepIncomplete(machine, { announcement, messageId, from });
  else emitVerdict(machine, message, judgement);
  advance(machine);
}

function emitVerdict(
  machine: Machine,
  { messageId, from }: { messageId: string; from: string },
  judgement: Judgement,
): void {
  emit(machine, { type: 'verdict', topic: 'block', messageId, from, ...judgement });
}

function receiveBlock(
  machine: Machine,
  announcement: BlockAnnouncement,
  source: Pick<Arrival, 'peer' | 'via'>,
): Judgement | typeof DEFERRED {
  const judgement = addBlock(machine, announcement, source.peer);

  // Sync always fetches a header before its block.
  const isRequested = source.via === 'sync' && judgement.reason === 'known-header';
  reportBlock(machine, announcement.signedHeader, source, isRequested ? ACCEPT : judgement);
  return judgement;
}

/**
 * Adds a block's header and body. The verdict needs no execution, so relay is not delayed. If transactions are unknown,
 * the verdict waits for the body, which any relaying peer has.
 */
function addBlock(
  machine: Machine,
  announcement: BlockAnnouncement,
  from: string,
): Judgement | typeof DEFERRED {
  const { chain, sync, futureBlocks } = machine;
  const { signedHeader } = announcement;
  const { parent: parentId, author } = signedHeader.header.body;
  const parent = chain.node(parentId.toHex());
  const hasSibling = parent !== undefined && chain.hasChildBy(parent, author);

  const result = addHeader(machine, signedHeader);
  switch (result.outcome) {
    case 'orphan':
      sync.askHeaders(from);
      return ignore('orphan');
    case 'later':
      futureBlocks.push({ announcement, from, dueWallMs: result.dueMs });
      if (futureBlocks.length > machine.limits.futureBlocks) futureBlocks.shift();
      return ignore('future');
    case 'deep':
    case 'stale':
    case 'check-failed':
      return ignore(result.outcome);
    case 'invalid':
      // Blocks are relayed before execution, so the sender may not know yet that the parent is invalid.
      if (result.violation.code === 'BLOCK_PARENT_INVALID') return ignore(result.violation.code);
      penalise(machine, from, PENALTY.fatal, result.violation);
      return reject(result.violation.code);
    default: {
      // A main-chain block is already executed: its body is on disk or pruned.
      const isOld = chain.mainChainAt(result.node.height) === result.node;
      if (isOld || chain.block(result.node.idHex) !== undefined) return ignore('known');

      // Relay one block per author and parent. Further ones are only stored, since others may build on them.
      const shouldRelay = result.outcome === 'added' && !hasSibling;
      const block = attempt(machine, 'check a block', () =>
        assembleBlock(announcement, machine.mempool.find),
      );
      if (block === undefined) return ignore('check-failed');
      if (block === null) {
        sync.recordAnnouncement(from, result.node);
        return shouldRelay ? DEFERRED : ignore('incomplete');
      }

      const refused = chain.addBody(result.node, block);
      if (refused) {
        penalise(machine, from, PENALTY.major, refused);
        return reject(refused.code);
      }

      validateIncomplete(machine, result.node, block);
      if (shouldRelay) return ACCEPT;
      return ignore(result.outcome === 'added' ? 'second-block' : 'known-header');
    }
  }
}

/** Reconstructs a block and caches its root, so that a peer's transactions are hashed before the chain changes. */
function assembleBlock(announcement: BlockAnnouncement, find: Machine['mempool']['find']): Block | null {
  const block = reconstructBlock(announcement, find);
  if (block !== null) transactionsRoot(block.transactions);
  return block;
}

function addHeader(machine: Machine, signed: SignedHeader): HeaderResult {
  const { chain, producer, now } = machine;
  const result = chain.addHeader(signed, now.wallMs, machine);
  if (result.outcome === 'added' && producer?.restoreGuard(result.node)) checkSharedKey(machine, result.node);
  return result;
}

/** Holds an announcement with missing transactions until its body arrives; evicts the oldest first. */
function keepIncomplete(machine: Machine, incomplete: IncompleteAnnouncement): void {
  const { incompleteBlocks, limits } = machine;
  incompleteBlocks.set(blockId(incomplete.announcement.signedHeader.header).toHex(), incomplete);
  if (incompleteBlocks.size <= limits.incompleteBlocks) return;

  const [idHex, oldest] = incompleteBlocks.entries().next().value!;
  incompleteBlocks.delete(idHex);
  concludeIncomplete(machine, oldest, ignore('incomplete'));
}

function concludeIncomplete(
  machine: Machine,
  incomplete: IncompleteAnnouncement,
  judgement: Judgement,
): void {
  reportBlock(
    machine,
    incomplete.announcement.signedHeader,
    { peer: incomplete.from, via: 'gossip' },
    judgement,
  );
  emitVerdict(machine, incomplete, judgement);
}

/** Validates a held announcement against the body, so that one listing other transactions is not relayed. */
function validateIncomplete(machine: Machine, node: HeaderNode, { transactions }: Block): void {
  const incomplete = machine.incompleteBlocks.get(node.idHex);
  if (incomplete === undefined) return;
  machine.incompleteBlocks.delete(node.idHex);

  const { announcement, from } = incomplete;
  const byId = new Map(transactions.map((transaction) => [transactionIdHex(transaction), transaction]));
  const reconstructed = attempt(machine, 'check a block', () =>
    assembleBlock(announcement, (idHex) => byId.get(idHex)),
  );
  if (reconstructed === undefined) return concludeIncomplete(machine, incomplete, ignore('check-failed'));

  const matchesBody =
    reconstructed !== null &&
    equalBytes(transactionsRoot(reconstructed.transactions), node.signed.header.body.transactionsRoot);

  if (!matchesBody) {
    penalise(
      machine,
      from,
      PENALTY.major,
      violation('PEER_BLOCKS', 'block transactions differ from the announcement'),
    );
  }
  concludeIncomplete(machine, incomplete, matchesBody ? ACCEPT : reject('PEER_BLOCKS'));
}

/** Adds the blocks that sync requested, and penalises a peer that sent others. */
export function onBlocksAnswer(
  machine: Machine,
  answer: { peer: string; blocks: Block[]; asked: string[] },
): void {
  const { peer, blocks, asked } = answer;
  if (blocks.some((block, i) => blockId(block.signedHeader.header).toHex() !== asked[i])) {
    machine.sync.recordFailure(peer);
    return penalise(machine, peer, PENALTY.major, violation('PEER_BLOCKS', 'peer sent unrequested blocks'));
  }

  for (const block of blocks) {
    if (!repairBlock(machine, block)) receiveBlock(machine, announce(block), { peer, via: 'sync' });
  }
  advance(machine);
}

/** Rewrites a damaged block from memory if possible; otherwise queues it for download from a peer. */
export function onDamaged(machine: Machine, height: number): void {
  const { chain, repairs } = machine;
  const node = ifReadable(() => chain.mainChainAt(height));
  if (!node || height <= chain.baseHeight()) return;

  const block = chain.block(node.idHex);
  if (block !== undefined) emit(machine, { type: 'repaired', node, block });
  else repairs.set(node.idHex, node);
}

/** Passes the replacement of a damaged block to the host. Returns false if the block replaces none. */
function repairBlock(machine: Machine, block: Block): boolean {
  const node = machine.repairs.get(blockId(block.signedHeader.header).toHex());
  if (node === undefined) return false;
  if (!equalBytes(transactionsRoot(block.transactions), node.signed.header.body.transactionsRoot))
    return false;

  machine.repairs.delete(node.idHex);
  emit(machine, { type: 'repaired', node, block: withVerifiedSignature(node, block) });
  return true;
}

/** Adds a peer's headers, up to the first that cannot be linked. */
export function onHeadersAnswer(
  machine: Machine,
  answer: { peer: string; headers: SignedHeader[]; asked: string[] },
): void {
  const { peer, headers, asked } = answer;
  let added = 0;
  let last: HeaderNode | null = null;

  for (const signed of headers) {
    const result = addHeader(machine, signed);
    if (result.outcome === 'added') added++;
    // A peer answers with its main chain, which it has executed.
    if (result.outcome === 'invalid') penalise(machine, peer, PENALTY.fatal, result.violation);
    if (result.outcome === 'known' && machine.chain.isInvalid(result.node.idHex)) {
      penalise(
        machine,
        peer,
        PENALTY.fatal,
        violation('BLOCK_PARENT_INVALID', 'peer chain contains an invalid block'),
      );
      break;
    }
    // A block named in the locator may have been pruned since the request.
    if (result.outcome === 'orphan' && !asked.includes(signed.header.body.parent.toHex())) {
      penalise(
        machine,
        peer,
        PENALTY.minor,
        violation('PEER_HEADERS', 'the headers do not follow the locator'),
      );
    }
    if (result.outcome === 'later') machine.sync.markDeferred(peer);
    if (result.outcome === 'deep') machine.deepForks.examine(peer);
    if (result.outcome !== 'added' && result.outcome !== 'known') break;
    last = result.node;
  }

  if (last !== null) machine.sync.recordHeaders(peer, last, added);
  if (endsBelowDeepFork(machine.chain, headers, last)) machine.deepForks.examine(peer);
  if (added === 0) machine.sync.clearStatus(peer);
  advance(machine);
}

/** Retries deferred blocks that are now due. */
export function retryFutureBlocks(machine: Machine): void {
  if (machine.futureBlocks.length === 0) return;

  const { wallMs } = machine.now;
  const due = machine.futureBlocks.filter((entry) => entry.dueWallMs <= wallMs);
  if (due.length === 0) return;

  machine.futureBlocks = machine.futureBlocks.filter((entry) => entry.dueWallMs > wallMs);
  for (const { announcement, from } of due) receiveBlock(machine, announcement, { peer: from, via: 'retry' });
  advance(machine);
}
