/** Replaces a light node's corrupt record of an old block. */

import { ifReadable } from '../../../chain/core/header-archive.ts';
import { buildProvenExecution, checkFacts } from '../../../chain/core/light/check.ts';
import type { LightCore } from '../../../chain/core/light/node.ts';
import { isProven } from '../../../chain/core/light/proven-state.ts';
import { decode, encode } from '../../../chain/protocol/codec.ts';
import { BlockFacts, FollowAnswer, FollowRequest } from '../../../chain/protocol/follow-wire.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { receiptsKey } from '../../../platform/storage/layout.ts';
import { type BlockRef, putHeader } from '../chain/archive/records.ts';
import { indexEntries } from '../chain/index/block-index.ts';
import type { PeerRequest } from '../chain/peer-requests.ts';

/** False unless the peer's answer is proven by the stored header. */
export async function refetchFacts(
  { core, store }: { core: LightCore; store: Store },
  { height }: BlockRef,
  ask: PeerRequest,
): Promise<boolean> {
  const { chain } = core;
  const node = ifReadable(() => chain.mainChainAt(height));
  const { state } = chain.execution(chain.tip());
  // Without a state, a member admitted after the genesis does not know its account yet.
  if (!node || !isProven(state)) return false;

  const account = core.account();
  const request = { ...FollowRequest.defaultValue(), account, locator: [node.signed.header.body.parent] };
  const bytes = await ask('follow', encode(FollowRequest, request));
  const facts = bytes && decode(FollowAnswer, bytes)?.facts[0];
  if (!facts || checkFacts(node.signed, facts, account) !== null) return false;

  const value = encode(BlockFacts, facts);
  // A migration skips corrupt records.
  const entries = indexEntries(height, {
    block: { transactions: facts.own.map(({ transaction }) => transaction) },
    receipts: buildProvenExecution(node.signed, facts, state).receipts,
  });

  await store.write([...entries, putHeader(node.signed), { type: 'put', key: receiptsKey(node.id), value }], {
    sync: true,
  });
  return true;
}
