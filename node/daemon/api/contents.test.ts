import { expect, it } from 'vitest';
import { contract } from '../../chain/market/testing/helpers.ts';
import { getContents } from './contents.ts';
import { queriesOf } from './queries.ts';
import { plannedChain } from './testing/planned-chain.ts';

const bodies = [contract({ step: 0, seller: 1, buyer: 0, energyWh: 400, price: 120_000 })];
const { access, call, fail } = plannedChain([{ flowsWh: [500, -500], bodies }, { flowsWh: [100, -300] }]);
const to = access.core.chain.tip().height;

it('lists what chain_getBlock has of each block, without signatures and predictions', async () => {
  const { items, nextFrom } = await call('chain_getContents', { from: 0, to });
  expect([items.length, nextFrom]).toEqual([to + 1, null]);
  expect(items.flatMap(({ receipts }) => receipts.settlements)).toHaveLength(4);

  for (const [height, item] of items.entries()) {
    const block = await call('chain_getBlock', { height, transactions: 'full' });
    expect(block).toMatchObject(item);
  }
});

it('ends a page at either limit, and gives a large block a page of its own', async () => {
  const { items: all } = await call('chain_getContents', { from: 1, to });

  for (const limits of [
    { blocks: 2, rows: 100 },
    { blocks: 100, rows: 1 },
  ]) {
    const pages = [];
    for (let from = 1; from !== null; from = pages.at(-1).nextFrom)
      pages.push(await getContents(queriesOf(access), { from, to }, limits));

    expect(pages.length).toBeGreaterThan(4);
    expect(pages.flatMap(({ items }) => items)).toEqual(all);
  }
});

it('refuses a range beyond the tip, or one that runs backwards', async () => {
  expect((await fail('chain_getContents', { from: 1, to: to + 1 })).message).toContain(
    `tip is at height ${to}`,
  );
  expect((await fail('chain_getContents', { from: 2, to: 1 })).message).toContain('must not exceed');
});
