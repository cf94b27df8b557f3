import { expect, it, vi } from 'vitest';
import { ask, bid } from '../../../chain/market/testing/helpers.ts';
import { plannedChain } from '../testing/planned-chain.ts';

function tradeOnce() {
  const terms = { step: 0, energyWh: 300, limit: 200_000 };
  const bodies = [bid({ ...terms, account: 0 }), ask({ ...terms, account: 1, energyWh: 200 })];
  return plannedChain([{ bodies, flowsWh: [300, -200] }]);
}

const FILL = { state: 'partly-filled', filledWh: 200, priceMicroEurPerKwh: 200_000 };

it("reads one block's receipts for a member's only order", async () => {
  const { access, call } = tradeOnce();
  const receipts = vi.spyOn(access.store, 'receipts');

  expect((await call('market_listOrders', { member: 'p-0000' })).items).toMatchObject([FILL]);
  expect(receipts).toHaveBeenCalledTimes(1);
});

it('leaves out the trades of another step that the same block cleared', async () => {
  const { access, call } = tradeOnce();
  const read = access.store.receipts;
  vi.spyOn(access.store, 'receipts').mockImplementation(async (...given) => {
    const receipts = await read(...given);
    const later = receipts.trades.map((trade) => ({ ...trade, step: 1, energyWh: 70 }));
    return { ...receipts, trades: [...receipts.trades, ...later] };
  });

  expect((await call('market_listOrders', { member: 'p-0000' })).items).toMatchObject([FILL]);
});
