import { expect, it } from 'vitest';
import { createTestGenesis, createTestMarket, reading } from '../../../chain/market/testing/helpers.ts';
import { checkBills, checkResale, NO_BILLS } from './billing.ts';
import { referenceGenesis } from './model.ts';

const readings = [reading(0, 0, 1000), reading(0, 1, 0, 600)];

function settle(version: number) {
  const genesis = createTestGenesis({ version, members: 2, miners: 1 });
  const market = createTestMarket(genesis);
  market.accept(market.startMs(1), readings);
  return { parent: referenceGenesis(genesis), receipts: market.accept(market.startMs(2), []) };
}

const { parent, receipts } = settle(6);

it('reports energy that was billed earlier and never corrected', () => {
  const check = (billedWh: number[]) => checkBills({ ...NO_BILLS, readings, billedWh }, [], receipts).broken;
  expect(check([])).toEqual([]);
  expect(check([1])).toEqual(['step 0, p-0000: 1001 Wh billed, 1000 Wh metered']);
});

it('reports energy that the grid resells in a fully metered step', () => {
  const unnetted = { ...receipts, trades: settle(5).receipts.trades };
  expect(checkResale(parent, receipts)).toEqual([]);
  expect(checkResale(parent, unnetted)).toEqual(['step 0: the grid bought and resold 600 Wh']);
});
