import { describe, expect, it } from 'vitest';
import { fakeNode } from '../../../chain/consensus/testing/helpers.ts';
import { Block } from '../../../chain/protocol/types.ts';
import { describeReceipts } from '../blocks.ts';
import { findBlocks } from '../history/branch.ts';
import { createEvents } from '../subscriptions.ts';
import { chain, createNode, getBlock, state, toCalendarMs, toClockMs } from '../testing/small-market.ts';

const { call } = createNode();
const listHeights = (items) => items.map(({ height }) => height);
const HASH = 'ab'.repeat(32);

it.each([
  [{ order: 'asc', from: 43 }, [43, 44], 45],
  [{ order: 'asc', from: 44 }, [44, 45], null],
  [{ order: 'asc', from: 45 }, [45], null],
  [{ order: 'asc', from: 46 }, [], null],
  [{ from: 46 }, [45, 44], 43],
  [{ from: 2 }, [2, 1], 0],
  [{ from: 1 }, [1, 0], null],
  [{ from: 0 }, [0], null],
])('a page of two blocks or headers with %j has %j, then %s', async (params, heights, next) => {
  for (const method of ['chain_getBlocks', 'chain_getHeaders']) {
    const { items, nextFrom } = await call(method, { ...params, limit: 2 });
    expect([listHeights(items), nextFrom]).toEqual([heights, next]);
  }
});

it('a pruned node lists and verifies from its first block, and keeps the header of genesis', async () => {
  const verify = async ({ to }) => ({
    ok: true,
    checked: to,
    hash: null,
    stateRoot: null,
    firstFailure: null,
  });
  const node = createNode({ chain: { baseHeight: () => 10, firstHeader: () => 5 }, verify });

  expect(listHeights((await node.call('chain_getBlocks', { from: 12 })).items)).toEqual([12, 11]);
  expect(listHeights((await node.call('chain_getHeaders', { from: 5 })).items)).toEqual([5]);
  expect(listHeights((await node.call('chain_getHeaders', { from: 0 })).items)).toEqual([0]);
  expect(await node.call('chain_verify', { from: 45, to: 99 })).toMatchObject({
    from: 11,
    to: 45,
    checked: 35,
  });
  expect((await node.call('chain_getInfo')).firstHeight).toBe(11);

  for (const [method, params] of [
    ['chain_getBlocks', { from: 10 }],
    ['chain_getHeaders', { from: 0, order: 'asc' }],
    ['tx_get', { id: HASH }],
    ['chain_getProof', { transactionId: HASH }],
    ['chain_getProof', { tradeId: HASH }],
    ['chain_getProof', { action: { id: HASH } }],
  ]) {
    expect(await node.refuse(method, params)).toBe('HISTORY_NOT_KEPT');
  }
});

it('chain_getInfo tells the tip, the final block and the best header apart', async () => {
  const node = createNode({ chain: { bestHeader: () => ({ height: 60 }), safeMode: () => 'deep fork' } });

  expect(await node.call('chain_getInfo')).toMatchObject({
    genesisHash: getBlock(0).idHex,
    height: 45,
    stateRoot: state.root().toHex(),
    finalHeight: 33,
    finalHash: getBlock(33).idHex,
    finality: { quorum: 1, authors: 1, reached: true },
    step: 5,
    marketClockMs: toClockMs(5) + 2000,
    calendar: { startMs: toCalendarMs(0), stepMs: 3_600_000 },
    meanBlockMs: 2000,
    reorgs: 3,
    maxReorgDepth: 2,
    staleBlocks: 4,
    safeMode: 'deep fork',
    bestHeaderHeight: 60,
  });

  const deserted = createNode({ chain: { miners: () => [{}, {}] } });
  expect((await deserted.call('chain_getInfo')).finality).toMatchObject({ quorum: 2, reached: false });
});

