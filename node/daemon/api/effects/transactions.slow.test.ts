import { describe, expect, it } from 'vitest';
import { fakeNode } from '../../../chain/consensus/testing/helpers.ts';
import { accountSigner, bid, contract } from '../../../chain/market/testing/helpers.ts';
import { Transaction } from '../../../chain/protocol/types.ts';
import { describeTimeline, describeTransaction } from '../../rpc/timeline-text.ts';
import { BODIES, createNode, getBlock, identify, sign, toClockMs } from '../testing/small-market.ts';

const { call } = createNode();
const terms = { step: 7, account: 1, energyWh: 10, limit: 150_000 };
const pending = [bid(terms), bid({ ...terms, account: 2 }), bid({ ...terms, sequence: 3 })];
const toText = (body) => Transaction.serialize(sign(body)).toHex();

it.each([
  [11, 0, 'included'],
  [12, 0, 'confirmed'],
  [12, 1, 'final'],
])('with tip %i and final block %i, a transaction of block 1 is %s', async (tip, final, status) => {
  const node = createNode({ chain: { tip: () => getBlock(tip), finalOnDisk: () => getBlock(final) } });
  const { signatures } = sign(BODIES.contract);

  expect(await node.call('tx_get', { id: identify(BODIES.contract) })).toMatchObject({
    status,
    blockHeight: 1,
    confirmations: tip,
    signatures: signatures.map((bytes) => bytes.toHex()),
    sizeBytes: toText(BODIES.contract).length / 2,
  });
});

it.each([
  [{}, [0, 1, 2], { count: 3, bytes: 303, oldestMs: 1000 }],
  [{ account: '1', limit: 1 }, [0], { count: 2, bytes: 202, oldestMs: 1000 }],
  [{ account: 'home' }, [0, 2], { count: 2 }],
  [{ account: 'P-0002' }, [1], { count: 1, bytes: 101, oldestMs: 1001 }],
  [{ account: 'oracle-0' }, [], { count: 0, bytes: 0, oldestMs: null }],
])('tx_getPending with %j lists %j', async (params, places, totals) => {
  const items = places.map((i) => ({
    id: identify(pending[i]),
    step: 7,
    sequence: pending[i].sequence,
    receivedMs: 1000 + i,
  }));
  expect(await createNode({ pending }).call('tx_getPending', params)).toMatchObject({ ...totals, items });
});

it('tx_submit sends a transaction again whose block was replaced', async () => {
  const node = createNode({
    transactionStatus: () => ({ status: 'included' }),
    chain: { node: () => fakeNode(getBlock(43)) },
  });

  expect((await node.call('tx_submit', { transaction: toText(pending[0]) })).status).toBe('pending');
  expect(node.sent).toEqual([pending[0]]);
});

describe('the outbox', () => {
  const refusal = { code: 'ORDER_CREDIT', message: 'too dear' };
  const entries = ['final', 'waiting', 'expired', 'waiting', 'included'].map((status, i) => ({
    number: 11 + i,
    transaction: sign(pending[2]),
    acceptedMs: 500 + i,
    status,
    isSettled: i === 0,
    block: getBlock(10),
    refusal,
  }));
  const outbox = { list: () => entries, listWaiting: () => [entries[1], entries[3]], get: () => entries[0] };
  const node = createNode({ core: { outbox }, chain: { baseHeight: () => 10 } });
  const id = identify(pending[2]);
  const place = { blockHeight: 10, blockHash: getBlock(10).idHex };

  it.each([
    [{ limit: 2 }, [11, 12], 12],
    [{ limit: 2, after: 12 }, [13, 14], 14],
    [{ limit: 2, after: 13 }, [14, 15], null],
    [{ status: 'waiting' }, [12, 14], null],
    [{ status: 'waiting', limit: 1 }, [12], 12],
  ])('with %j lists %j, then those after %s', async (params, numbers, next) => {
    const { items, nextAfter } = await node.call('tx_getOutbox', params);
    expect([items.map(({ number }) => number), nextAfter]).toEqual([numbers, next]);
  });

  it('gives each entry either its block or its reason', async () => {
    const { items } = await node.call('tx_getOutbox');

    expect(items[0]).toMatchObject({
      id,
      kind: 'order',
      step: 7,
      account: 'p-0001',
      sequence: 3,
      acceptedMs: 500,
      closesAtMs: toClockMs(7),
    });
    expect(items).toMatchObject([
      { status: 'final', settled: true, ...place, reason: null },
      { status: 'waiting', settled: false, blockHeight: null, blockHash: null, reason: refusal },
      { status: 'expired', reason: { code: 'TX_EXPIRED' } },
      { status: 'waiting' },
      { status: 'included', settled: false, ...place, reason: null },
    ]);
  });

  it('is summarised by node_info', async () => {
    expect((await node.call('node_info')).outbox).toEqual({ waiting: 2, kinds: ['order'], oldestMs: 501 });
  });

  it('answers for a final transaction of the last pruned block', async () => {
    expect(await node.call('tx_get', { id })).toMatchObject({ status: 'final', ...place, confirmations: 36 });
    expect(await node.call('tx_getTimeline', { id })).toMatchObject({
      status: 'final',
      receivedMs: 500,
      block: { height: 10 },
    });
    expect(await node.call('tx_submit', { transaction: toText(pending[2]) })).toEqual({
      id,
      status: 'final',
    });
    expect(node.sent).toEqual([]);
  });
});

