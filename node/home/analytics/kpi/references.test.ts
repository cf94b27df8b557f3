import { expect, it } from 'vitest';
import { ASK, BID } from '../../../chain/market/clearing/interface.ts';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { AGGREGATOR } from '../../../chain/protocol/accounts.ts';
import { SettlementLine, TRADE_KINDS, type Trade } from '../../../chain/protocol/receipts.ts';
import { referencesOf } from './references.ts';
import type { SettledStep } from './settled-step.ts';

const genesis = createTestGenesis({ members: 3, miners: 1 });

function trade(fields: Partial<Trade>): Trade {
  return {
    step: 0,
    sequence: 0,
    marketTimeMs: 0,
    kind: TRADE_KINDS.indexOf('AUCTION'),
    seller: 0,
    buyer: 1,
    energyWh: 400,
    priceMicroEurPerKwh: 200,
    feeNanoEur: 0n,
    penaltyNanoEur: 0n,
    sellerBonusNanoEur: 3n,
    buyerBonusNanoEur: 2n,
    ...fields,
  };
}

/** At 300 / 100: member 0 has 1000 Wh left, 1 and 2 need 700 each; 1 and 2 ask for 500 each, 0 sells 400 to 1. */
const settled: SettledStep = {
  step: 0,
  clearing: { wholesaleMicroEurPerKwh: 200 },
  prices: { buyMicroEurPerKwh: 300, sellMicroEurPerKwh: 100 },
  orders: [
    { account: 0, side: ASK, energyWh: 800 },
    { account: 1, side: BID, energyWh: 500 },
    { account: 2, side: BID, energyWh: 500 },
  ],
  trades: [
    trade({}),
    trade({
      kind: TRADE_KINDS.indexOf('GRID_BUY'),
      seller: AGGREGATOR,
      priceMicroEurPerKwh: 300,
      sellerBonusNanoEur: 0n,
      buyerBonusNanoEur: 0n,
    }),
  ],
  bonusesDueNanoEur: 10n,
  lines: [
    { member: 0, importWh: 0, exportWh: 1000, boughtWh: 0, soldWh: 400 },
    { member: 1, importWh: 700, exportWh: 0, boughtWh: 400, soldWh: 0 },
    { member: 2, importWh: 700, exportWh: 0, boughtWh: 0, soldWh: 0 },
  ].map((line) => ({ ...SettlementLine.defaultValue(), ...line })),
  flows: [20, 30, 0].map((storedWh) => ({ loadWh: 0, pvWh: 0, chargedWh: 0, dischargedWh: 0, storedWh })),
};

it('compares trades with the optimum of orders and of readings, and bonuses with those earned', () => {
  expect(referencesOf(genesis, [settled, settled])).toEqual({
    // 400 of 800 Wh that could have been traded, each 200 better than with the grid.
    welfare: { welfareNanoEur: 160_000n, optimumNanoEur: 320_000n },
    // 1400 Wh bought at 300 and 1000 sold at 100; had the 1000 stayed here, 400 at 300 would be left.
    optimumCostNanoEur: 2n * (1400n * 300n - 1000n * 100n - 1000n * 200n),
    bonuses: { paidNanoEur: 10n, promisedNanoEur: 20n },
    storedWh: 50,
  });
});

it('omits figures that a single step cannot give', () => {
  const { bonusesDueNanoEur: _, ...unknown } = settled;
  const [first, ...others] = settled.flows;
  const { storedWh: __, ...flow } = first!;
  const references = referencesOf(genesis, [unknown, { ...settled, flows: [flow, ...others] }]);
  expect(references).not.toHaveProperty('bonuses');
  expect(references).not.toHaveProperty('storedWh');
});
