/** Startup with records left incomplete by a crash or corruption. */
import { beforeAll, describe, expect, it } from 'vitest';
import { finalityOf } from '../../../chain/consensus/finality.ts';
import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import { createTestChain, mineBlock } from '../../../chain/consensus/testing/helpers.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { authoredKey, blockKey, headerKey, parseKey } from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { type RecordedRun, recordRun, type WorldBlock } from '../../host/testing/crash-world.ts';
import { createChainStore } from './chain-store.ts';
import { loadChain, mayHaveLost } from './load-chain.ts';
import { type ReadOptions, readChain } from './open-chain.ts';
import type { Damage } from './stored-records.ts';

let life: RecordedRun;
beforeAll(async () => {
  await installHasher();
  life = await recordRun({ blocks: 20, seed: 4n });
});

const genesis = () => life.options.beginning.block.signedHeader;

/** A store with the batches up to and including the one in which the chain was first reorganised. */
async function reorganised(): Promise<{ store: Store; before: string; fork: number; after: string }> {
  const store = createMemoryStore();
  let tip = life.options.beginning.block.signedHeader.header.body.height;
  let before = '';
  for (const batch of life.batches) {
    const added = batch
      .map((op) => parseKey(op.key))
      .flatMap((key) => (key?.family === 'block' ? [key] : []))
      .sort((a, b) => a.height - b.height);
    await store.write(batch, { sync: true });
    if (added.length === 0) continue;
    const last = added.at(-1)!;
    if (added[0]!.height <= tip) return { store, before, fork: added[0]!.height - 1, after: last.id.toHex() };
    before = last.id.toHex();
    tip = last.height;
  }
  throw new Error('nothing was reorganised');
}

const del = (key: Uint8Array) => [{ type: 'del', key } as const];

describe('a start', () => {
  it('resumes the committed branch when it is complete', async () => {
    const { store, after } = await reorganised();
    const { core, damage } = await readChain(store, life.options);
    expect([core.chain.tip().idHex, damage]).toEqual([after, []]);
  });

  it('resumes the previous branch when the first body of the committed one is missing', async () => {
    const { store, before, after, fork } = await reorganised();
    let node = life.blocks.get(after)!.node;
    while (node.height > fork + 1) node = node.parent!;
    await store.write(del(blockKey(node.height, node.id)), { sync: true });
    const { core, damage } = await readChain(store, life.options);
    expect(core.chain.tip().idHex).toBe(before);
    expect(core.chain.tip().height).toBeGreaterThan(fork);
    expect(damage).toContainEqual(expect.objectContaining({ what: 'tip', hash: after }));
  });

  it('recovers a missing signing record from its own block', async () => {
    const { store } = await reorganised();
    const own = [...life.blocks.values()].find(({ node }) => node.author === 0)!.node;
    const guards = async (member: number | null) =>
      (
        await loadChain(store, genesis(), { finality: finalityOf(life.options.rules.genesis), member })
      ).ownBlocks.map(({ id }) => id.toHex());
    expect(await guards(0)).toContain(own.idHex);
    await store.write(del(authoredKey(own.parent!.id)), { sync: true });
    expect(await guards(null)).not.toContain(own.idHex);
    expect(await guards(0)).toContain(own.idHex);
    await store.write(del(headerKey(own.height, own.id)), { sync: true });
    expect(await guards(0)).toContain(own.idHex);
    await store.write(del(blockKey(own.height, own.id)), { sync: true });
    expect(await guards(0)).not.toContain(own.idHex);
  });
});

it('recovers an unreadable signing record from its own block', async () => {
  const { store } = await reorganised();
  const own = [...life.blocks.values()].find(({ node }) => node.author === 0)!.node;
  const value = new Uint8Array(1);
  await store.write([{ type: 'put', key: authoredKey(own.parent!.id), value }], { sync: true });
  const { ownBlocks } = await loadChain(store, genesis(), {
    finality: finalityOf(life.options.rules.genesis),
    member: 0,
  });
  const guards = ownBlocks.filter(({ parent }) => equalBytes(parent, own.parent!.id));
  expect(guards.at(-1)).toMatchObject({ id: own.id, height: own.height });
});

