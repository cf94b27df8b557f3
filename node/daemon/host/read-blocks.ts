/** Reads the blocks that a peer has requested. */
import type { Effect } from '../../chain/core/events.ts';
import { encode, encodeOnce } from '../../chain/protocol/codec.ts';
import { Block } from '../../chain/protocol/types.ts';
import { BlocksAnswer, MAX_ANSWER_BYTES } from '../../chain/protocol/wire.ts';
import type { ChainStore } from '../store/chain/chain-store.ts';

const SSZ_OFFSET_BYTES = 4;

/** Encodes the longest prefix of the requested blocks that fits in one response. */
export async function readBlocks(
  store: ChainStore,
  wanted: Extract<Effect, { type: 'respondBlocks' }>['blocks'],
): Promise<Uint8Array> {
  const blocks: Block[] = [];
  let bytes = 0;
  for (const entry of wanted) {
    const block = 'block' in entry ? entry.block : await store.block(entry.height, entry.id);
    if (block === null) break;

    bytes += encodeOnce(Block, block).length + SSZ_OFFSET_BYTES;
    if (blocks.length > 0 && bytes > MAX_ANSWER_BYTES) break;
    blocks.push(block);
  }

  return encode(BlocksAnswer, blocks);
}
