import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AGGREGATOR, FUND, NETWORK_OPERATOR, TREASURY } from '../protocol/accounts.ts';
import { compareTransactions } from '../protocol/codec.ts';
import { type Receipts, TRADE_KINDS } from '../protocol/receipts.ts';
import { State } from '../protocol/state.ts';
import type { TransactionBody } from '../protocol/types.ts';
import {
  ask,
  balanceOf,
  bid,
  cancel,
  contract,
  createTestGenesis,
  createTestMarket,
  createTestState,
  observation,
  reading,
  type TestMarket,
} from './testing/helpers.ts';

const MEMBERS = 5;
const STEPS = 4;
const SYSTEM = [AGGREGATOR, NETWORK_OPERATOR, FUND, TREASURY];

interface Plan {
  step: number;
  account: number;
  sequence: number;
  sells: boolean;
  energyWh: number;
  limit: number;
  cancelled: boolean;
}

const member = fc.nat({ max: MEMBERS - 1 });
const plans = fc.uniqueArray(
  fc.record<Plan>({
    step: fc.nat({ max: STEPS - 1 }),
    account: member,
    sequence: fc.nat({ max: 1 }),
    sells: fc.boolean(),
    // Tied limits and equal energies leave single Wh to ration, where the order of arrival could matter.
    energyWh: fc.oneof(fc.integer({ min: 1, max: 3000 }), fc.constant(701)),
    limit: fc.oneof(fc.integer({ min: -20_000, max: 250_000 }), fc.constant(110_000)),
    cancelled: fc.constantFrom(false, false, false, true),
  }),
  {
    // Without `size`, fast-check draws at most 10 orders for all steps, and hardly any book trades.
    size: 'max',
    maxLength: 30,
    selector: ({ step, account, sequence }) => `${step}/${account}/${sequence}`,
  },
);
/** Per step and member: Wh imported and exported since the last step, or no reading. */
const meters = fc.array(
  fc.array(fc.option(fc.tuple(fc.nat({ max: 6000 }), fc.nat({ max: 6000 }))), {
    minLength: MEMBERS,
    maxLength: MEMBERS,
  }),
  { minLength: STEPS, maxLength: STEPS },
);
const prices = fc.array(fc.array(fc.integer({ min: -100_000, max: 400_000 }), { maxLength: 3 }), {
  minLength: STEPS,
  maxLength: STEPS,
});
const scenario = fc.record({
  plans,
  meters,
  prices,
  zones: fc.integer({ min: 1, max: 3 }),
  grantNanoEur: fc.constantFrom(0n, 1_000_000n, 1_000_000_000n),
  bonusBps: fc.constantFrom(10_000, 10_500, 11_000),
  referencePrice: fc.constantFrom(0, 1),
});
type Scenario = typeof scenario extends fc.Arbitrary<infer S> ? S : never;

const ruleSets = fc.record({
  version: fc.constantFrom(5, 6, 7),
  clearingRule: fc.nat({ max: 3 }),
  hasContracts: fc.boolean(),
});
const FIRST_RULES = { version: 5, clearingRule: 0, hasContracts: false };

interface Submission {
  body: TransactionBody;
  /** The allowed clock range of its block, [from, until). */
  fromMs: number;
  untilMs: number;
}

