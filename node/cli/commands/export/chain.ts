/** Exports a node's main chain for verifiers in other languages: the genesis, then each block with its receipts. */

import { resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { encode } from '../../../chain/protocol/codec.ts';
import { genesisToJson } from '../../../chain/protocol/genesis-file.ts';
import { Receipts } from '../../../chain/protocol/receipts.ts';
import { Block } from '../../../chain/protocol/types.ts';
import { resolveHeight } from '../../../daemon/api/queries.ts';
import { requireKept } from '../../../daemon/api/retention.ts';
import type { NamedHeight } from '../../../daemon/rpc/block-names.ts';
import { withChainCopy } from '../../../daemon/store/chain/chain-copy.ts';
import type { ChainStore } from '../../../daemon/store/chain/chain-store.ts';
import { openAtomicFile } from '../../../platform/files/atomic-write.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

export interface ChainExport {
  file: string;
  /** Height and id of the last block. */
  height: number;
  hash: string;
  /** Blocks whose receipts the folder lacks. */
  withoutReceipts: number;
}

/** Format of the file, in its first line. */
export const CHAIN_FILE = { format: 'wattmesh-chain', version: 1 } as const;

/** Blocks written before yielding to the event loop, which notices an interruption. */
const BLOCKS_PER_TURN = 256;

/** Receipts as hex; null if missing or corrupt, since executing the block recreates them. */
async function receiptsHex(store: ChainStore, id: Uint8Array): Promise<string | null> {
  try {
    const receipts = await store.receipts(id);
    return receipts === null ? null : encode(Receipts, receipts).toHex();
  } catch {
    return null;
  }
}

function missing(height: number): WattmeshError {
  return new WattmeshError({
    code: 'CHAIN_BLOCK_NOT_FOUND',
    message: `block ${height} is missing from the data directory`,
    remedy: 'start the node to refetch the block from peers, then stop it and export again',
  });
}

/**
 * Exports the main chain of a stopped node up to its tip or `to`, as JSON lines: first `{format, version, genesis,
 * nonce}`, then `{height, block, receipts}` per block, both as SSZ in hex. Does not modify the data folder. Throws
 * GENESIS_MISSING, HISTORY_NOT_KEPT, CHAIN_BLOCK_NOT_FOUND and store errors.
 */
export async function exportChain(
  dataDir: string,
  options: { out: string; to?: NamedHeight | undefined },
): Promise<ChainExport> {
  return withChainCopy(dataDir, async ({ core: { chain }, store }, document) => {
    requireKept(chain, 1);
    const file = resolve(options.out);
    const first = { ...CHAIN_FILE, ...(JSON.parse(genesisToJson(document)) as object) };
    const height = Math.min(resolveHeight(chain, options.to ?? 'latest'), chain.tip().height);

    const output = openAtomicFile(file, { isPrivate: true });
    let withoutReceipts = 0;
    try {
      output.write(`${JSON.stringify(first)}\n`);
      for (let at = 1; at <= height; at++) {
        if (at % BLOCKS_PER_TURN === 0) await setImmediate();
        const { id } = chain.mainChainAt(at)!;
        const block = await store.block(at, id);
        if (block === null) throw missing(at);
        const receipts = await receiptsHex(store, id);
        if (receipts === null) withoutReceipts++;
        output.write(`${JSON.stringify({ height: at, block: encode(Block, block).toHex(), receipts })}\n`);
      }
      output.commit();
    } finally {
      output.close();
    }

    return { file, height, hash: chain.mainChainAt(height)!.idHex, withoutReceipts };
  });
}