describe('a timeline', () => {
  const follow = (name) => call('tx_getTimeline', { id: identify(BODIES[name]) });
  const formats = {
    name: String,
    lineKind: String,
    energy: (wh) => `${wh} Wh`,
    price: (price) => `${price / 1e4} ct/kWh`,
    money: (nanoEur) => `${nanoEur / 1e7} ct`,
    time: (atMs) => `step ${(atMs - toClockMs(0)) / 12_000}`,
  };
  const print = (timeline) =>
    describeTimeline(timeline, formats)
      .map(({ name, state, lines }) => `${name} ${state}: ${lines.join('; ')}`)
      .join(' | ');

  it.each([
    ['lowBid', 'buy', 700, 'price', 280_000],
    ['highAsk', 'sell', 500, 'price', 110_000],
    ['cancelledBid', 'buy', 300, 'cancelled', null],
    ['partlyFilledBid', 'buy', 300, 'used-up', null],
    ['unsettledBid', 'buy', 100, 'no-counterparty', null],
  ])('of %s to %s leaves %i Wh: %s', async (name, side, energyWh, reason, bestMicroEurPerKwh) => {
    expect((await follow(name)).trade).toMatchObject({
      side,
      clearing: { unfilled: { energyWh, reason, bestMicroEurPerKwh } },
    });
  });

  it('names the blocks that cleared and settled the step', async () => {
    expect((await follow('filledBid')).trade).toMatchObject({
      clearing: { block: { height: 21 } },
      settlement: { block: { height: 33 } },
    });
  });

  it.each([
    ['contract', /mined done: in block 1, by p-0000.*final done.*filled done: 1000 Wh to p-0001 at 15 ct/],
    ['filledBid', /billed done: .*booked in clearing block 21; .* settlement block 33;/],
    ['filledAsk', /delivered done: the meter read 0 Wh imported and 1500 Wh exported \|/],
    ['partlyFilledBid', /500 Wh from p-0000.*300 Wh not filled.*500 Wh: -12.5 ct;.*: -21.5 ct$/],
    [
      'highAsk',
      /not filled failed: the limit of 28 ct.kWh was above the auction's price of 17 ct.*metered done/,
    ],
    ['unsettledBid', /order to sell.*metered waiting.*step 4 to step 5.*billed waiting/],
    ['openAsk', /final waiting.*block 33.*filled waiting.*step 6 on the nodes' clock \| delivered waiting/],
  ])('of %s reads %s', async (name, pattern) => {
    expect(print(await follow(name))).toMatch(pattern);
  });

  it.each([
    ['filledBid', { sharing: { metering: 'catch-up' } }, /after a gap.*highest price/],
    ['filledAsk', { exportWh: 1499 }, /sold 1500 Wh.*shortfall/],
    ['filledBid', { importWh: 1499, substituted: true }, /estimate is 1499 Wh.*bought 1500 Wh.*surplus/],
  ])('of %s explains a reading with %j', async (name, change, pattern) => {
    const timeline = await follow(name);
    Object.assign(timeline.trade.settlement.reading, change);

    expect(print(timeline)).toMatch(pattern);
  });

  it.each([
    [{ status: 'pending' }, /mined waiting.*final waiting/],
    [{ status: 'final' }, /^received[^|]*\| final done/],
    [{ status: 'expired', dropped: { code: 'TX_EXPIRED', message: 'late' } }, /expired failed: late/],
    [
      {
        orphaned: { depth: 2, forkHeight: 9 },
        orphanedBlock: { height: 10, hash: '00ab', author: null },
        dropped: { message: 'dear' },
      },
      /in block 10 \(00ab\), on a branch that lost.*2 blocks above block 9 \| dropped failed: dear/,
    ],
  ])('without a block and with %j reads %s', (fields, pattern) => {
    expect(print({ block: null, trade: null, orphaned: null, dropped: null, ...fields })).toMatch(pattern);
  });

  it.each([
    ['contract', /negotiated sale of 1000 Wh at 15 ct/],
    ['filledAsk', /sell 1500 Wh at no less than 12 ct/],
  ])('gives the terms of %s', async (name, pattern) => {
    expect(describeTransaction((await follow(name)).transaction, formats)).toMatch(pattern);
  });
});

it('a drafted contract takes the highest free numbers, and is signed by its seller first', async () => {
  const deal = { step: 7, seller: 0, buyer: 1, energyWh: 400, price: 150_000 };
  const others = [contract({ ...deal, buyer: 2, sequence: 15 })];
  const [seller, buyer] = [0, 1].map((member) =>
    createNode({ dev: {}, pending: others, config: { member }, signer: accountSigner(member) }),
  );
  const params = { step: 7, seller: '0', buyer: '1', energyWh: 400, priceMicroEurPerKwh: 150_000 };

  const draft = await buyer.call('dev_draftContract', params);
  const { transaction } = await buyer.call('dev_signContract', await seller.call('dev_signContract', draft));
  expect(transaction).toBe(
    toText(contract({ ...deal, sequence: 14, buyerSequence: 15, expiryHeight: 2 ** 32 - 1 })),
  );

  expect(await buyer.refuse('dev_signContract', draft)).toBe('RPC_INVALID_PARAMS');
  expect(await buyer.refuse('dev_draftContract', { ...params, step: 5 })).toBe('TX_WINDOW_CLOSED');
  expect(await createNode().refuse('dev_signContract', draft)).toBe('DEV_DISABLED');
});
