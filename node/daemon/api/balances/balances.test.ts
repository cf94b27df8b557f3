/** A short chain, against the states and receipts of its blocks. balances.slow.test.ts has every protocol and line. */
import { expect, it } from 'vitest';
import { balanceOf } from '../../../chain/market/testing/helpers.ts';
import { Trade } from '../../../chain/protocol/receipts.ts';
import { callersOf } from '../testing/access.ts';
import { createBusyChain } from '../testing/busy-chain.ts';
import { followLightly } from '../testing/light-follower.ts';

/** It buys in the auction, and neither mines nor is part of each block's first trade. */
const MEMBER = 2;

const { access, start, extend } = createBusyChain();
const main = extend(start, 34, [0, 1]);

it.each([
  ['full', async () => callersOf(access)],
  ['light', () => followLightly(access, MEMBER)],
])("gives a member's balance after each block on a %s node", async (_, connect) => {
  const { call } = await connect();
  const expected = main.map(({ execution }) => String(balanceOf(execution.state, MEMBER)));
  expect(new Set(expected).size).toBeGreaterThan(2);

  const balances = [];
  for (const height of main.keys())
    balances.push((await call('prosumer_getBalance', { id: String(MEMBER), height })).balanceNanoEur);
  expect(balances).toEqual(expected);
});

it("names in a member's line the trade that it books", async () => {
  const { node, execution } = main[15];
  const { trades } = execution.receipts;
  const position = trades.findIndex(({ buyer }) => buyer === MEMBER);
  expect(position).toBeGreaterThan(0);

  const { call } = callersOf(access);
  const { balanceChanges } = await call('chain_getBlock', { hash: node.idHex, balanceChanges: true });
  const { lines } = balanceChanges.find(({ account }) => account === 'p-0002');
  expect(lines.map(({ receiptId }) => receiptId)).toEqual([Trade.hashTreeRoot(trades[position]).toHex()]);
});