function submissions(market: TestMarket, given: Scenario): { first: Submission[]; later: Submission[] } {
  const first: Submission[] = [];
  const later: Submission[] = [];
  const sideOf = new Map<string, boolean>();
  for (const plan of given.plans) {
    const { step, account, sequence, energyWh, limit } = plan;
    const who = `${step}/${account}`;
    const sells = sideOf.get(who) ?? plan.sells;
    sideOf.set(who, sells);
    const [fromMs, untilMs] = [market.startMs(step) - 24_000, market.startMs(step)];
    const body = (sells ? ask : bid)({ step, account, sequence, energyWh, limit });
    first.push({ body, fromMs, untilMs: fromMs + 12_000 });
    if (plan.cancelled)
      later.push({ body: cancel(step, account, sequence), fromMs: fromMs + 12_000, untilMs });
  }
  for (const [step, reports] of given.prices.entries()) {
    for (const [oracle, price] of reports.entries()) {
      const [fromMs, untilMs] = [market.startMs(step) - 24_000, market.startMs(step)];
      first.push({ body: observation(step, oracle, price), fromMs, untilMs });
    }
  }
  const registers = Array.from({ length: MEMBERS }, () => [0, 0] as [number, number]);
  for (const [step, flows] of given.meters.entries()) {
    for (const [account, flow] of flows.entries()) {
      if (flow === null) continue;
      registers[account]![0] += flow[0];
      registers[account]![1] += flow[1];
      const [fromMs, untilMs] = [market.startMs(step + 1), market.startMs(step + 2)];
      first.push({ body: reading(step, account, ...registers[account]!), fromMs, untilMs });
    }
  }
  return { first, later };
}

/** Runs a scenario with one block every 3 s; `pick` selects the block within each transaction's window. */
function run(given: Scenario, pick: (count: number) => number, rules = FIRST_RULES) {
  const { zones, grantNanoEur, bonusBps, referencePrice } = given;
  const { version, clearingRule, hasContracts } = rules;
  const params = { referencePrice, clearingRule };
  const genesis = createTestGenesis({
    version,
    members: MEMBERS + (hasContracts ? 2 : 0),
    miners: 1,
    zones,
    grantNanoEur,
    params,
  });
  const market = createTestMarket(genesis, createTestState(genesis, { bonusBps, p2pSteps: 4 }));
  const blocks: { clockMs: number; bodies: TransactionBody[] }[] = [];
  for (let clockMs = market.startMs(0) - 24_000; clockMs <= market.startMs(STEPS + 2); clockMs += 3000) {
    blocks.push({ clockMs, bodies: [] });
  }
  const { first, later } = submissions(market, given);
  // Between two further members, who place no orders.
  for (let step = 0; hasContracts && step < STEPS; step++) {
    const body = contract({ step, seller: MEMBERS, buyer: MEMBERS + 1, energyWh: 500, price: 100_000 });
    first.push({ body, fromMs: market.startMs(step) - 24_000, untilMs: market.startMs(step) });
  }
  for (const { body, fromMs, untilMs } of [...first, ...later]) {
    const open = blocks.filter(({ clockMs }) => clockMs >= fromMs && clockMs < untilMs);
    open[pick(open.length)]!.bodies.push(body);
  }
  const all: Receipts[] = [];
  for (const { clockMs, bodies } of blocks) {
    bodies.sort((a, b) => compareTransactions({ body: a }, { body: b }));
    all.push(market.accept(clockMs, bodies, 0));
    expect(balanceOf(market.state(), FUND) >= 0n).toBe(true);
  }
  return { market, all };
}

/**
 * The state root. With oracle prices, predictions depend on which reports had been included by then, and so on the
 * blocks: predictions and their scores are excluded.
 */
function rootOf(market: TestMarket, { referencePrice }: Scenario): string {
  const state = market.state();
  if (referencePrice === 1) return state.root().toHex();
  const value = State.deserialize(state.serialize());
  const { pricesMicroEurPerKwh, errorsBps } = State.defaultValue().prediction;
  const prediction = { ...value.prediction, pricesMicroEurPerKwh, errorsBps };
  return State.hashTreeRoot({ ...value, prediction }).toHex();
}

/** A book with a single fill has no tie to break. */
const hasSeveralFills = ({ trades }: Receipts) =>
  trades.filter(({ kind }) => TRADE_KINDS[kind] === 'AUCTION').length > 1;

