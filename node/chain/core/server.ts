/** Responses to peers' requests. */

import { ancestorAt, type HeaderNode } from '../consensus/header-chain.ts';
import { decode, encodeShared } from '../protocol/codec.ts';
import type { SignedHeader } from '../protocol/types.ts';
import {
  BlocksRequest,
  HeadersAnswer,
  HeadersRequest,
  LIMIT_ALONG_WITNESS,
  LIMIT_WITH_WITNESS,
  MAX_HEADERS,
  type Protocol,
  SnapshotAnswer,
  SnapshotRequest,
} from '../protocol/wire.ts';
import { type Chain, listSideBranch } from './chain.ts';
import type { Effect } from './events.ts';
import { ifReadable } from './header-archive.ts';
import { encodeOwnStatus } from './sync-messages.ts';

/** Answers a peer's sync request. A malformed one gets null, which the network turns into a refusal. */
export function answerRequest(
  chain: Chain,
  request: { requestId: number; protocol: Protocol; bytes: Uint8Array },
): Effect {
  const { requestId } = request;
  switch (request.protocol) {
    case 'status':
      return { type: 'respond', requestId, bytes: encodeOwnStatus(chain) };
    case 'headers': {
      const asked = decode(HeadersRequest, request.bytes);
      const bytes = asked === null ? null : encodeShared(HeadersAnswer, selectHeaders(chain, asked));
      return { type: 'respond', requestId, bytes };
    }
    case 'snapshot': {
      const asked = decode(SnapshotRequest, request.bytes);
      if (asked === null) return { type: 'respond', requestId, bytes: null };

      const node = chain.node(asked.blockId.toHex());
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
      return { type: 'respondBlocks', requestId, blocks: listBlocks(chain, asked) };
    }
  }
}

/**
 * Selects the headers after the locator. On request, the witness's side branch follows them, if they reach the tip and
 * all of it fits.
 */
function selectHeaders(chain: Chain, { locator, limit }: HeadersRequest): SignedHeader[] {
  const top = limit === LIMIT_ALONG_WITNESS ? chain.witness() : chain.tip();
  const from = findCommonHeight(chain, top, locator);
  const headers = listHeadersAfter(chain, top, from, limit);
  if (limit !== LIMIT_WITH_WITNESS || from + headers.length < top.height) return headers;

  // A peer that lacks the witness could follow a different branch for good.
  const side = listSideBranch(chain, chain.witness()).map(({ signed }) => signed);
  return headers.length + side.length <= MAX_HEADERS ? [...headers, ...side] : headers;
}

/** Height of the first locator entry that lies on the branch of `top`. */
function findCommonHeight(chain: Chain, top: HeaderNode, locator: readonly Uint8Array[]): number {
  for (const id of locator) {
    const node = chain.node(id.toHex());
    if (node !== undefined && ancestorAt(top, node.height) === node) return node.height;
  }
  return 0;
}

function listHeadersAfter(chain: Chain, top: HeaderNode, from: number, limit: number): SignedHeader[] {
  const headers: SignedHeader[] = [];
  for (let height = from + 1; headers.length < Math.min(limit, MAX_HEADERS); height++) {
    const node = ifReadable(() =>
      top === chain.tip() ? chain.mainChainAt(height) : ancestorAt(top, height),
    );
    if (!node) break;
    headers.push(node.signed);
  }
  return headers;
}

/** Known blocks in the order asked for, up to the first unknown one. */
function listBlocks(
  chain: Chain,
  ids: readonly Uint8Array[],
): Extract<Effect, { type: 'respondBlocks' }>['blocks'] {
  const blocks: Extract<Effect, { type: 'respondBlocks' }>['blocks'] = [];
  for (const id of ids) {
    const idHex = id.toHex();
    const node = chain.node(idHex);
    if (node === undefined || node.height <= chain.baseHeight()) break;

    const block = chain.block(idHex);
    if (block !== undefined) blocks.push({ block });
    else if (isStored(chain, node)) blocks.push({ height: node.height, id: node.id });
    else break;
  }
  return blocks;
}

/** Whether a block whose body has left memory is on disk, as those of the main chain and the witness's branch are. */
function isStored(chain: Chain, node: HeaderNode): boolean {
  return chain.mainChainAt(node.height) === node || ancestorAt(chain.witness(), node.height) === node;
}