describe('a miner may have lost blocks', () => {
  const community = (miners: number) => ({
    ...createTestChain({ members: 4, miners }).rules.genesis,
    timeMs: 1000,
  });
  const damage: Damage[] = [{ what: 'tip', height: null, hash: null, reason: 'a test' }];
  const stored = { headers: [], blocks: [], finalHeight: 0, snapshot: null, baseHeight: 0 };
  it.each([
    ['has none, and others have had a minute', 3, { damage: [], stored: null }, 61_001, true],
    ['has none, and the community is young', 3, { damage: [], stored: null }, 61_000, false],
    ['has none, and nobody else makes any', 1, { damage: [], stored: null }, 61_001, false],
    ['has some', 3, { damage: [], stored }, 61_001, false],
    ['finds damage', 1, { damage, stored }, 0, true],
  ])('when it %s', (_, miners, loaded, nowMs, expected) => {
    expect(mayHaveLost(loaded, { genesis: community(miners), nowMs })).toBe(expected);
  });
});

/** A chain on its own disk with three miners, all needed for the quorum. */
function createDisk() {
  const { rules, genesisState, genesisNode } = createTestChain({ members: 4, miners: 3 });
  const genesisBlock = createGenesisBlock(rules.genesis, genesisState);
  const options: ReadOptions = {
    rules: { ...rules, verifier: loadVerifier().verifier },
    beginning: { block: genesisBlock, state: genesisState },
    miner: null,
    mining: false,
    randomSeed: 1n,
  };
  const store = createMemoryStore();
  const chain = createChainStore(store, 0n);
  const first: WorldBlock = { node: genesisNode, block: genesisBlock, state: genesisState };
  let batch = 0;

  /** Blocks by these authors, oldest first; siblings are a second apart. */
  const branchOf = (on: WorldBlock, authors: readonly number[]): WorldBlock[] => {
    const made = [on];
    for (const author of authors) {
      const { node, state } = made.at(-1)!;
      const mined = mineBlock(options.rules, { parent: node, state, author });
      made.push({ node: mined.node, block: mined.block, state: mined.execution.state });
    }
    return made.slice(1);
  };
  return {
    store,
    options,
    first,
    branchOf,
    async commit(blocks: readonly WorldBlock[], finalHeight: number, finalId?: Uint8Array) {
      const tip = blocks.at(-1)!.node;
      await chain.persist({
        batch: batch++,
        blocks: blocks.map(({ node, block }) => ({ node, block, receipts: emptyReceipts() })),
        snapshots: [],
        dropSnapshots: [],
        commit: {
          tipId: tip.id,
          tipHeight: tip.height,
          finalHeight,
          snapshotHeight: 0,
          ...(finalId === undefined ? {} : { finalId }),
        },
        authored: null,
        forgetAuthored: [],
      });
    },
    async start() {
      const { core } = await readChain(store, options);
      return { tip: core.chain.tip().idHex, final: core.chain.final().height };
    },
  };
}