it('a block and its summary give its parent, times and size', async () => {
  const { idHex: hash, work } = getBlock(21);
  const block = chain.block(hash);
  const common = {
    hash,
    parent: getBlock(20).idHex,
    author: 'p-0000',
    timestampMs: toClockMs(1) + 6000,
    leadingZeros: hash.search(/[^0]/),
    sizeBytes: Block.serialize(block).length,
  };

  expect(await call('chain_getBlock', { hash })).toMatchObject({
    ...common,
    marketClockMs: toClockMs(1),
    work: work.toString(16),
    mainChain: true,
  });
  expect((await call('chain_getBlocks', { from: 21, limit: 1 })).items).toMatchObject([
    { ...common, transactionCount: 4, tradeCount: 1 },
  ]);

  const replaced = createNode({ chain: { mainChainAt: (height) => ({ ...getBlock(height) }) } });
  expect(await replaced.call('chain_getBlock', { hash })).toMatchObject({
    mainChain: false,
    confirmations: 0,
    final: false,
  });
});

it('chain_getTree lists the main block of each height before its rivals', async () => {
  const side = [42, 43].map((height) => fakeNode(getBlock(height), { author: 2 }));
  const node = createNode({ chain: { sideBlocks: () => side, isInvalid: (id) => id === side[1].idHex } });

  expect(await node.call('chain_getTree', { depth: 2 })).toMatchObject({
    finalHeight: 33,
    items: [
      { height: 44, mainChain: true, invalid: false },
      { hash: side[1].idHex, parent: getBlock(43).idHex, author: 'p-0002', mainChain: false, invalid: true },
      { height: 45, mainChain: true },
    ],
  });
  expect((await call('chain_getTree')).items).toHaveLength(45);
});

describe('reorganisations', () => {
  const locate = (height) => ({ height, hash: getBlock(height).idHex });
  const newest = { atMs: 5.5, depth: 2, fork: locate(18), oldTip: locate(20), newTip: locate(21) };
  const reorgs = () => [newest, { ...newest, depth: 5 }];
  const row = {
    atMs: 5,
    depth: 2,
    forkHeight: 18,
    forkHash: getBlock(18).idHex,
    oldHeight: 20,
    oldHash: getBlock(20).idHex,
    newHeight: 21,
    newHash: getBlock(21).idHex,
  };

  it('are listed newest first, up to the limit', async () => {
    expect(await createNode({ reorgs }).call('chain_getReorgs', { limit: 1 })).toEqual([row]);
  });

  it.each([
    [null, 7],
    [{ steps: 4, blocksMined: 60, blocksStale: 12, saving: null }, 12],
  ])('of a stopped testnet come from its record, with the run %j', async (run, staleBlocks) => {
    const ending = { run, areReorgsKnown: true, reorgs: [row, { ...row, depth: 5 }] };
    const node = createNode({ ending });

    expect(await node.call('chain_getReorgs')).toEqual(ending.reorgs);
    expect(await node.call('chain_getInfo')).toMatchObject({
      reorgs: 2,
      maxReorgDepth: 5,
      staleBlocks,
      ended: { run },
    });
  });

  it('reach subscribers before the new blocks and the steps that changed their phase', async () => {
    const events = [];
    const emit = (topic, { depth, height, step, phase }) =>
      events.push(`${topic} ${depth ?? height ?? `${step} ${phase}`}`);
    const market = { ...state.market(), nextToSettle: 3 };
    const { access } = createNode({ reorgs, state: { market: () => market } });
    const { onTip } = createEvents(access, { emit, stats: () => ({ clients: 1 }) }, (error) =>
      events.push(error),
    );

    onTip({ connected: [{ node: getBlock(43) }], disconnected: [] });
    await expect.poll(() => events).toContain('newStep 7 orders');
    expect(events.splice(0)).toEqual([
      'newBlock 43',
      'newStep 3 settlement',
      'newStep 4 readings',
      'newStep 5 delivery',
      'newStep 6 orders',
      'newStep 7 orders',
    ]);

    market.nextToSettle = 4;
    onTip({
      connected: [{ node: getBlock(44) }, { node: getBlock(45) }],
      disconnected: [{ node: getBlock(44) }],
    });
    await expect.poll(() => events).toContain('newStep 5 delivery');
    // Step 5 keeps its phase, but its clearing is in a replaced block.
    expect(events).toEqual([
      'reorg 2',
      'newBlock 44',
      'newBlock 45',
      'newStep 3 settled',
      'newStep 5 delivery',
    ]);
  });
});

