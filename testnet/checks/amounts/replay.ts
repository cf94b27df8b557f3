/** Executes a chain in the reference model, and compares every block with the result. */
import { Receipts } from '../../../node/chain/protocol/receipts.ts';
import type { Genesis } from '../../../node/chain/protocol/types.ts';
import {
  type ExecutedBlock,
  executeReferenceBlock,
  ReferenceViolation,
  referenceClockMs,
  referenceGenesis,
} from '../../../node/lab/simulation/reference/model.ts';
import { referenceStateRoot } from '../../../node/lab/simulation/reference/roots.ts';
import type { Findings } from '../../../node/outputs/reports/chain/check.ts';
import { type Block, expectReceipts, parseAccount, parseTransactions } from './blocks.ts';
import { findDifference } from './difference.ts';

/** Enough for the market clock. */
const KEPT_TIMESTAMPS = 5;

interface Replay {
  /** Executes the next block. Returns null from the first one that the model refuses. */
  execute(block: Block, node: string): ExecutedBlock | null;
  /** The first block that differs; those after it would only repeat its fault. */
  readonly divergence: Findings | null;
  readonly refusedHeight: number | null;
}

/**
 * Starts replaying the chain in the reference model. A wrong state lasts, and hashing it is slow, so only the state at
 * `lastHeight` is compared.
 */
export function startReplay(genesis: Genesis, lastHeight: number): Replay {
  let state = referenceGenesis(genesis);
  let timestamps = [genesis.timeMs];

  const compare = (block: Block, clockMs: number, { receipts }: ExecutedBlock): string | null =>
    findDifference(block.marketClockMs, clockMs, 'marketClockMs') ??
    findDifference(block.receipts, expectReceipts(receipts)) ??
    findDifference(block, {
      receiptsRoot: Receipts.hashTreeRoot(receipts).toHex(),
      ...(block.height === lastHeight && { stateRoot: referenceStateRoot(state).toHex() }),
    });

  const replay = {
    divergence: null as Replay['divergence'],
    refusedHeight: null as number | null,
    execute(block: Block, node: string): ExecutedBlock | null {
      if (replay.refusedHeight !== null) return null;

      const { height } = block;
      const clockMs = referenceClockMs(timestamps);
      timestamps = [...timestamps, block.timestampMs].slice(-KEPT_TIMESTAMPS);
      const input = {
        clockMs,
        height,
        author: parseAccount(block.author),
        transactions: parseTransactions(block),
      };

      const diverge = (text: string): void => {
        replay.divergence ??= { failure: `block ${height}: ${text}`, nodes: [node], heights: [height] };
      };

      try {
        const executed = executeReferenceBlock(genesis, state, input);
        state = executed.state;

        const text = replay.divergence === null ? compare(block, clockMs, executed) : null;
        if (text !== null) diverge(text);
        return executed;
      } catch (error) {
        if (!(error instanceof ReferenceViolation)) throw error;
        diverge(`the reference model rejects it: ${error.message}`);
        replay.refusedHeight = height;
        return null;
      }
    },
  };
  return replay;
}