describe('a start with several branches', () => {
  /** Two common blocks, followed by a branch of two blocks and a longer one. */
  async function forked(authors: readonly number[], others: readonly number[]) {
    const disk = createDisk();
    const trunk = disk.branchOf(disk.first, [0, 1]);
    const committed = disk.branchOf(trunk.at(-1)!, authors);
    const left = disk.branchOf(trunk.at(-1)!, others);
    await disk.commit([...trunk, ...left], 0);
    await disk.commit(committed, 0);
    return { disk, committed: committed.at(-1)!.node.idHex, left: left.at(-1)!.node.idHex };
  }

  it('stays on the branch that justifies one of its own blocks, whatever work another has', async () => {
    // Authors 2, 0 and 1 vote for the first block; on the other branch, 1 and 0 are not a quorum.
    const { disk, committed } = await forked([2, 0, 1, 2], [1, 0, 1, 0, 1, 0]);
    expect((await disk.start()).tip).toBe(committed);
  });

  it('switches to the branch with more work if it contains the highest justified block', async () => {
    const { disk, left } = await forked([2, 0], [1, 0, 1, 0, 1, 0]);
    expect((await disk.start()).tip).toBe(left);
  });

  it('keeps a block that only a side branch justifies, against a later branch with more work', async () => {
    const disk = createDisk();
    const trunk = disk.branchOf(disk.first, [0, 0, 1]);
    const committed = disk.branchOf(trunk.at(-1)!, [0, 0]);
    await disk.commit([...trunk, ...disk.branchOf(trunk.at(-1)!, [2])], 0);
    await disk.commit(committed, 0);
    const { chain } = (await readChain(disk.store, disk.options)).core;
    for (const { node, block } of disk.branchOf(disk.first, [1, 1, 1, 1, 1, 1, 1])) {
      chain.addHeader(node.signed, Number.MAX_SAFE_INTEGER);
      chain.addBody(chain.node(node.idHex)!, block);
    }
    chain.advance(() => true);
    expect(chain.tip().idHex).toBe(committed.at(-1)!.node.idHex);
    expect([chain.tip(), chain.witness()].map(chain.justifiedHeight)).toEqual([0, 1]);
  });

  it('prefers the committed branch in a tie', async () => {
    const { disk, committed } = await forked([2, 0], [1, 0]);
    expect((await disk.start()).tip).toBe(committed);
  });

  it('justifies only by blocks whose bodies are stored', async () => {
    const { disk, left } = await forked([2, 0, 1, 2], [1, 0, 1, 0, 1, 0]);
    const { core } = await readChain(disk.store, disk.options);
    const { height, id } = core.chain.mainChainAt(5)!;
    await disk.store.write(del(blockKey(height, id)), { sync: true });
    expect((await disk.start()).tip).toBe(left);
  });
});

describe('the stored final block', () => {
  async function stored(finalHeight: number) {
    const disk = createDisk();
    // This branch has no quorum and finalises nothing by itself: another branch did.
    const blocks = disk.branchOf(disk.first, [0, 1, 0, 1]);
    await disk.commit(blocks, finalHeight);
    return { disk, blocks };
  }

  it('is final after the start', async () => {
    for (const finalHeight of [0, 4]) {
      expect((await (await stored(finalHeight)).disk.start()).final).toBe(finalHeight);
    }
  });

  it('is final as far as the chain is still stored', async () => {
    const { disk, blocks } = await stored(3);
    await disk.store.write(del(blockKey(2, blocks[1]!.node.id)), { sync: true });
    expect(await disk.start()).toEqual({ tip: blocks[0]!.node.idHex, final: 1 });
  });

  it('does not apply to a branch that the commit record does not name', async () => {
    const { disk, blocks } = await stored(3);
    const { height, id } = blocks[3]!.node;
    await disk.store.write([...del(blockKey(height, id)), ...del(headerKey(height, id))], { sync: true });
    expect(await disk.start()).toEqual({ tip: blocks[2]!.node.idHex, final: 0 });
  });

  it('is still recognised by its id when the tip is lost', async () => {
    const disk = createDisk();
    const blocks = disk.branchOf(disk.first, [0, 1, 0, 1]);
    await disk.commit(blocks, 2, blocks[1]!.node.id);
    const { height, id } = blocks[3]!.node;
    await disk.store.write([...del(blockKey(height, id)), ...del(headerKey(height, id))], { sync: true });
    expect(await disk.start()).toEqual({ tip: blocks[2]!.node.idHex, final: 2 });
  });
});
