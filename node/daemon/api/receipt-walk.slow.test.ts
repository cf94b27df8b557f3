import { describe, expect, it } from 'vitest';
import { addTotals, digestReceipts, residualWh, zeroTotals } from '../../chain/accounting/digest.ts';
import { type Receipts, SettlementLine, Trade } from '../../chain/protocol/receipts.ts';
import { describeReceipts } from './blocks.ts';
import { clockOf, findFirstHeightAt } from './history/branch.ts';
import { createReceiptWalk } from './receipt-walk.ts';
import { createFixture } from './testing/access.ts';

const LINE: SettlementLine = {
  step: 3,
  member: 1,
  importWh: 500,
  exportWh: 0,
  boughtWh: 300,
  soldWh: 0,
  correctedWh: 0,
  flags: 0,
  p2pSteps: 1,
  gridSteps: 1,
  bonusBps: 10_000,
  penaltyBps: 10_000,
  reasons: 0,
};
const TRADE: Trade = {
  step: 3,
  sequence: 0,
  kind: 1,
  seller: 2,
  buyer: 1,
  energyWh: 300,
  priceMicroEurPerKwh: 100_000,
  feeNanoEur: 7n,
  sellerBonusNanoEur: 2n,
  buyerBonusNanoEur: 3n,
  penaltyNanoEur: 0n,
  marketTimeMs: 0,
};
const EMPTY: Receipts = {
  trades: [],
  clearings: [],
  settlements: [],
  predictions: [],
  feederChecks: [],
  actions: [],
  emptyRanges: [],
  predictionInputs: [],
};
const GRID: Trade = {
  ...TRADE,
  sequence: 1,
  kind: 2,
  seller: 0xffff_fff0,
  energyWh: 200,
  penaltyNanoEur: 50n,
};
const SOLD: SettlementLine = { ...LINE, member: 2, importWh: 0, exportWh: 300, boughtWh: 0, soldWh: 300 };

function totalsOf(receipts: Partial<Receipts>) {
  const totals = zeroTotals();
  for (const part of digestReceipts({ ...EMPTY, ...receipts }).steps.values()) addTotals(totals, part);
  return totals;
}

describe('digest', () => {
  it('sums energy and money of trades', () => {
    const totals = totalsOf({ trades: [TRADE, { ...GRID, feeNanoEur: 0n }], settlements: [LINE, SOLD] });
    expect(totals).toMatchObject({ trades: 2, auctionWh: 300, gridBuyWh: 200, purchasedWh: 500 });
    expect(totals.paidNanoEur).toBe(300n * 100_000n + 7n - 3n + 200n * 100_000n + 50n - 3n);
    expect(totals.bonusesNanoEur).toBe(10n);
    expect(totals.penaltiesNanoEur).toBe(50n);
  });

  it('has no residual in a consistent ledger, and otherwise one equal to the missing amount', () => {
    const sound = { trades: [TRADE, GRID], settlements: [LINE, SOLD] };
    expect(residualWh(totalsOf(sound))).toBe(0);
    expect(residualWh(totalsOf({ ...sound, settlements: [{ ...LINE, importWh: 501 }, SOLD] }))).toBe(1);
    expect(residualWh(totalsOf({ ...sound, trades: [TRADE, { ...GRID, energyWh: 190 }] }))).toBe(10);
    expect(residualWh(totalsOf({ ...sound, trades: [{ ...TRADE, energyWh: 299 }, GRID] }))).toBe(2);
  });

  it('keeps the check of the feeder with its step', () => {
    const [energies, rest] = [
      { feederImportWh: 9, feederExportWh: 0 },
      { substituted: 0, isOutside: 1 },
    ];
    const check = { step: 3, ...energies, membersImportWh: 8, membersExportWh: 0, ...rest };
    const { steps } = digestReceipts({
      ...EMPTY,
      settlements: [LINE, { ...SOLD, step: 4 }],
      feederChecks: [check],
    });
    expect([steps.get(3)!.feederCheck, steps.get(4)!.feederCheck]).toEqual([check, null]);
  });
});

it('gives every number of a settlement line under its own name', () => {
  const names = Object.keys(SettlementLine.defaultValue());
  const line = Object.fromEntries(names.map((name, i) => [name, 100 + i]));
  const { member, flags, reasons, ...numbers } = line;

  const { settlements } = describeReceipts(
    { ...EMPTY, settlements: [{ ...line, flags: 1, reasons: 0 }] },
    [],
  );

  expect(settlements).toEqual([{ ...numbers, member: 'p-0101', substituted: true, reasons: [] }]);
});

describe('receipt walk', () => {
  it.each([0, 1, 2, 5])('gives the roots of %i trades as their ids, alone and together', async (length) => {
    const trades = Array.from({ length }, (_, sequence) => ({ ...TRADE, sequence }));
    const roots = trades.map((trade) => Trade.hashTreeRoot(trade).toHex());
    const walk = createReceiptWalk({}, { receipts: async () => ({ ...EMPTY, trades }) });

    const { tradeId, tradeIds } = await walk.receipts({ height: 1, idHex: '01' });

    expect(trades.map((_, index) => tradeId(index))).toEqual(roots);
    expect(tradeIds()).toEqual(roots);
  });

  it('finds the first block at a market clock, and reads each block from disk once', async () => {
    const fixture = await createFixture(6);
    await fixture.run(60_000);
    const { chain } = fixture.core;
    for (let height = 1; height <= chain.tip().height; height++) {
      const clockMs = clockOf(chain.mainChainAt(height)!);
      const first = findFirstHeightAt(chain, clockMs);
      expect(clockOf(chain.mainChainAt(first)!)).toBe(clockMs);
      expect(first === 1 || clockOf(chain.mainChainAt(first - 1)!) < clockMs).toBe(true);
    }
    expect(findFirstHeightAt(chain, Number.MAX_SAFE_INTEGER)).toBe(chain.tip().height + 1);

    let reads = 0;
    const { store } = fixture.access;
    const counting = {
      ...store,
      receipts(id: Uint8Array) {
        reads++;
        return store.receipts(id);
      },
    };
    const walk = createReceiptWalk(chain, counting);
    for (let round = 0; round < 2; round++) {
      for (let height = 1; height <= chain.tip().height; height++)
        await walk.digest(chain.mainChainAt(height)!);
    }
    expect(reads).toBe(chain.tip().height);
  });
});
