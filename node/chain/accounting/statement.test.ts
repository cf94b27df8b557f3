/** Prices, VAT and balances as members are shown them. */
import { expect, it } from 'vitest';
import { plannedChain } from '../../daemon/api/testing/planned-chain.ts';
import { emptyReceipts } from '../market/context.ts';
import { flatTariff } from '../market/sharing/testing/community.ts';
import { createTestGenesis } from '../market/testing/helpers.ts';
import { AGGREGATOR } from '../protocol/accounts.ts';
import { SettlementLine, TRADE_KINDS, Trade, type TradeKind } from '../protocol/receipts.ts';
import { buildStatement, sumLines } from './statement.ts';
import { buildTradeLines } from './statement-lines.ts';

it("counts netted energy and its charges in a member's settled price", async () => {
  const flows = [
    [-1000, 1000],
    [-500, 1000],
  ];
  const tariff = flatTariff({ networkMicroEurPerKwh: 40_000 });
  const chain = plannedChain(
    flows.map((flowsWh) => ({ flowsWh })),
    { policy: { tariff } },
  );
  const { items } = await chain.call('price_getHistory', { member: 'p-0001' });
  // The pool price is (0.30 - 0.04 + 0.10) / 2, so a netted kWh costs 0.22.
  expect(
    items.toSorted((a, b) => a.step - b.step).map(({ priceMicroEurPerKwh }) => priceMicroEurPerKwh),
  ).toEqual([220_000, 260_000]);
});

it('deducts the VAT of a refund whose estimates had two prices', () => {
  const band = (fromMinute: number, energyMicroEurPerKwh: number) => ({
    weekdays: 127,
    fromMinute,
    untilMinute: fromMinute + 720,
    energyMicroEurPerKwh,
  });
  const tariff = { ...flatTariff(), bands: [band(0, 255_000), band(720, 295_000)], vatBps: 2000 };
  const genesis = createTestGenesis({ version: 6, policy: { tariff } });
  const trade = (kind: TradeKind, energyWh: number, priceMicroEurPerKwh: number): Trade => ({
    ...Trade.defaultValue(),
    ...(kind === 'GRID_BUY' ? { seller: AGGREGATOR } : { buyer: AGGREGATOR }),
    kind: TRADE_KINDS.indexOf(kind),
    energyWh,
    priceMicroEurPerKwh,
  });
  // Purchases of 64.83 EUR at the two retail prices, and a refund of 29.26 EUR at the mean price of its estimates.
  const trades = [
    trade('GRID_BUY', 99_249, 306_000),
    trade('GRID_BUY', 97_344, 354_000),
    trade('GRID_SELL', 94_791, 308_680),
  ];
  const receipts = {
    ...emptyReceipts(),
    trades,
    settlements: [{ ...SettlementLine.defaultValue(), correctedWh: 94_791 }],
  };
  const rules = { genesis, member: 0, policyAtClearing: () => genesis.policy, policies: [genesis.policy] };
  const lines = buildTradeLines({ author: 1, receipts, tradeId: String }, rules);
  expect(Number(sumLines(lines).tariff!.vatNanoEur) / 1e9).toBeCloseTo(-5.93, 2);
  for (const { tariff, amountNanoEur } of lines)
    expect(Object.values(tariff!).reduce((sum, part) => sum + part)).toBe(amountNanoEur);
});

it('sorts the lines of a statement, and reveals a missing one in the residual', () => {
  const first = { step: 1, blockHeight: 4, amountNanoEur: '-30' };
  const second = { step: 1, blockHeight: 9, amountNanoEur: '5' };
  const third = { step: 2, blockHeight: 6, amountNanoEur: '-7' };
  const balances = { openingNanoEur: '100', laterNanoEur: '12', balanceNanoEur: '80' };

  expect(buildStatement({ ...balances, lines: [third, second, first] })).toEqual({
    ...balances,
    lines: [first, second, third],
    closingNanoEur: '68',
    residualNanoEur: '0',
  });
  expect(buildStatement({ ...balances, lines: [first, second] }).residualNanoEur).toBe('-7');
});
