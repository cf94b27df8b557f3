/** Builds a core's initial state from the stored chain. Shared by both hosts. */

import type { Execution } from '../../../chain/consensus/apply-block.ts';
import { createGenesisBlock, createGenesisState } from '../../../chain/consensus/genesis.ts';
import type { ChainStart } from '../../../chain/core/block-tree.ts';
import type { HeaderArchive } from '../../../chain/core/header-archive.ts';
import { InvalidStoredBlock } from '../../../chain/core/replay.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { violation } from '../../../chain/market/violation.ts';
import type { GenesisDocument } from '../../../chain/protocol/genesis-file.ts';
import { deserializeState, type StateStore } from '../../../chain/protocol/state-store.ts';
import type { Block, SignedHeader } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';

/** A main chain as read back from disk. */
export interface StoredChain {
  /** Headers above the archive up to the snapshot's block, oldest first; empty without a snapshot. */
  headers: readonly SignedHeader[];
  /** Blocks after the snapshot (after genesis without one) up to the tip, oldest first. */
  blocks: readonly Block[];
  /** The side branch that justifies a block of the main chain, oldest first. */
  sideBlocks?: readonly Block[];
  /** The headers of a witness that forks too deep to be executed again. */
  witness?: readonly SignedHeader[];
  /** Height of the final block on this branch; it may be above the last of `blocks`. */
  finalHeight: number;
  /** State of the last of `headers`; null: begin at genesis. */
  snapshot: Uint8Array | null;
  /** Blocks up to this height are neither stored nor needed. */
  baseHeight: number;
}

export interface Restored {
  start: ChainStart;
  replay: readonly Block[];
  sideBlocks: readonly Block[];
  witness: readonly SignedHeader[];
}

/** The genesis block and the state it commits to. */
export interface GenesisAnchor {
  block: Block;
  state: StateStore;
}

export function genesisAnchorOf(document: GenesisDocument): GenesisAnchor {
  const state = createGenesisState(document.genesis);
  return { state, block: createGenesisBlock(document.genesis, state, document.nonce) };
}

/** Throws `InvalidStoredBlock` when the snapshot is not the state that its block committed to. */
export function restoreChain(
  begin: GenesisAnchor,
  stored: StoredChain | null,
  archive?: HeaderArchive,
): Restored {
  const { block: genesis, state: genesisState } = begin;
  if (stored === null || stored.snapshot === null) {
    return {
      start: {
        genesis,
        archive,
        headers: [],
        execution: executionOf(genesis.signedHeader, genesisState),
        finalHeight: stored?.finalHeight ?? 0,
      },
      replay: stored?.blocks ?? [],
      sideBlocks: stored?.sideBlocks ?? [],
      witness: stored?.witness ?? [],
    };
  }

  const at = stored.headers.at(-1) ?? archive!.top().signed;
  const restored = deserializeState(stored.snapshot);
  if (restored === null || !equalBytes(restored.root(), at.header.body.stateRoot)) {
    const message = 'the stored state after this block has another layout or root in this build';
    throw new InvalidStoredBlock(at, violation('BLOCK_STATE_ROOT', message));
  }

  return {
    start: {
      genesis,
      archive,
      headers: [...stored.headers],
      execution: executionOf(at, restored),
      finalHeight: stored.finalHeight,
      baseHeight: stored.baseHeight,
    },
    replay: stored.blocks,
    sideBlocks: stored.sideBlocks ?? [],
    witness: stored.witness ?? [],
  };
}

/** The execution of a block without its receipts, which stay on disk. Sufficient to build on the block. */
function executionOf(signed: SignedHeader, state: StateStore): Execution {
  const { transactionsRoot, receiptsRoot, stateRoot, minersRoot } = signed.header.body;
  return { state, receipts: emptyReceipts(), transactionsRoot, receiptsRoot, stateRoot, minersRoot };
}
