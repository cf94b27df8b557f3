import { describe, expect, it } from 'vitest';
import { mineBlock, signTransaction } from '../../consensus/testing/helpers.ts';
import { revealWindow } from '../../market/windows.ts';
import { createBody, transactionIdHex } from '../../protocol/codec.ts';
import { explainDrop } from './entry.ts';
import {
  cancellation,
  createBareCore,
  GATE_MS,
  genesis,
  lift,
  MEMBER,
  mineBranch,
  order,
  rules,
  startNode,
} from './testing/node.ts';

const NO_SPACE = { code: 'STORE_NO_SPACE', message: 'the disk is full' };

describe('a full node', () => {
  it('neither answers nor sends before the sync, and shares one sync between concurrent submissions', async () => {
    const node = await startNode();
    for (const sequence of [0, 1, 2]) node.submit(order(sequence));
    node.submit(order(2, 999));
    node.wait(1000);
    expect([[...node.answers], node.sent]).toEqual([[undefined, undefined, undefined, 'TX_DUPLICATE'], []]);
    expect(node.core.mempool.list()).toHaveLength(3);

    await node.finishWrite();
    expect(node.writes.map(({ entries, sync }) => [entries.length, sync])).toEqual([[2, true]]);
    await node.finishWrite();
    node.wait(1000);
    expect(node.answers).toEqual(['accepted', 'accepted', 'accepted', 'TX_DUPLICATE']);
    expect(node.sent).toHaveLength(3);
  });

  it('bounds only the entries that are in no block, and never refuses a cancellation', async () => {
    const node = await startNode({ limits: { waiting: 1 } });
    for (const transaction of [order(0), order(1), cancellation]) node.submit(transaction);
    await node.flush();
    node.connect(mineBranch(1, { held: [order(0), cancellation] }));
    node.submit(order(1));
    await node.flush();
    expect(node.answers).toEqual(['accepted', 'MEMPOOL_FULL', 'accepted', 'accepted']);
  });

  it('refuses an order while the disk fails, and sends a cancellation without acknowledging it', async () => {
    const node = await startNode();
    node.submit(order(1));
    await node.finishWrite(NO_SPACE);
    node.submit(order(2));
    node.submit(cancellation);
    node.wait(1000);
    await node.finishWrite(NO_SPACE);
    node.wait(1000);
    expect([node.answers, node.sent]).toEqual([
      ['STORE_NO_SPACE', 'STORE_NO_SPACE'],
      [transactionIdHex(cancellation)],
    ]);

    await node.flush();
    node.submit(order(1));
    await node.flush();
    expect(node.answers.slice(2)).toEqual(['accepted', 'accepted']);
  });

  it('tells a client that its cancellation is sent but not saved, until it is', async () => {
    const node = await startNode();
    const request = { id: 'a', digest: '', answer: '{}', acceptedMs: 0 };
    const call = (requestId) =>
      node.step({ type: 'submit', requestId, transaction: cancellation, client: { request } });

    call(0);
    await node.finishWrite(NO_SPACE);
    call(1);
    node.wait(1000);
    expect([node.answers, node.sent]).toEqual([
      ['TX_NOT_SAVED', 'TX_NOT_SAVED'],
      [transactionIdHex(cancellation)],
    ]);
    expect([node.core.outbox.findRequest('a'), node.core.outbox.saveFailure()]).toEqual([
      undefined,
      NO_SPACE,
    ]);

    await node.flush();
    call(2);
    expect([node.answers, node.core.outbox.saveFailure()]).toEqual([
      ['TX_NOT_SAVED', 'TX_NOT_SAVED', 'accepted'],
      null,
    ]);
  });

  it("still counts an unsaved cancellation as its client's when it expires, for the warning", async () => {
    const node = await startNode();
    node.step({ type: 'submit', requestId: 0, transaction: cancellation, client: {} });
    await node.finishWrite(NO_SPACE);

    node.connect(mineBranch(2, { timestampMs: GATE_MS }));
    expect(node.core.outbox.list()).toMatchObject([{ status: 'expired', hasClient: true }]);
  });

  it('neither sends nor lists a reveal before its window opens', async () => {
    const payload = {
      order: { side: 1, energyWh: 100, limitMicroEurPerKwh: 90_000 },
      salt: new Uint8Array(32),
    };
    const reveal = signTransaction(
      rules,
      createBody({ kind: 'reveal', step: 0, account: MEMBER, sequence: 0, payload }),
    );
    const node = await startNode();
    node.submit(reveal);
    await node.flush();
    node.step({ type: 'peerUp', peer: 'a' });
    node.wait(1000);
    expect([node.answers, node.sent, node.core.mempool.list()]).toEqual([['accepted'], [], []]);

    node.connect(mineBranch(2, { timestampMs: revealWindow(genesis, 0).fromMs }));
    expect(node.sent).toContain(transactionIdHex(reveal));
  });

  it('follows the chain: included, expired on another branch, and displaced on a third', async () => {
    const node = await startNode();
    node.submit(order(1));
    await node.flush();

    node.connect(mineBranch(1, { held: [order(1)] }));
    expect(node.statusOf(order(1))).toBe('included');
    node.connect(mineBranch(2, { timestampMs: GATE_MS, author: 1 }));
    expect(node.statusOf(order(1))).toBe('expired');
    node.connect(mineBranch(3, { author: 2 }));
    expect(node.statusOf(order(1))).toBe('waiting');
    node.connect(mineBranch(4, { held: [order(1, 999)] }));
    expect(node.core.outbox.list()).toMatchObject([{ status: 'invalid', refusal: { code: 'TX_DUPLICATE' } }]);
  });

  it("tells a client's write's fates, and names its orphaned block also after a restart", async () => {
    const records = new Map();
    const node = await startNode({ records });
    node.step({ type: 'submit', requestId: 0, transaction: order(1), client: {} });
    node.submit(order(2));
    await node.flush();

    const [lost] = mineBranch(1, { held: [order(1)] });
    node.connect([lost]);
    node.connect(mineBranch(2, { timestampMs: GATE_MS, author: 1 }));
    await node.flush();

    const block = { height: 1, idHex: lost.node.idHex };
    expect(node.fates).toEqual([
      ['included', null],
      ['waiting', block],
      ['expired', null],
    ]);
    expect(
      (await startNode({ records })).store.stored.entries.map((entry) => explainDrop(entry).message),
    ).toEqual([
      `its block was orphaned (height 1, ${block.idHex.slice(0, 10)}), and its window closed before another block included it`,
      'its window closed before a block included it',
    ]);
  });

  it('names an orphaned block that stood above the winning tip, also if another order took its slot', async () => {
    const node = await startNode();
    node.step({ type: 'submit', requestId: 0, transaction: order(1), client: {} });
    await node.flush();

    const lost = mineBranch(7);
    const { node: parent, execution } = lost.at(-1);
    lost.push(mineBlock(rules, { parent, state: execution.state }, [order(1)]));
    node.connect(lost);

    // The votes of all three miners outweigh the length of one miner's branch.
    const won = mineBranch(1, { author: 1, held: [order(1, 999)] });
    for (const author of [2, 0, 1, 2]) {
      const { node: parent, execution } = won.at(-1);
      won.push(mineBlock(rules, { parent, state: execution.state, author }));
    }
    node.connect(won);

    expect(node.core.chain.tip().height).toBe(5);
    expect(node.fates).toEqual([
      ['included', null],
      ['invalid', { height: 8, idHex: lost.at(-1).node.idHex }],
    ]);
  });

  it('never revives a decree that it refused, when the block that used its number is replaced', async () => {
    const node = await startNode();
    node.submit(lift(1));
    await node.finishWrite(NO_SPACE);

    node.connect(mineBranch(1, { held: [lift(2)] }));
    node.connect(mineBranch(2, { author: 1 }));
    expect([node.answers, node.statusOf(lift(1))]).toEqual([['STORE_NO_SPACE'], 'invalid']);
  });

  it('does not call a decree invalid that a block which it cannot read may include', async () => {
    const core = createBareCore(false);
    const notices = [];
    const step = (event, now) => [...core.step(event, now), ...notices.splice(0)];
    const node = await startNode({
      bare: { ...core, step, chain: { ...core.chain, block: () => undefined } },
    });
    node.submit(lift(1));
    await node.flush();
    node.connect(mineBranch(1, { held: [lift(1)] }));
    node.step({ type: 'blockLoaded', transactions: null });

    const violation = { code: 'ADMIN_SEQUENCE', message: 'its number is used' };
    notices.push({ type: 'notify', notice: { type: 'dropped', transaction: lift(1), violation } });
    node.wait(1);
    expect(node.core.outbox.list()).toMatchObject([{ status: 'waiting', refusal: violation }]);
  });

  it('offers its entries again after losing its chain, keeps their slots, and survives a corrupt record', async () => {
    const records = new Map();
    const before = await startNode({ records });
    for (const sequence of [0, 1]) before.submit(order(sequence));
    await before.flush();
    before.connect(mineBranch(1, { held: [order(1)] }));
    await before.flush();
    [...records.values()][0][30] ^= 1;

    const node = await startNode({ records });
    node.step({ type: 'peerUp', peer: 'a' });
    node.wait(1000);
    node.submit(order(1, 999));
    expect(node.store.lostRecords).toBe(1);
    expect(node.core.outbox.list()[0].orphaned).toBeUndefined();
    expect([[...new Set(node.sent)], node.answers]).toEqual([[transactionIdHex(order(1))], ['TX_DUPLICATE']]);
  });
});

