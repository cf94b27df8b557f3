import { describe, expect, it } from 'vitest';
import {
  ask,
  balanceOf,
  bid,
  contract,
  createTestGenesis,
  createTestMarket,
  createTestState,
  EUR,
  reading,
  sealed,
  TEST_POLICY,
  type TestMarket,
} from '../market/testing/helpers.ts';
import { transactionIdHex } from '../protocol/codec.ts';
import { Trade } from '../protocol/receipts.ts';
import type { Tariff, Transaction, TransactionBody } from '../protocol/types.ts';
import { buildDepositLines, buildTradeLines, type Line } from './statement-lines.ts';

/** 0.150001 + 0.04 + 0.03 = 0.220001 EUR/kWh; with 10 % VAT 0.2420011, rounded up to 0.242002. */
const TARIFF: Tariff = {
  bands: [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 150_001 }],
  networkMicroEurPerKwh: 40_000,
  leviesMicroEurPerKwh: 30_000,
  vatBps: 1000,
  feedInMicroEurPerKwh: 60_000,
  sharedMicroEurPerKwh: 110_000,
};

/** Two steps an hour; everybody begins with the penalty of 10 % and no bonus; member 0 authors every block. */
const genesis = createTestGenesis({
  members: 3,
  miners: 1,
  zones: 2,
  grantNanoEur: 10n * EUR,
  params: { stepNominalMs: 1_800_000 },
  policy: { objective: 0, tariff: TARIFF },
});

/** Runs three steps, with member 0's reading missing in step 1. Returns a member's lines. */
function run(member: number): { lines: Line[]; market: TestMarket } {
  const market = createTestMarket(genesis, createTestState(genesis, { penaltyBps: 11_000 }));
  const lines: Line[] = [];
  const rules = { genesis, member, policyAtClearing: () => genesis.policy, policies: [genesis.policy] };
  const block = (clockMs: number, bodies: readonly TransactionBody[]) => {
    const receipts = market.accept(clockMs, bodies, 0);
    const tradeIds = receipts.trades.map((trade) => Trade.hashTreeRoot(trade).toHex());
    lines.push(...buildTradeLines({ author: 0, receipts, tradeId: (i) => tradeIds[i]! }, rules));
  };
  block(market.startMs(0) - 1, [
    contract({ step: 0, seller: 1, buyer: 0, energyWh: 1000, price: 100_000 }),
    bid({ step: 0, account: 0, energyWh: 500, limit: 200_000 }),
    ask({ step: 0, account: 2, energyWh: 500, limit: 50_000 }),
  ]);
  block(market.startMs(1), [reading(0, 0, 2500), reading(0, 1, 0, 1000), reading(0, 2, 0, 800)]);
  block(market.startMs(2), [reading(1, 1, 0, 1000), reading(1, 2, 0, 800)]);
  block(market.startMs(3), [reading(2, 0, 4300), reading(2, 1, 0, 1000), reading(2, 2, 0, 800)]);
  block(market.startMs(4), []);
  return { lines: lines.sort((a, b) => a.step - b.step), market };
}

const short = ({ step, kind, energyWh, valueNanoEur, amountNanoEur }: Line) => [
  step,
  kind,
  energyWh,
  valueNanoEur,
  amountNanoEur,
];

