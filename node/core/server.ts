/** Answers to peers' requests. */

import { decode, encodeShared } from '../protocol/codec.ts';
import type { SignedHeader } from '../protocol/types.ts';
import {
  BlocksRequest,
  HeadersAnswer,
  HeadersRequest,
  LIMIT_WITH_WITNESS,
  MAX_HEADERS,
  type Protocol,
  SnapshotAnswer,
  SnapshotRequest,
} from '../protocol/wire.ts';
import { toHex } from '../util/bytes.ts';
import type { Chain } from './chain.ts';
import type { Effect } from './events.ts';
import { ifReadable } from './header-archive.ts';
import { ownStatus } from './sync-messages.ts';

/** A malformed request is answered with null: the stream is reset. */
export function answerRequest(
  chain: Chain,
  request: { requestId: number; protocol: Protocol; bytes: Uint8Array },
): Effect {
  const { requestId } = request;
  switch (request.protocol) {
    case 'status':
      return { type: 'respond', requestId, bytes: ownStatus(chain) };
    case 'headers': {
      const asked = decode(HeadersRequest, request.bytes);
      const bytes = asked === null ? null : encodeShared(HeadersAnswer, headersFor(chain, asked));
      return { type: 'respond', requestId, bytes };
    }
    case 'snapshot': {
      const asked = decode(SnapshotRequest, request.bytes);
      if (asked === null) return { type: 'respond', requestId, bytes: null };
      const node = chain.node(toHex(asked.blockId));
      if (node === undefined) {
        return {
          type: 'respond',
          requestId,
          bytes: encodeShared(SnapshotAnswer, SnapshotAnswer.defaultValue()),
        };
      }
      return { type: 'respondSnapshot', requestId, height: node.height, id: node.id, offset: asked.offset };
    }
    case 'blocks': {
      const asked = decode(BlocksRequest, request.bytes);
      if (asked === null) return { type: 'respond', requestId, bytes: null };
      return { type: 'respondBlocks', requestId, blocks: blocksOf(chain, asked) };
    }
  }
}

/** Main-chain headers, then on request the witness's side branch, if they reach the tip and all of it fits. */
function headersFor(chain: Chain, { locator, limit }: HeadersRequest): SignedHeader[] {
  const from = commonHeight(chain, locator);
  const headers = headersAfter(chain, from, limit);
  if (limit !== LIMIT_WITH_WITNESS || from + headers.length < chain.tip().height) return headers;
  const side: SignedHeader[] = [];
  let node = chain.witness();
  for (; chain.mainChainAt(node.height) !== node; node = node.parent!) side.unshift(node.signed);
  return headers.length + side.length <= MAX_HEADERS ? [...headers, ...side] : headers;
}

/** Height of the first locator entry that lies on the main chain. */
function commonHeight(chain: Chain, locator: readonly Uint8Array[]): number {
  for (const id of locator) {
    const node = chain.node(toHex(id));
    if (node !== undefined && chain.mainChainAt(node.height) === node) {
      return node.height;
    }
  }
  return 0;
}

function headersAfter(chain: Chain, from: number, limit: number): SignedHeader[] {
  const headers: SignedHeader[] = [];
  for (let height = from + 1; headers.length < Math.min(limit, MAX_HEADERS); height++) {
    const node = ifReadable(() => chain.mainChainAt(height));
    if (!node) break;
    headers.push(node.signed);
  }
  return headers;
}

/** Known blocks in the order asked for, up to the first unknown one. */
function blocksOf(
  chain: Chain,
  ids: readonly Uint8Array[],
): Extract<Effect, { type: 'respondBlocks' }>['blocks'] {
  const blocks: Extract<Effect, { type: 'respondBlocks' }>['blocks'] = [];
  for (const id of ids) {
    const idHex = toHex(id);
    const node = chain.node(idHex);
    if (node === undefined || node.height <= chain.baseHeight()) break;
    const block = chain.block(idHex);
    if (block !== undefined) blocks.push({ block });
    else if (chain.mainChainAt(node.height) === node) blocks.push({ height: node.height, id: node.id });
    else break;
  }
  return blocks;
}