describe('a light node', () => {
  async function submitAtLight() {
    const node = await startNode({ isLight: true });
    for (const peer of ['a', 'b']) node.step({ type: 'peerUp', peer });
    node.submit(order(1));
    await node.flush();
    return node;
  }

  it('refuses at once a transaction whose slot two full nodes hold for another', async () => {
    const node = await submitAtLight();
    node.reply('TX_DUPLICATE', 'a pending transaction uses this slot');
    await node.flush();
    expect(node.answers).toEqual([]);

    node.reply('TX_DUPLICATE', 'a pending transaction uses this slot');
    await node.flush();
    expect([node.answers, node.core.mempool.list()]).toEqual([['TX_DUPLICATE'], []]);
  });

  it('saves a request id with its transaction, and frees it with a refusal', async () => {
    const records = new Map();
    const node = await startNode({ isLight: true, records });
    const request = { id: 'a', digest: '', answer: '{}', acceptedMs: 0 };
    const restart = async () => (await startNode({ isLight: true, records })).core.outbox;
    node.step({ type: 'peerUp', peer: 'a' });
    node.step({ type: 'submit', requestId: 0, transaction: order(1), client: { request } });
    await node.finishWrite();
    expect((await restart()).findRequest('a')).toEqual(request);

    node.reply('ORDER_CREDIT');
    await node.flush();
    const outbox = await restart();
    expect([node.answers, outbox.findRequest('a'), outbox.list()[0].hasClient]).toEqual([
      ['ORDER_CREDIT'],
      undefined,
      false,
    ]);
  });

  it('does not take a slot that is used on the chain for a success', async () => {
    const node = await submitAtLight();
    node.reply('TX_DUPLICATE', 'this slot is already used on the chain');
    await node.flush();
    expect(node.answers).toEqual([]);
  });

  it('acknowledges while its peers are silent, and then lets no peer take the promise back', async () => {
    const node = await submitAtLight();
    node.wait(5000);
    expect(node.answers).toEqual(['accepted']);

    for (const _ of ['a', 'b']) node.reply('ORDER_CREDIT', 'no\u001b credit');
    expect(node.core.outbox.list()).toMatchObject([
      { status: 'waiting', refusal: { message: 'no  credit' } },
    ]);
  });
});
