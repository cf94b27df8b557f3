import { expect, it } from 'vitest';
import { fakeNode } from '../../../chain/consensus/testing/helpers.ts';
import type { Core } from '../../../chain/core/node.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { newsOf, type TipNotice } from './market-events.ts';

it('is notified of blocks whose states the chain has since dropped', () => {
  const chain = {
    execution: () => expect.unreachable('only the notice still has it'),
    block: () => undefined,
  };
  const settlement = { step: 7 };
  const execution = { receipts: { ...emptyReceipts(), settlements: [settlement] } };
  const notice = {
    type: 'tip',
    connected: [{ node: fakeNode(null), block: { transactions: [] }, execution }],
    disconnected: [fakeNode(null)],
    finalHeight: 0,
  } as unknown as TipNotice;
  expect(newsOf({ chain } as unknown as Core, notice, 3)).toEqual({
    cleared: [],
    settled: [settlement],
    included: [],
    excluded: [],
  });
});
