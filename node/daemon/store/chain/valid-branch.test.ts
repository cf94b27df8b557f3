/** A start on a store that another build has written. */
import { beforeAll, describe, expect, it } from 'vitest';
import { executeBody, isViolation } from '../../../chain/consensus/apply-block.ts';
import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import { linkHeader } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, mineBlock } from '../../../chain/consensus/testing/helpers.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { accountSigner } from '../../../chain/market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../../../chain/protocol/announcement.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { createChainStore } from './chain-store.ts';
import { readChain } from './open-chain.ts';

function createWorld(miners) {
  const { rules, genesisState, genesisNode } = createTestChain({ members: 4, miners });
  const beginning = { block: createGenesisBlock(rules.genesis, genesisState), state: genesisState };

  const extend = (chain, count, firstAuthor = chain.length) => {
    const blocks = [...chain];
    for (let i = 0; i < count; i++) {
      const last = blocks.at(-1);
      const on = { parent: last?.node ?? genesisNode, state: last?.execution.state ?? genesisState };
      blocks.push(mineBlock(rules, { ...on, author: (firstAuthor + i) % miners }));
    }
    return blocks;
  };
  return { rules, beginning, extend };
}

let world: ReturnType<typeof createWorld>;
/** Block `h` is by miner `(h - 1) % 4`. */
let main: ReturnType<typeof mineBlock>[];
beforeAll(async () => {
  await installHasher();
  world = createWorld(4);
  main = world.extend([], 10);
});

/** Stores `chain` as the committed branch, with the guards of miner 0. */
async function storeChain(chain, { finalHeight = 0, others = [], snapshot = null, hasFinalId = true } = {}) {
  const records = new Map();
  const raw = createMemoryStore(records);
  const store = createChainStore(raw, 0n);
  const commit = {
    tipId: chain.at(-1).node.id,
    tipHeight: chain.length,
    finalHeight,
    ...(hasFinalId && finalHeight > 0 && { finalId: chain[finalHeight - 1].node.id }),
    snapshotHeight: snapshot?.height ?? 0,
  };

  for (const { node, block } of [...others, ...chain]) {
    const { id, height, author, parent } = node;
    await store.persist({
      batch: 1,
      blocks: [{ node, block, receipts: emptyReceipts() }],
      snapshots: snapshot ? [snapshot] : [],
      dropSnapshots: [],
      commit,
      authored: author === 0 ? { parent: parent.id, id, height } : null,
      forgetAuthored: [],
    });
  }
  return { raw, records };
}

/** A build that computes other receipts for these blocks. */
const disagreeOn =
  (...mined) =>
  (rules, input, block) => {
    const result = executeBody(rules, input, block);
    const isAffected = mined.some(({ node }) => node.idHex === block.id.toHex());
    return isAffected && !isViolation(result) ? { ...result, receiptsRoot: new Uint8Array(32) } : result;
  };

function start({ raw }, execute, { rules, beginning } = world) {
  const miner = { member: 0, signer: accountSigner(0) };
  return readChain(raw, { rules, beginning, miner, mining: true, randomSeed: 1n, execute, dataDir: '/n' });
}

const at = ({ node }) => ({ wallMs: node.timestampMs, monoMs: 0 });
const listJobs = (effects) => effects.filter(({ type }) => type === 'mine').map(({ body }) => body.height);

function gossip(core, mined) {
  const bytes = encode(BlockAnnouncement, announce(mined.block));
  return core.step({ type: 'gossip', topic: 'block', messageId: 'm', from: 'peer', bytes }, at(mined));
}