describe('a market of several steps', () => {
  it('conserves Wh and nanoEUR exactly: every balance follows from the receipts, every Wh has a trade', async () => {
    await fc.assert(
      fc.property(scenario, (given) => {
        const { market, all } = run(given, (count) => count - 1);
        const state = market.state();
        const expected = new Map<number, bigint>([[FUND, given.grantNanoEur]]);
        const move = (account: number, amount: bigint) =>
          expected.set(account, (expected.get(account) ?? 0n) + amount);
        move(TREASURY, -given.grantNanoEur);
        const tradedWh = Array.from({ length: MEMBERS }, () => 0);
        for (const trade of all.flatMap(({ trades }) => trades)) {
          const value = BigInt(trade.energyWh) * BigInt(trade.priceMicroEurPerKwh);
          const share = (trade.feeNanoEur * 5000n) / 10_000n;
          move(trade.buyer, trade.buyerBonusNanoEur - value - trade.feeNanoEur - trade.penaltyNanoEur);
          move(trade.seller, value + trade.sellerBonusNanoEur);
          move(FUND, trade.penaltyNanoEur - trade.sellerBonusNanoEur - trade.buyerBonusNanoEur);
          move(NETWORK_OPERATOR, trade.feeNanoEur - share);
          move(0, share);
          if (trade.buyer < MEMBERS) tradedWh[trade.buyer]! += trade.energyWh;
          if (trade.seller < MEMBERS) tradedWh[trade.seller]! -= trade.energyWh;
        }
        for (const account of [0, 1, 2, 3, 4, ...SYSTEM]) {
          expect(balanceOf(state, account)).toBe(expected.get(account) ?? 0n);
        }
        for (let account = 0; account < MEMBERS; account++) {
          const { importRegisterWh, exportRegisterWh, substitutedWh } = state.account(account);
          expect(tradedWh[account]).toBe(importRegisterWh - exportRegisterWh + substitutedWh);
          expect(state.reservedNanoEur(account)).toBe(0n);
        }
      }),
      { numRuns: 60 },
    );
  });

  it('reaches the same state, whichever blocks of their windows include the transactions', async () => {
    let contestedRuns = 0;
    await fc.assert(
      fc.property(
        scenario,
        ruleSets,
        fc.iterator(fc.nat({ max: 1_000_000 }), { minLength: Infinity }),
        (given, rules, stream) => {
          const early = run(given, () => 0, rules);
          const mixed = run(given, (count) => stream.next().value % count, rules);
          const decided = ({ all }: typeof early) => {
            const trades = all
              .flatMap((receipts) => receipts.trades)
              .map(({ marketTimeMs: _, ...trade }) => trade);
            const clearings = all.flatMap((receipts) => receipts.clearings);
            return { trades, clearings, settlements: all.flatMap((receipts) => receipts.settlements) };
          };
          if (early.all.some(hasSeveralFills)) contestedRuns++;
          expect(decided(mixed)).toEqual(decided(early));
          for (const account of [0, 1, 2, 3, 4, ...SYSTEM]) {
            expect(balanceOf(mixed.market.state(), account)).toBe(balanceOf(early.market.state(), account));
          }
          expect(rootOf(mixed.market, given)).toBe(rootOf(early.market, given));
        },
      ),
      { numRuns: 40 },
    );
    expect(contestedRuns).toBeGreaterThanOrEqual(5);
  });

  it('keeps every trade within its price limits and ordered energy', async () => {
    await fc.assert(
      fc.property(scenario, (given) => {
        const { all } = run(given, (count) => count - 1);
        const open = given.plans.filter(({ cancelled }) => !cancelled);
        const auction = TRADE_KINDS.indexOf('AUCTION');
        for (const trade of all.flatMap(({ trades }) => trades)) {
          if (trade.kind !== auction) continue;
          const limits = (account: number) =>
            open
              .filter((plan) => plan.step === trade.step && plan.account === account)
              .map(({ limit }) => limit);
          const paid = trade.priceMicroEurPerKwh + Number(trade.feeNanoEur / BigInt(trade.energyWh));
          expect(Math.max(...limits(trade.buyer))).toBeGreaterThanOrEqual(paid);
          expect(Math.min(...limits(trade.seller))).toBeLessThanOrEqual(trade.priceMicroEurPerKwh);
        }
      }),
      { numRuns: 40 },
    );
  });
});
