/** Re-execution of the stored chain from genesis: every body, signature, phase and root. */

import { checkExecution, executeBody, isViolation } from '../../../chain/consensus/apply-block.ts';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { checkHeader } from '../../../chain/consensus/header.ts';
import { ancestorAt, type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { Receipts } from '../../../chain/protocol/receipts.ts';
import { deserializeState } from '../../../chain/protocol/state-store.ts';
import type { Block } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { ChainStore } from './chain-store.ts';
import { findMilestone, type Milestone } from './milestones.ts';

export interface ChainVerification {
  ok: boolean;
  checked: number;
  /** Block and state that the check ended with. */
  hash: string;
  stateRoot: string;
  firstFailure: { height: number; hash: string; rule: string; message: string } | null;
}

/** Blocks executed between yields to the event loop. */
const BLOCKS_PER_TURN = 8;

/** A store that could not reopen on a full disk fails every read, which says nothing of its records. */
function isRecordFault(error: unknown): error is WattmeshError {
  return error instanceof WattmeshError && error.code !== 'STORE_NO_SPACE';
}

/** The genesis state, or the state after the last pruned block. */
async function loadReplayStart(chain: Chain, store: ChainStore): Promise<Milestone | string> {
  const node = chain.mainChainAt(chain.baseHeight())!;
  if (node.height === 0) return { state: createGenesisState(chain.rules.genesis), node };

  try {
    const bytes = await store.snapshot(node.height, node.id);
    const state = bytes === null ? null : deserializeState(bytes);
    const isRight = state !== null && equalBytes(state.root(), node.signed.header.body.stateRoot);
    return isRight ? { state, node } : 'its post-state is not on disk';
  } catch (error) {
    if (!isRecordFault(error)) throw error;
    return error.message;
  }
}

/**
 * Re-executes the unpruned main chain up to a height, reading every block from disk. With `shouldRepair`, missing or corrupt
 * receipts are rewritten from the execution result.
 */
export async function verifyChain(
  chain: Chain,
  store: ChainStore,
  options: { from?: Milestone | null; to: number; shouldRepair: boolean; signal?: AbortSignal | undefined },
): Promise<ChainVerification> {
  const beginning = options.from ?? (await loadReplayStart(chain, store));
  if (typeof beginning === 'string') {
    const { height, idHex: hash, signed } = chain.mainChainAt(chain.baseHeight())!;
    const failure = { height, hash, rule: 'SNAPSHOT_RECORD', message: beginning };
    const stateRoot = signed.header.body.stateRoot.toHex();
    return { ok: false, checked: 0, hash, stateRoot, firstFailure: failure };
  }

  let { state, node: last } = beginning;
  const result = (failure: ChainVerification['firstFailure']): ChainVerification => ({
    ok: failure === null,
    checked: last.height,
    hash: last.idHex,
    stateRoot: state.root().toHex(),
    firstFailure: failure,
  });

  const tip = chain.tip();
  for (let height = last.height + 1; height <= Math.min(options.to, tip.height); height++) {
    if (height % BLOCKS_PER_TURN === 1) await new Promise(setImmediate);
    options.signal?.throwIfAborted();
    const node = ifReadable(() => ancestorAt(tip, height));
    if (!node) return result(unreadableHeader(height));
    const failed = (rule: string, message: string) =>
      result({ height: node.height, hash: node.idHex, rule, message });

    const read = await readBlock(store, node);
    if ('rule' in read) return failed(read.rule, read.message);
    const refused = checkHeader(chain.rules, last, read.signedHeader);
    if (refused) return failed(refused.code, refused.message);

    const execution = executeBody(
      chain.rules,
      { parentState: state, clockMs: marketClockMs(last), height: node.height, author: node.author },
      { transactions: read.transactions, isKnown: () => false },
    );
    if (isViolation(execution)) return failed(execution.code, execution.message);
    const wrong = checkExecution(read, execution);
    if (wrong) return failed(wrong.code, wrong.message);

    const receipts = await checkReceipts(store, node, execution.receipts, options.shouldRepair);
    if (receipts !== null) return failed('RECEIPTS_RECORD', receipts);

    state = execution.state;
    last = node;
  }

  return result(null);
}

/**
 * Regenerates the receipts at these heights, each from the nearest milestone below it, and skips the blocks between.
 * Returns the first failure, or null.
 */
export async function regenerateReceipts(
  chain: Chain,
  store: ChainStore,
  heights: readonly number[],
): Promise<ChainVerification | null> {
  const nodeAt = (height: number): HeaderNode => chain.mainChainAt(height)!;
  let doneAbove = chain.tip().height;
  for (const to of heights.toSorted((a, b) => b - a)) {
    const above = chain.baseHeight();
    if (to > doneAbove || to <= above) continue;

    const from = await findMilestone(store.raw, nodeAt, { above, upTo: to - 1 });
    const result = await verifyChain(chain, store, { from, to, shouldRepair: true });
    if (!result.ok) return result;
    doneAbove = from?.node.height ?? above;
  }

  return null;
}

/** Its id is unknown too. */
export function unreadableHeader(height: number): ChainVerification['firstFailure'] {
  return {
    height,
    hash: '0'.repeat(64),
    rule: 'HEADER_RECORD',
    message: 'the archived header is unreadable',
  };
}

async function readBlock(
  store: ChainStore,
  node: HeaderNode,
): Promise<Block | { rule: string; message: string }> {
  try {
    const block = await store.block(node.height, node.id);
    return block ?? { rule: 'BLOCK_RECORD_MISSING', message: 'the block is not on disk' };
  } catch (error) {
    if (!isRecordFault(error)) throw error;
    return { rule: error.code, message: error.message };
  }
}

async function checkReceipts(
  store: ChainStore,
  node: HeaderNode,
  computed: Receipts,
  shouldRepair: boolean,
): Promise<string | null> {
  let problem: string | null = null;
  try {
    const stored = await store.receipts(node.id);
    if (stored === null) problem = 'the receipts are not on disk';
    else if (!equalBytes(encode(Receipts, stored), encode(Receipts, computed)))
      problem = 'the receipts do not match';
  } catch (error) {
    if (!isRecordFault(error)) throw error;
    problem = error.message;
  }

  if (problem === null || !shouldRepair) return problem;
  await store.rewrite({ height: node.height, id: node.id, receipts: computed });
  return null;
}
