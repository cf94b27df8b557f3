/** Each test settles writes on one chain, and starts the node again with an empty chain, as `data resync` does. */
import { expect, it } from 'vitest';
import { checkWrites } from '../../../daemon/warnings/dropped-writes.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import { mineBlock } from '../../consensus/testing/helpers.ts';
import { transactionIdHex } from '../../protocol/codec.ts';
import { explainDrop } from './entry.ts';
import { cancellation, GATE_MS, lift, mineBranch, order, rules, startNode } from './testing/node.ts';

/** Extends a branch by blocks of the three miners in turn, which makes it final. `held` goes into the first of them. */
function extend(branch, count, { held = [], timestampMs = undefined } = {}) {
  const blocks = [...branch];
  for (let i = 0; i < count; i++) {
    const { node: parent, execution } = blocks.at(-1);
    const given = { parent, state: execution.state, author: (parent.author + 1) % 3 };
    blocks.push(i === 0 ? mineBlock(rules, { ...given, timestampMs }, held) : mineBlock(rules, given));
  }
  return blocks;
}

const closeGate = (branch) => extend(branch, 20, { timestampMs: GATE_MS });

async function follow(node, blocks) {
  for (const block of blocks) {
    node.connect([block]);
    node.persist();
    node.wait(1000);
  }
  await node.flush();
}

/** Returns the outbox's records. */
async function settle(transactions, branch, sender = { client: {} }) {
  const records = new Map();
  const node = await startNode({ records });
  for (const transaction of transactions) node.step({ type: 'submit', requestId: 0, transaction, ...sender });
  await node.flush();

  await follow(node, branch);
  expect(node.core.outbox.list().map(({ isSettled }) => isSettled)).not.toContain(false);
  return records;
}

/** Block 3 holds the transactions. */
const mineWith = (...held) => extend(mineBranch(2), 14, { held });
const listFates = (node) => node.core.outbox.list().map(({ status, isSettled }) => [status, isSettled]);

it('leaves final writes alone while the same chain is downloaded again', async () => {
  const branch = mineWith(order(1));
  const node = await startNode({ records: await settle([order(1)], branch) });

  for (const block of branch) {
    await follow(node, [block]);
    expect(listFates(node)).toEqual([['final', true]]);
  }
  expect([node.fates, node.sent]).toEqual([[], []]);
});

it('reopens a final write whose block is downloaded again, but replaced before it is final', async () => {
  const old = mineWith(order(0));
  const node = await startNode({ records: await settle([order(0)], old) });
  await follow(node, old.slice(0, 3));
  expect(listFates(node)).toEqual([['final', true]]);

  await follow(node, closeGate(mineBranch(1, { author: 1 })));
  expect(listFates(node)).toEqual([['expired', true]]);
});

it('reports the final writes that the new chain lacks as dropped', async () => {
  const old = mineWith(order(0), cancellation);
  const records = await settle([order(0), cancellation], old);
  const node = await startNode({ records });
  await follow(node, closeGate(mineBranch(1, { author: 1 })));

  const { entries } = (await startNode({ records })).store.stored;
  const dropped = {
    status: 'expired',
    isSettled: true,
    hasClient: true,
    orphaned: { idHex: old[2].node.idHex },
  };
  expect(entries).toMatchObject([dropped, dropped]);
  expect(explainDrop(entries[0]).message).toContain('its block was orphaned (height 3');
});

it.each([
  ['order', order(1), 'market orders'],
  ['decree', lift(1), `chain tx ${transactionIdHex(lift(1))}`],
])('warns of a final %s whose window a snapshot has skipped', async (_, write, command) => {
  const records = await settle([write], mineWith(write));
  const wallMs = GATE_MS + 3 * DAY_MS;
  const node = await startNode({ records, wallMs });
  const { chain } = node.core;

  const skipped = extend(mineBranch(1, { author: 1 }), 20, { timestampMs: GATE_MS + DAY_MS });
  const base = skipped.at(-1);
  for (const { block } of skipped) chain.addHeader(block.signedHeader, wallMs);
  chain.adopt(chain.node(base.node.idHex), base.execution);
  await follow(node, extend([base], 14).slice(1));
  expect(listFates(node)).toEqual([['unknown', true]]);

  const warn = (nowMs) => checkWrites({ core: node.core, store: {}, nowMs: () => nowMs });
  expect(warn(wallMs + 60_000)).toMatchObject([
    {
      code: 'WRITE_DROPPED',
      message: expect.stringMatching(/may not be on the chain: .* its block was orphaned \(height 3/),
      remedy: expect.stringContaining(`"wattmesh ${command}" on a full node`),
    },
  ]);
  expect(warn(wallMs + 8 * DAY_MS)).toEqual([]);
});

it('finds a final write in a lower block of the new chain', async () => {
  const node = await startNode({ records: await settle([order(1)], mineWith(order(1))) });
  const branch = extend(mineBranch(1, { author: 1, held: [order(1)] }), 14);
  await follow(node, branch);

  expect(node.core.outbox.list()).toMatchObject([
    { status: 'final', isSettled: true, block: { height: 1, idHex: branch[0].node.idHex } },
  ]);
  expect(node.sent).toEqual([]);
});

it("offers a decree again while its window is open, and counts it as a client's", async () => {
  const node = await startNode({ records: await settle([lift(1)], mineWith(lift(1)), {}) });
  const start = extend(mineBranch(1, { author: 1 }), 2);
  await follow(node, start);
  expect([node.core.outbox.list(), node.sent.length]).toMatchObject([
    [{ status: 'waiting', hasClient: true }],
    1,
  ]);

  await follow(node, extend(start, 14, { held: [lift(1)] }).slice(3));
  expect(listFates(node)).toEqual([['final', true]]);
});

it('does not wait for a height that a newer, shorter chain will reach much later', async () => {
  const old = mineWith(order(1));
  const wallMs = old.at(-1).node.timestampMs;
  const node = await startNode({ records: await settle([order(1)], old), wallMs });

  node.wait(600_000);
  await follow(node, mineBranch(1, { author: 1, timestampMs: wallMs + 600_000 }));
  expect(node.fates.at(0)).toEqual(['waiting', null]);
});

it('leaves a final write alone although an earlier one was dropped at a tip that was then orphaned', async () => {
  const branch = closeGate(extend(mineBranch(2), 1, { held: [order(1)] }));
  const records = await settle([order(1), order(2)], branch);

  const { store } = await startNode({ records });
  const dropped = { ...store.stored.entries[1], block: { height: 1, idHex: 'ab'.repeat(32) } };
  await store.save({ entries: [dropped], removed: [], requests: new Map(), sync: true });

  const node = await startNode({ records });
  await follow(node, branch);
  expect([node.fates, node.sent]).toEqual([[], []]);
  expect(listFates(node)).toEqual([
    ['final', true],
    ['expired', true],
  ]);
});

it('finds a write that had expired, but never offers one again', async () => {
  const records = await settle([order(1), order(2)], closeGate(mineBranch(1)));
  const node = await startNode({ records });
  const start = extend(mineBranch(1, { author: 1, held: [order(1)] }), 3);
  await follow(node, closeGate(start));

  expect(listFates(node)).toEqual([
    ['final', true],
    ['expired', true],
  ]);
  expect(node.sent).toEqual([]);
});