it.each([
  [1, 0, [], { blockHeight: 33, confirmations: 13, final: true }],
  [2, 2, [40, 41], { blockHeight: 39, confirmations: 7, final: false }],
  [2, 7, [40, 41, 42, 43, 44, 45], { blockHeight: 39 }],
])('the proof of step %i with %i headers carries %j', async (step, headers, heights, place) => {
  const proof = await call('chain_getProof', { settlement: { step, member: '0' }, headers, finality: false });

  expect(proof).toMatchObject(place);
  expect(listHeights(proof.following)).toEqual(heights);
  expect(proof.finality ?? proof.finalityMissing).toBeUndefined();
});

it('proves no finality for another block of the same height', async () => {
  const page = await call('chain_getFinality', { hash: HASH, height: 3, after: 2 });
  expect(page).toMatchObject({ finalityMissing: 'not-final', lastHeight: 2, isComplete: false });
});

it('the receipts of a block keep every amount and flag in its own field', () => {
  // Each amount differs from the others of its receipt.
  const listAmounts = (names, convert) =>
    Object.fromEntries(names.split(' ').map((name, i) => [`${name}NanoEur`, convert(i + 1)]));
  const TRADE = 'fee sellerBonus buyerBonus penalty';
  const SHARING = 'charges bonus incentive relief reliefPaid refund';
  const trade = { step: 5, sequence: 6, energyWh: 7, priceMicroEurPerKwh: 8, marketTimeMs: 9 };
  const action = { fromStep: 1, untilStep: 2 };

  const receipts = {
    trades: [{ ...trade, kind: 1, seller: 2, buyer: 3, ...listAmounts(TRADE, BigInt) }],
    clearings: [1, 2].map((staleFlags) => ({ staleFlags, rule: staleFlags, zonePrices: [] })),
    settlements: [
      { member: 1, flags: 0, sharing: { metering: 2, ...listAmounts(SHARING, BigInt) } },
      { member: 2, flags: 1, incentives: listAmounts('levy reward', BigInt) },
    ],
    predictions: [],
    predictionInputs: [{}],
    feederChecks: [{ isOutside: 0 }, { isOutside: 1 }],
    actions: [
      {
        ...action,
        kind: 18,
        member: 3,
        transaction: Uint8Array.of(10),
        posting: { amountNanoEur: 4n, reference: 255n },
      },
    ],
    emptyRanges: [{ first: 3, end: 8 }],
  };

  expect(describeReceipts(receipts, ['trade 0'])).toMatchObject({
    trades: [
      {
        ...trade,
        id: 'trade 0',
        kind: 'AUCTION',
        seller: 'p-0002',
        buyer: 'p-0003',
        ...listAmounts(TRADE, String),
      },
    ],
    clearings: [
      { wholesaleStale: true, temperatureStale: false, rule: 'pairwise-midpoint' },
      { wholesaleStale: false, temperatureStale: true, rule: 'trade-reduction' },
    ],
    settlements: [
      {
        member: 'p-0001',
        substituted: false,
        sharing: { metering: 'catch-up', ...listAmounts(SHARING, String) },
      },
      { member: 'p-0002', substituted: true, incentives: listAmounts('levy reward', String) },
    ],
    predictionInputs: 1,
    feederChecks: [{ outside: false }, { outside: true }],
    actions: [
      {
        ...action,
        kind: 'payout',
        member: 'p-0003',
        bodyRoot: '0a',
        posting: { amountNanoEur: '-4', reference: '00000000000000ff' },
      },
    ],
    emptyRanges: [{ firstStep: 3, endStep: 8 }],
  });
});

it('chain_getCheckpoint looks no higher than it is asked to', async () => {
  const node = createNode({ chain: { finalOnDisk: () => ({ height: 1_000_000 }) } });
  await expect(node.call('chain_getCheckpoint', { height: 1 })).rejects.toThrow('the first checkpoint');
});

it.each(['asc', 'desc'])(
  'a search in %s order finds each block once, across reads of the index',
  async (order) => {
    const all = Array.from({ length: 5000 }, (_, height) => height);
    const blocks = all.map((height) => ({ height }));
    const long = { tip: () => blocks.at(-1), baseHeight: () => 0, mainChainAt: (height) => blocks[height] };
    const index = { heights: (_term, first, last) => all.slice(first, last + 1) };

    const found = [];
    for await (const { height } of findBlocks({ core: { chain: long }, store: { index } }, null, {
      from: 3,
      to: 4900,
      order,
    })) {
      found.push(height);
    }
    expect(order === 'asc' ? found : found.reverse()).toEqual(all.slice(3, 4901));
  },
);
