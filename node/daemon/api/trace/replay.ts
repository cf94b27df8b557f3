/** Executes blocks outside the node's tree, in short turns, so that the node is neither changed nor held up. */
import { setImmediate } from 'node:timers/promises';
import {
  checkExecution,
  checkSignatures,
  type Execution,
  executeBody,
  isViolation,
} from '../../../chain/consensus/apply-block.ts';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import type { ChainRules } from '../../../chain/consensus/header.ts';
import { ancestorAt, type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Block } from '../../../chain/protocol/types.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { Lru } from '../../../platform/util/lru.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { findStoredState, readBaseState } from '../../store/chain/milestones.ts';
import { readBlock } from '../blocks.ts';
import { requireKept } from '../retention.ts';

const SIGNATURES_PER_TURN = 64;

interface Executed {
  node: HeaderNode;
  /** The state after `node`. */
  state: StateStore;
}

export interface Replay {
  readonly access: NodeAccess;
  /** The last valid blocks that were traced, by hash. The next block of a branch builds on one of them. */
  readonly traced: Lru<string, Executed>;
}

/** `execution` is null if it did not finish. A block whose roots are wrong has both. */
export interface Outcome {
  execution: Execution | null;
  violation: Violation | null;
}

/** The ids of the transactions with valid signatures, up to the first without. `executeBody` then reports that one. */
async function verifySignatures(rules: ChainRules, state: StateStore, block: Block): Promise<Set<string>> {
  const verified = new Set<string>();
  for (const [i, transaction] of block.transactions.entries()) {
    if (i % SIGNATURES_PER_TURN === 0) await setImmediate();
    if (checkSignatures(rules, state, transaction) !== null) break;
    verified.add(transactionIdHex(transaction));
  }
  return verified;
}

/** Executes a block on its parent's state, and compares the result with its header. */
export async function executeChild(
  rules: ChainRules,
  parent: Executed,
  block: Block,
  { isVerified = false } = {},
): Promise<Outcome> {
  const verified = isVerified ? null : await verifySignatures(rules, parent.state, block);
  await setImmediate();

  const { height, author } = block.signedHeader.header.body;
  const result = executeBody(
    rules,
    { parentState: parent.state, clockMs: marketClockMs(parent.node), height, author },
    { transactions: block.transactions, isKnown: (idHex) => verified?.has(idHex) ?? true },
  );
  if (isViolation(result)) return { execution: null, violation: result };
  return { execution: result, violation: checkExecution(block, result) };
}

/** The nearest block at or below `top` whose state is in memory or on disk. */
async function findStart({ access, traced }: Replay, top: HeaderNode): Promise<Executed> {
  const { chain } = access.core;

  for (let node = top; ; node = node.parent!) {
    const kept = traced.get(node.idHex)?.state ?? chain.keptState(node.idHex);
    if (kept !== undefined) return { node, state: kept };
    if (node.height === 0) return { node, state: createGenesisState(chain.rules.genesis) };

    // Of the pruned blocks, only the last has left its state.
    const isBase = node.height === chain.baseHeight() && chain.mainChainAt(node.height) === node;
    if (isBase) return { node, state: await readBaseState(access.store.raw, node) };
    requireKept(chain, node.height);

    const stored = await findStoredState(access.store.raw, node);
    if (stored !== null) return { node, state: stored };
  }
}

/** Reads a block of any branch. The tree forgets the body of a block that it refuses. */
async function readAnyBlock(access: NodeAccess, node: HeaderNode): Promise<Block> {
  return access.refusedBlocks().find(({ hash }) => hash === node.idHex)?.block ?? readBlock(access, node);
}

export function invalidAncestorError(
  { height, hash }: { height: number; hash: string },
  { code }: { code: string },
): WattmeshError {
  return new WattmeshError({
    code: 'TRACE_ANCESTOR_INVALID',
    message: `this block builds on block ${height}, which breaks the rule ${code} of this node's build`,
    remedy: `trace that block: wattmesh chain trace ${hash}`,
    details: { height, hash, rule: code },
  });
}

/** The state after a block of any branch. Throws HISTORY_NOT_KEPT, TRACE_ANCESTOR_INVALID, or a store's error. */
export async function executeUpTo(replay: Replay, top: HeaderNode): Promise<Executed> {
  const { access, traced } = replay;
  const { chain } = access.core;

  let last = await findStart(replay, top);
  while (last.node.height < top.height) {
    const node = ancestorAt(top, last.node.height + 1)!;
    const block = await readAnyBlock(access, node);

    // The node verified the main chain's signatures before it stored the blocks.
    const isVerified = chain.mainChainAt(node.height) === node;
    const { execution, violation } = await executeChild(chain.rules, last, block, { isVerified });
    if (violation !== null) throw invalidAncestorError({ height: node.height, hash: node.idHex }, violation);
    last = { node, state: execution!.state };
  }

  traced.set(top.idHex, last);
  return last;
}
