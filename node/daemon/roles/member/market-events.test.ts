import { expect, it } from 'vitest';
import { fakeNode } from '../../../chain/consensus/testing/helpers.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { contract } from '../../../chain/market/testing/helpers.ts';
import { newsOf, type TipNotice } from './market-events.ts';

it('reads the news from the notice, because the chain may have dropped the states and the orphans', () => {
  const settlement = { step: 7 };
  const execution = { receipts: { ...emptyReceipts(), settlements: [settlement] } };
  const transactions = [3, 2].map((buyer) => ({
    body: contract({ step: 8, seller: 1, buyer, energyWh: 250, price: 90_000 }),
  }));
  const notice = {
    type: 'tip',
    connected: [{ node: fakeNode(null), block: { transactions: [] }, execution }],
    disconnected: [{ node: fakeNode(null), transactions }],
    finalHeight: 0,
  } as unknown as TipNotice;

  expect(newsOf(notice, 3)).toEqual({
    cleared: [],
    settled: [settlement],
    included: [],
    excluded: [expect.objectContaining({ step: 8, buyer: 3, energyWh: 250 })],
  });
});
