/** The core, the runtime and the store together: a miner pauses on a full disk, and goes on once there is space. */
import { expect, it, onTestFinished } from 'vitest';
import { createGenesisBlock } from '../../chain/consensus/genesis.ts';
import { createTestChain, mineBlock } from '../../chain/consensus/testing/helpers.ts';
import { accountSigner } from '../../chain/market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../../chain/protocol/announcement.ts';
import { encode } from '../../chain/protocol/codec.ts';
import { createSimDisk } from '../../lab/simulation/engine/disk.ts';
import { installHasher } from '../../platform/crypto/hasher.ts';
import { createRetryingStore } from '../../platform/storage/retrying-store.ts';
import { until } from '../../platform/util/testing/until.ts';
import { readChain } from '../store/chain/open-chain.ts';
import { createManualMiner } from './testing/crash-world.ts';
import { settle, startTestNode } from './testing/node.ts';

await installHasher();
const { rules, genesisNode, genesisState } = createTestChain({
  members: 4,
  miners: 3,
  params: { authorSpacing: 0 },
});

async function startMiner() {
  const disk = createSimDisk({ sync: (done) => queueMicrotask(done) });
  const store = createRetryingStore(disk.open(), {
    reopen: async () => disk.open(),
    hasSpace: async () => true,
    retryMs: 5,
  });
  const chain = await readChain(store, {
    rules,
    beginning: { block: createGenesisBlock(rules.genesis, genesisState), state: genesisState },
    miner: { member: 0, signer: accountSigner(0) },
    mining: false,
    randomSeed: 1n,
  });

  const { miner, find } = createManualMiner();
  const node = startTestNode(chain, { miner });
  onTestFinished(() => node.stop().then(store.close));
  node.runtime.dispatch({ type: 'setMining', on: true });

  const findNext = () => find(node.core.chain.tip().timestampMs + 2000);
  return { ...node, disk, raw: store, mine: () => node.runtime.dispatch({ type: 'mined', ...findNext() }) };
}

function hearBlock({ runtime }) {
  const { block } = mineBlock(rules, { parent: genesisNode, state: genesisState, author: 1 });
  const bytes = encode(BlockAnnouncement, announce(block));
  runtime.dispatch({ type: 'gossip', topic: 'block', messageId: 'm', from: 'peer', bytes });
}

it.each([
  ['its own block', (node) => node.mine(), [1, 2]],
  ["a peer's block", hearBlock, [2]],
])('mines on after %s met a full disk', async (_, addBlock, ownHeights) => {
  const node = await startMiner();

  node.disk.setFull(true);
  addBlock(node);
  await until('the node notices', () => node.raw.waiting() !== null);
  expect(node.mine).toThrow('there is a job');

  node.disk.setFull(false);
  await until('the block is written', () => node.raw.waiting() === null);
  await settle();
  node.mine();
  await settle();

  expect(node.published.map(({ signedHeader }) => signedHeader.header.body.height)).toEqual(ownHeights);
  expect(node.fatal).toEqual([]);
});