describe('an invalid block above the final one', () => {
  it.each([true, false])('is ignored with its descendants (final id stored: %s)', async (hasFinalId) => {
    const disk = await storeChain(main, { finalHeight: 4, hasFinalId });
    const before = new Map(disk.records);
    const { core, ignored, damage } = await start(disk, disagreeOn(main[4]));

    expect(core.chain.tip().idHex).toBe(main[3].node.idHex);
    expect(core.chain.final().height).toBe(4);
    expect(ignored).toMatchObject([
      {
        node: { height: 5 },
        block: main[4].block,
        violation: { code: 'BLOCK_RECEIPTS_ROOT' },
        source: 'store',
      },
    ]);
    expect(damage).toEqual([]);
    expect(disk.records).toEqual(before);
  });

  it('does not bind the next build, which may be the sound one', async () => {
    const disk = await storeChain(main, { finalHeight: 2 });
    await start(disk, disagreeOn(main[4]));

    const { core, ignored } = await start(disk);
    expect(core.chain.tip().idHex).toBe(main[9].node.idHex);
    expect(ignored).toEqual([]);
  });

  it('keeps its signatures: the miner builds only on the next block of another', async () => {
    const disk = await storeChain(main, { finalHeight: 2 });
    const { core } = await start(disk, disagreeOn(main[4]));
    expect(listJobs(core.step({ type: 'wake' }, at(main[9])))).toEqual([]);

    const rival = world.extend(main.slice(0, 4), 1, 1).at(-1);
    expect(listJobs(gossip(core, rival))).toEqual([6]);
  });

  it('loses to a shorter valid branch at every start', async () => {
    const valid = world.extend(main.slice(0, 3), 3, 1);
    const stores = [
      await storeChain(main, { finalHeight: 2, others: valid.slice(3) }),
      await storeChain(valid, { finalHeight: 2, others: main.slice(3) }),
    ];

    for (const disk of stores) {
      const { core, damage } = await start(disk, disagreeOn(main[4]));
      expect(core.chain.tip().idHex).toBe(valid[5].node.idHex);
      expect(damage).toEqual([]);
    }
  });

  it('is found on each of two branches', async () => {
    const other = world.extend(main.slice(0, 3), 3, 1);
    const disk = await storeChain(main, { finalHeight: 2, others: other.slice(3) });
    const { core, ignored } = await start(disk, disagreeOn(main[3], other[4]));

    expect(core.chain.tip().idHex).toBe(other[3].node.idHex);
    expect(ignored.map(({ node }) => node.height)).toEqual([4, 5]);
  });

  it('may be the first block', async () => {
    const { core, damage } = await start(await storeChain(main), disagreeOn(main[0]));
    expect(core.chain.tip().height).toBe(0);
    expect(damage).toEqual([]);
  });

  it('may break a header rule', async () => {
    const signedHeader = { ...main[5].block.signedHeader, signature: new Uint8Array(64) };
    const forged = {
      node: linkHeader(main[4].node, signedHeader),
      block: { signedHeader, transactions: [] },
    };
    const { core, ignored } = await start(
      await storeChain([...main.slice(0, 5), forged], { finalHeight: 2 }),
    );

    expect(core.chain.tip().height).toBe(5);
    expect(ignored).toMatchObject([{ node: { height: 6 }, violation: { code: 'BLOCK_SIGNATURE' } }]);
  });

  it('may have a stored state of another layout', async () => {
    const snapshot = { height: 6, id: main[5].node.id, state: Uint8Array.of(1, 2, 3) };
    const { core, ignored } = await start(await storeChain(main, { finalHeight: 2, snapshot }));

    expect(core.chain.tip().height).toBe(5);
    expect(core.chain.final().height).toBe(2);
    expect(ignored).toMatchObject([{ node: { height: 6 }, violation: { code: 'BLOCK_STATE_ROOT' } }]);
  });
});

describe('a start that cannot go on', () => {
  it('names an invalid final block, and changes nothing', async () => {
    const disk = await storeChain(main, { finalHeight: 5 });
    const before = new Map(disk.records);

    await expect(start(disk, disagreeOn(main[4]))).rejects.toMatchObject({
      code: 'STORED_FINAL_BLOCK_INVALID',
      details: { height: 5, hash: main[4].node.idHex, rule: 'BLOCK_RECEIPTS_ROOT' },
      remedy: expect.stringContaining('wattmesh data resync --data-dir /n'),
    });
    expect(disk.records).toEqual(before);
  });

  it('names a final state of another layout', async () => {
    const snapshot = { height: 4, id: main[3].node.id, state: Uint8Array.of(1, 2, 3) };
    await expect(start(await storeChain(main, { finalHeight: 4, snapshot }))).rejects.toMatchObject({
      code: 'STORED_FINAL_BLOCK_INVALID',
      details: { height: 4, rule: 'BLOCK_STATE_ROOT' },
    });
  });

  it.each([
    [1, 'SOLE_MINER_BLOCK_INVALID'],
    [3, 'STORED_FINAL_BLOCK_INVALID'],
  ])('sends the only miner to no peer (final height %i)', async (finalHeight, code) => {
    const alone = createWorld(1);
    const chain = alone.extend([], 4);
    const disk = await storeChain(chain, { finalHeight });
    const before = new Map(disk.records);

    await expect(start(disk, disagreeOn(chain[2]), alone)).rejects.toMatchObject({
      code,
      details: { height: 3, rule: 'BLOCK_RECEIPTS_ROOT' },
      remedy: expect.stringContaining('the build that mined this block; or start a new chain'),
    });
    expect(disk.records).toEqual(before);
    expect((await start(disk, undefined, alone)).core.chain.tip().height).toBe(4);
  });
});