describe('the lines of a member', () => {
  it('are those computed by hand for a consumer who trades, buys, is substituted and corrected', () => {
    const { lines, market } = run(0);
    expect(lines.map(short)).toEqual([
      // 1 kWh at 0.10 across neighbourhoods: fee 2 x 1 % = 0.002 EUR/kWh; incentive on shared energy 0.11 EUR/kWh.
      [0, 'contract-purchase', 1000, -100_000_000n, -100_000_000n - 2_000_000n + 110_000_000n],
      // The author's half of that fee: it is the member itself.
      [0, 'network-fee-share', 0, 1_000_000n, 1_000_000n],
      // 0.5 kWh half way between 0.05 and 0.20, within the neighbourhood; incentive 0.055 EUR.
      [0, 'auction-purchase', 500, -62_500_000n, -62_500_000n + 55_000_000n],
      // 2.5 kWh drawn, 1.5 agreed: 1 kWh at 0.242002, and 10 % of it rounded up per kWh: 0.024201.
      [0, 'aggregator-purchase', 1000, -242_002_000n, -242_002_000n - 24_201_000n],
      // The audit of step 0 counted nothing: no penalty. No reading: the 2.5 kWh of the half hour before.
      [1, 'aggregator-purchase', 2500, -605_005_000n, -605_005_000n],
      // The two steps imported 1.8 kWh; the 2.5 kWh are refunded at the price at which they were settled.
      [2, 'aggregator-purchase', 1800, -435_603_600n, -435_603_600n],
      [2, 'correction', 2500, 605_005_000n, 605_005_000n],
    ]);
    expect(lines.map(({ substituted, corrected }) => [substituted, corrected])).toEqual([
      [false, false],
      [false, false],
      [false, false],
      [false, false],
      [true, false],
      [false, true],
      [false, true],
    ]);
    const total = lines.reduce((sum, line) => sum + line.amountNanoEur, 0n);
    expect(total).toBe(-700_306_600n);
    expect(total).toBe(balanceOf(market.state(), 0));
  });

  it('split what the aggregator is paid into parts that sum to it', () => {
    const purchases = run(0).lines.filter(({ tariff }) => tariff !== null);
    expect(purchases.map(({ kind }) => kind)).toEqual([
      'aggregator-purchase',
      'aggregator-purchase',
      'aggregator-purchase',
      'correction',
    ]);
    expect(purchases[0]!.tariff).toEqual({
      energyNanoEur: -150_001_000n,
      networkNanoEur: -40_000_000n,
      leviesNanoEur: -30_000_000n,
      vatNanoEur: -22_000_100n,
      roundingNanoEur: -900n,
      surchargeNanoEur: -24_201_000n,
    });
    for (const { tariff, amountNanoEur } of purchases) {
      expect(Object.values(tariff!).reduce((sum, part) => sum + part, 0n)).toBe(amountNanoEur);
    }
    expect(purchases[3]!.tariff!.energyNanoEur).toBe(375_002_500n);
  });

  it('are those computed by hand for two producers, and of nobody else', () => {
    const seller = run(1);
    expect(seller.lines.map(short)).toEqual([[0, 'contract-sale', 1000, 100_000_000n, 100_000_000n]]);
    const { lines, market } = run(2);
    expect(lines.map(short)).toEqual([
      [0, 'auction-sale', 500, 62_500_000n, 62_500_000n],
      [0, 'aggregator-sale', 300, 18_000_000n, 18_000_000n],
    ]);
    expect(lines[1]!.tariff).toMatchObject({ energyNanoEur: 18_000_000n, vatNanoEur: 0n });
    expect(balanceOf(market.state(), 2)).toBe(80_500_000n);
    expect(balanceOf(market.state(), 1)).toBe(100_000_000n);
  });

  it('have no parts where no band of any policy asks such a price', () => {
    const market = createTestMarket(genesis);
    const lines: Line[] = [];
    const rules = { genesis, member: 0, policyAtClearing: () => TEST_POLICY, policies: [TEST_POLICY] };
    for (let step = 0; step < 3; step++) {
      const receipts = market.accept(market.startMs(step), step === 1 ? [reading(0, 0, 10)] : []);
      lines.push(...buildTradeLines({ author: 1, receipts, tradeId: () => '' }, rules));
    }
    expect(lines.map(({ kind, tariff }) => [kind, tariff])).toEqual([['aggregator-purchase', null]]);
  });
});

describe('deposits', () => {
  const root = new Uint8Array(32);
  const order = (account: number, sequence: number, step = 5) =>
    sealed(root, bid({ step, account, sequence, energyWh: 100, limit: 1 }));
  const unsigned = (body: TransactionBody): Transaction => ({ body, signatures: [] });
  const rules = { genesis: createTestGenesis({ members: 2, params: { depositNanoEur: 7n } }), member: 0 };

  it('are lost by the orders of the member and the step that nobody revealed', () => {
    const hidden = unsigned(order(0, 1).commit);
    const all = [
      unsigned(order(0, 0).commit),
      hidden,
      unsigned(order(1, 0).commit),
      unsigned(order(0, 0, 6).commit),
      unsigned(order(0, 0).reveal),
    ];
    const lines = buildDepositLines(rules, 5, all);
    expect(lines.map(({ kind, amountNanoEur, receiptId }) => [kind, amountNanoEur, receiptId])).toEqual([
      ['deposit', -7n, transactionIdHex(hidden)],
    ]);
    expect(buildDepositLines(rules, 4, all)).toEqual([]);
    expect(buildDepositLines(rules, 5, [...all, unsigned(order(0, 1).reveal)])).toEqual([]);
  });
});
