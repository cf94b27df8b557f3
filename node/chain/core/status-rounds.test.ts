/** Which peers a node polls for their status, and when. */
import { describe, expect, it } from 'vitest';
import { genesisAnchorOf, restoreChain } from '../../daemon/store/chain/restore.ts';
import { createRng } from '../../platform/util/rng.ts';
import { createGenesisBlock } from '../consensus/genesis.ts';
import { createTestChain, mineBlock } from '../consensus/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../protocol/announcement.ts';
import { encode } from '../protocol/codec.ts';
import type { CoreEvent } from './events.ts';
import { createCore } from './node.ts';

const { rules, genesisState } = createTestChain({ members: 4, miners: 3 });
const { header } = createGenesisBlock(rules.genesis, genesisState).signedHeader;
const ROUND_MS = Math.max(3000, rules.genesis.params.spacingMs);

/** A node whose peers answer at once with its own status. */
function startWith(peers: readonly string[], silent?: string) {
  const core = createCore({
    rules,
    ...restoreChain(genesisAnchorOf({ genesis: rules.genesis, nonce: header.nonce }), null),
    snapshotHeights: [],
    miner: null,
    mining: false,
    rng: createRng(1n),
  });
  /** The peers polled during an event and the handling of their responses. */
  const asked = (event: CoreEvent, monoMs: number): string[] =>
    core.step(event, { wallMs: rules.genesis.timeMs + monoMs, monoMs }).flatMap((effect) => {
      if (effect.type !== 'request' || effect.protocol !== 'status') return [];
      const { requestId, bytes, peer } = effect;
      return [peer, ...asked({ type: 'answer', requestId, bytes: peer === silent ? null : bytes }, monoMs)];
    });
  return {
    links: peers.flatMap((peer) => asked({ type: 'peerUp', peer }, 0)),
    blockAt(monoMs: number) {
      const parent = core.chain.tip();
      const { state } = core.chain.execution(parent);
      const { block } = mineBlock(rules, { parent, state, author: parent.height % 3 });
      const bytes = encode(BlockAnnouncement, announce(block));
      return [
        ...asked({ type: 'gossip', topic: 'block', messageId: 'm', from: 'a', bytes }, monoMs),
        ...asked({ type: 'wake' }, monoMs),
      ];
    },
    at: (monoMs: number) => asked({ type: 'wake' }, monoMs),
  };
}

describe('peers are asked for their status', () => {
  const peers = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];

  it('as soon as they connect', () => expect(startWith(peers).links).toEqual(peers));

  it('three at a time, oldest status first', () => {
    const node = startWith(peers);
    expect(node.at(ROUND_MS - 1)).toEqual([]);
    expect(node.at(ROUND_MS)).toEqual(['a', 'b', 'c']);
    expect(node.at(2 * ROUND_MS - 1)).toEqual([]);
    expect(node.at(2 * ROUND_MS)).toEqual(['d', 'e', 'f']);
    expect(node.at(3 * ROUND_MS)).toEqual(['g', 'a', 'b']);
  });

  it('every fourth round while blocks arrive, and again two rounds after the last block', () => {
    const node = startWith(peers);
    for (const round of [1, 2, 3, 4]) expect(node.blockAt(round * ROUND_MS - 1)).toEqual([]);
    expect(node.at(4 * ROUND_MS)).toEqual(['a', 'b', 'c']);

    expect(node.at(6 * ROUND_MS - 2)).toEqual([]);
    expect(node.at(6 * ROUND_MS - 1)).toEqual(['d', 'e', 'f']);
  });

  it('in every round if one gave no usable status, so that its penalties add up', () => {
    const node = startWith(peers, 'g');
    expect(node.at(ROUND_MS)).toEqual(['a', 'b', 'c', 'g']);
    expect(node.at(2 * ROUND_MS)).toEqual(['d', 'e', 'f', 'g']);
  });

  it('all at once if there are few', () => {
    const node = startWith(['a', 'b', 'c']);
    expect(node.at(ROUND_MS)).toEqual(['a', 'b', 'c']);
    expect(node.at(2 * ROUND_MS)).toEqual(['a', 'b', 'c']);
  });
});
