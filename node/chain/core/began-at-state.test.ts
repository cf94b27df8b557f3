/** A node started from a snapshot has no earlier state: how it handles better branches that fork above or below it. */
import { expect, it } from 'vitest';
import { genesisAnchorOf, restoreChain } from '../../daemon/store/chain/restore.ts';
import { createRng } from '../../platform/util/rng.ts';
import { createGenesisBlock } from '../consensus/genesis.ts';
import { createTestChain, mineBlock } from '../consensus/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../protocol/announcement.ts';
import { encode } from '../protocol/codec.ts';
import type { Effect } from './events.ts';
import { type Core, createCore } from './node.ts';

const { rules, genesisNode, genesisState } = createTestChain({ members: 4, miners: 3 });
const { genesis } = rules;
const document = { genesis, nonce: createGenesisBlock(genesis, genesisState).signedHeader.header.nonce };

type Mined = ReturnType<typeof mineBlock>;
type Parent = Parameters<typeof mineBlock>[1];

const on = ({ node, execution }: Mined): Parent => ({ parent: node, state: execution.state });

function mineThree(parent: Parent, author: number): Mined[] {
  const blocks = [mineBlock(rules, { ...parent, author })];
  while (blocks.length < 3) blocks.push(mineBlock(rules, { ...on(blocks.at(-1)!), author }));
  return blocks;
}

const first = mineBlock(rules, { parent: genesisNode, state: genesisState });
/** The block of the starting snapshot. */
const at = mineBlock(rules, on(first));

const begin = () =>
  createCore({
    rules,
    ...restoreChain(genesisAnchorOf(document), {
      headers: [first.node.signed, at.node.signed],
      blocks: [],
      finalHeight: 0,
      snapshot: at.execution.state.serialize(),
      baseHeight: 0,
    }),
    ...{ snapshotHeights: [2], miner: null, mining: false, rng: createRng(1n) },
  });

const tell = (core: Core, { block, node }: Mined): Effect[] => {
  const bytes = encode(BlockAnnouncement, announce(block));
  const given = { topic: 'block', messageId: node.idHex, from: 'a', bytes } as const;
  return core.step({ type: 'gossip', ...given }, { wallMs: genesis.timeMs + 3_600_000, monoMs: 0 });
};

it('does not reload a main-chain block into memory', () => {
  const core = begin();
  const before = core.sizes();
  expect(tell(core, first)).toContainEqual(expect.objectContaining({ type: 'verdict', verdict: 'ignore' }));
  expect(core.sizes()).toEqual(before);
});

it.each([
  ['takes one that builds on its state', mineThree(on(at), 1), true],
  ['keeps out of memory one that leaves the chain a block below', mineThree(on(first), 1), false],
])('%s', (_, other, isTaken) => {
  const core = begin();
  for (const mined of other) tell(core, mined);
  expect(core.chain.tip().idHex).toBe((isTaken ? other.at(-1)! : at).node.idHex);
  expect(core.sizes().sideHeaders).toBe(0);
  expect(core.chain.addHeader(other[0]!.node.signed, Number.MAX_SAFE_INTEGER).outcome).toBe(
    isTaken ? 'known' : 'deep',
  );
});
