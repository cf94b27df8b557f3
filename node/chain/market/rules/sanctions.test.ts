import { describe, expect, it } from 'vitest';
import { NOBODY } from '../../protocol/accounts.ts';
import { ACTION_KINDS } from '../../protocol/action-kinds.ts';
import { bodyRoot, createBody } from '../../protocol/codec.ts';
import type { Receipts } from '../../protocol/receipts.ts';
import { Header, type Policy, SignedHeader, type TransactionBody } from '../../protocol/types.ts';
import {
  accountSigner,
  appeal,
  ask,
  bid,
  createTestGenesis,
  createTestMarket,
  decree,
  reading,
  TEST_POLICY,
  type TestMarket,
} from '../testing/helpers.ts';

const marketOf = (policy: Partial<Policy> = {}): TestMarket =>
  createTestMarket(createTestGenesis({ members: 4, miners: 1, policy }));
const PROOF = new Uint8Array(32).fill(1);
const NOTHING = new Uint8Array(32);

/** Name, member, first and last step, and the transaction's root of every action. */
const actionsOf = ({ actions }: Receipts) =>
  actions.map(({ kind, member, fromStep, untilStep, transaction }) => [
    ACTION_KINDS[kind],
    member,
    fromStep,
    untilStep,
    transaction.toHex(),
  ]);
const rootOf = (body: TransactionBody) => bodyRoot(body).toHex();
const NO_ROOT = NOTHING.toHex();

const suspend = (step: number, sequence: number, untilStep: number, evidence = PROOF) =>
  decree('suspend', { step, sequence }, { member: 1, untilStep, evidence });
const expel = (step: number, sequence: number) =>
  decree('expel', { step, sequence }, { member: 1, evidence: PROOF });
const change = (step: number, sequence: number, fromStep: number, policy: Partial<Policy>) =>
  decree('policy', { step, sequence }, { fromStep, policy: { ...TEST_POLICY, ...policy } });

/** A block just before a step starts, so that it is the next to clear, and one at its start. */
const justBefore = (market: TestMarket, step: number, bodies: readonly TransactionBody[] = []) =>
  market.accept(market.startMs(step) - 1, bodies);
const begin = (market: TestMarket, step: number) => market.accept(market.startMs(step), []);

describe('a suspension', () => {
  it("blocks a member's new orders, and its open ones from trading, up to its last step", () => {
    const market = marketOf();
    const orders = [0, 1].flatMap((step) => [
      ask({ step, account: 1, energyWh: 10, limit: 1 }),
      bid({ step, account: 0, energyWh: 10, limit: 9 }),
    ]);
    const decreed = suspend(0, 0, 1);
    market.accept(market.startMs(0) - 2, orders);
    const receipts = justBefore(market, 0, [decreed]);
    expect(actionsOf(receipts)).toEqual([['suspend', 1, 0, 1, rootOf(decreed)]]);
    expect(market.state().member(1).suspendedUntilStep).toBe(1);
    const { violations } = market.block(market.startMs(0) - 1, [
      ask({ step: 0, account: 1, energyWh: 10, limit: 1, sequence: 1 }),
      ask({ step: 1, account: 1, energyWh: 10, limit: 1, sequence: 1 }),
    ]);
    expect(violations.map((refused) => refused?.code)).toEqual(['TX_SUSPENDED', undefined]);
    expect(begin(market, 0)).toMatchObject({ trades: [], clearings: [{ orders: 1 }] });
    expect(begin(market, 1).clearings[0]).toMatchObject({ orders: 3, tradedWh: 10 });
    expect(market.state().reservedNanoEur(1)).toBe(0n);
  });

  it('can be lifted, and replaced by another', () => {
    const market = marketOf();
    justBefore(market, 0, [suspend(0, 0, 50)]);
    justBefore(market, 0, [suspend(0, 1, 20)]);
    expect(market.state().member(1).suspendedUntilStep).toBe(20);
    const lift = suspend(1, 2, 0, NOTHING);
    expect(actionsOf(justBefore(market, 1, [lift]))).toEqual([['lift', 1, 1, 0, rootOf(lift)]]);
    expect(market.state().member(1).suspendedUntilStep).toBe(0);
    justBefore(market, 1, [ask({ step: 1, account: 1, energyWh: 10, limit: 1 })]);
  });

  it('included after its last step lifts nothing, and cancels no expulsion', () => {
    const market = marketOf();
    justBefore(market, 0, [expel(0, 0)]);
    const late = market.block(market.startMs(1) - 1, [suspend(1, 1, 1)]);
    expect(late.violations[0]?.code).toBe('SUSPEND_OVER');
    expect(market.state().pendingChanges()).toHaveLength(1);
    justBefore(market, 1, [suspend(1, 1, 2)]);
    expect(market.state().pendingChanges()).toHaveLength(1);
  });

  it('by the policy is an action without a transaction', () => {
    const market = marketOf({ objective: 4 });
    justBefore(market, 0, [
      bid({ step: 0, account: 0, energyWh: 500, limit: 9 }),
      ask({ step: 0, account: 1, energyWh: 500, limit: 1 }),
      bid({ step: 0, account: 2, energyWh: 10, limit: 9 }),
      ask({ step: 0, account: 3, energyWh: 10, limit: 1 }),
    ]);
    market.accept(
      market.startMs(1),
      [0, 1, 2, 3].map((member) => reading(0, member, 0)),
    );
    const receipts = market.accept(market.startMs(2) - 1 + 1, []);
    // Settled when step 2 is the next to clear: suspended for it, in the block that clears it.
    expect(actionsOf(receipts)).toEqual([
      ['suspended-by-policy', 0, 2, 3, NO_ROOT],
      ['suspended-by-policy', 1, 2, 3, NO_ROOT],
    ]);
    const suspended = [0, 1, 2, 3].map((member) => market.state().member(member).suspendedUntilStep);
    expect(suspended).toEqual([3, 3, 0, 0]);
    expect(receipts.settlements.map(({ reasons }) => reasons > 0)).toEqual([true, true, true, true]);
  });
});

describe('an expulsion', () => {
  it('takes effect when the time lock is over, before that step clears', () => {
    const market = marketOf();
    const order = expel(0, 0);
    expect(actionsOf(justBefore(market, 0, [order]))).toEqual([['expel', 1, 2, 0, rootOf(order)]]);
    justBefore(market, 1, [ask({ step: 2, account: 1, energyWh: 10, limit: 1 })]);
    justBefore(market, 2, [bid({ step: 2, account: 0, energyWh: 10, limit: 9 })]);
    expect(market.state().member(1).status).toBe(0);
    const receipts = begin(market, 2);
    expect(actionsOf(receipts)).toEqual([['expelled', 1, 2, 0, rootOf(order)]]);
    expect(receipts.clearings[0]).toMatchObject({ step: 2, orders: 1, tradedWh: 0 });
    expect(market.state().member(1).status).toBe(1);
    expect(market.state().pendingChanges()).toEqual([]);
    expect(market.state().reservedNanoEur(1)).toBe(0n);
    // Its last readings are no longer accepted, but it is still settled.
    const { violations } = market.block(market.startMs(2), [reading(1, 1, 5)]);
    expect(violations[0]?.code).toBe('TX_EXPELLED');
  });

  it('is postponed by the first appeal, once', () => {
    const market = marketOf();
    const order = expel(0, 0);
    justBefore(market, 0, [order]);
    const root = bodyRoot(order);
    const first = justBefore(market, 1, [appeal(1, 1, root)]);
    expect(actionsOf(first)).toEqual([['appeal', 1, 1, 0, rootOf(order)]]);
    expect(market.state().pendingChanges()[0]).toMatchObject({ kind: 2, fromStep: 3, member: 1 });
    const second = justBefore(market, 2, [appeal(2, 1, root)]);
    expect(actionsOf(second)).toEqual([['appeal', 1, 2, 0, rootOf(order)]]);
    expect(market.state().pendingChanges()[0]!.fromStep).toBe(3);
    expect(actionsOf(begin(market, 2))).toEqual([]);
    expect(actionsOf(begin(market, 3))).toEqual([['expelled', 1, 3, 0, rootOf(order)]]);
    // An expelled member may still appeal.
    expect(actionsOf(justBefore(market, 4, [appeal(4, 1, root)]))).toEqual([
      ['appeal', 1, 4, 0, rootOf(order)],
    ]);
  });

  it('is never brought forward by an appeal', () => {
    const market = createTestMarket(
      createTestGenesis({ members: 4, miners: 1, params: { timeLockSteps: 5 } }),
    );
    const order = expel(0, 0);
    justBefore(market, 0, [order, appeal(0, 1, bodyRoot(order))]);
    expect(market.state().pendingChanges()[0]).toMatchObject({ kind: 2, fromStep: 5 });
  });

  it("is not postponed by another member's appeal, or by an appeal against something else", () => {
    const market = marketOf();
    const order = expel(0, 0);
    justBefore(market, 0, [order]);
    justBefore(market, 1, [appeal(1, 2, bodyRoot(order)), appeal(1, 1, PROOF)]);
    expect(market.state().pendingChanges()[0]).toMatchObject({ kind: 0, fromStep: 2 });
  });

  it('is withdrawn when a suspension is lifted, but a pending key change is not', () => {
    const market = marketOf();
    const key = accountSigner(70).publicKey;
    const rotate = decree('rotateKey', { step: 0, sequence: 1 }, { member: 1, key });
    justBefore(market, 0, [expel(0, 0), rotate]);
    const appealed = appeal(1, 1, bodyRoot(expel(0, 0)));
    justBefore(market, 1, [suspend(1, 2, 0, NOTHING), appealed]);
    expect(
      market
        .state()
        .pendingChanges()
        .map(({ kind }) => kind),
    ).toEqual([1]);
    const receipts = [2, 3].map((step) => begin(market, step));
    expect(receipts.flatMap(actionsOf)).toEqual([['key-rotated', 1, 2, 0, rootOf(rotate)]]);
    expect(market.state().member(1).status).toBe(0);
  });
});

describe('a new key', () => {
  it('applies from its step on', () => {
    const market = marketOf();
    const key = accountSigner(70).publicKey;
    const rotate = decree('rotateKey', { step: 0, sequence: 0 }, { member: 1, key });
    expect(actionsOf(justBefore(market, 0, [rotate]))).toEqual([['rotate-key', 1, 2, 0, rootOf(rotate)]]);
    justBefore(market, 2);
    expect(market.state().member(1).key.toHex()).toBe(accountSigner(1).publicKey.toHex());
    expect(actionsOf(begin(market, 2))).toEqual([['key-rotated', 1, 2, 0, rootOf(rotate)]]);
    expect(market.state().member(1).key.toHex()).toBe(key.toHex());
    expect(market.state().member(1).status).toBe(0);
  });
});

describe('a new policy', () => {
  it('is in force from its step on: for the clearing of that step, and every settlement after it', () => {
    const market = marketOf();
    const order = change(0, 0, 2, { aggregatorFeeBps: 1000 });
    expect(actionsOf(justBefore(market, 0, [order]))).toEqual([['policy', NOBODY, 2, 0, rootOf(order)]]);
    market.accept(market.startMs(1), [reading(0, 0, 10)]);
    expect(market.state().policy().aggregatorFeeBps).toBe(500);
    // Step 0 settles first in the block that clears step 2: by the old policy.
    const receipts = market.accept(market.startMs(2), [reading(1, 0, 20)]);
    expect(actionsOf(receipts)).toEqual([['policy-in-force', NOBODY, 2, 0, NO_ROOT]]);
    expect(receipts.trades.map(({ step, priceMicroEurPerKwh }) => [step, priceMicroEurPerKwh])).toEqual([
      [0, 120_750],
    ]);
    expect(market.state().policy().aggregatorFeeBps).toBe(1000);
    expect(market.state().pendingPolicies()).toEqual([]);
    const { trades } = market.accept(market.startMs(3), []);
    expect(trades.map(({ step, priceMicroEurPerKwh }) => [step, priceMicroEurPerKwh])).toEqual([
      [1, 126_500],
    ]);
  });

  it('is the last one ordered, if several have the same step', () => {
    const market = marketOf();
    justBefore(market, 0, [
      change(0, 0, 3, { aggregatorFeeBps: 1 }),
      change(0, 1, 2, { aggregatorFeeBps: 2 }),
      change(0, 2, 3, { aggregatorFeeBps: 3 }),
    ]);
    expect(actionsOf(begin(market, 2)).map(([, , fromStep]) => fromStep)).toEqual([2]);
    expect(market.state().policy().aggregatorFeeBps).toBe(2);
    expect(actionsOf(begin(market, 3)).map(([, , fromStep]) => fromStep)).toEqual([3, 3]);
    expect(market.state().policy().aggregatorFeeBps).toBe(3);
  });

  it('takes effect across an outage, with all changes due in it; later ones stay pending', () => {
    const market = marketOf();
    const order = expel(0, 1);
    justBefore(market, 0, [
      change(0, 0, 48, { aggregatorFeeBps: 48 }),
      order,
      change(0, 2, 49, { aggregatorFeeBps: 49 }),
    ]);
    // Up to step 48 every reading window is over when step 50 begins; 49 and 50 clear one by one.
    const late = market.accept(market.startMs(50) - 1, []);
    expect(late.clearings.map(({ step }) => step)).toEqual([48, 49]);
    expect(actionsOf(late)).toEqual([
      ['expelled', 1, 2, 0, rootOf(order)],
      ['policy-in-force', NOBODY, 48, 0, NO_ROOT],
      ['policy-in-force', NOBODY, 49, 0, NO_ROOT],
    ]);
    const again = marketOf();
    justBefore(again, 0, [
      change(0, 0, 48, { aggregatorFeeBps: 48 }),
      change(0, 1, 51, { aggregatorFeeBps: 51 }),
    ]);
    const ended = again.accept(again.startMs(50), []);
    expect(ended.clearings.map(({ step }) => step)).toEqual([49, 50]);
    expect(actionsOf(ended).map(([, , fromStep]) => fromStep)).toEqual([48]);
    expect(
      again
        .state()
        .pendingPolicies()
        .map(({ fromStep }) => fromStep),
    ).toEqual([51]);
  });
});

describe('evidence', () => {
  /** Evidence of two blocks by one author on the parent with this number; their timestamps differ. */
  const accuse = (step: number, account: number, { author = 2, parent = 0, timeMs = 1 } = {}) => {
    const header = Header.defaultValue();
    const body = { ...header.body, author, height: 77, parent: new Uint8Array(32).fill(parent) };
    const [first, second] = [timeMs, timeMs + 1].map((timestampMs) => ({
      ...SignedHeader.defaultValue(),
      header: { ...header, body: { ...body, timestampMs } },
    }));
    const payload = { first: first!, second: second! };
    return createBody({ kind: 'evidence', step, account, sequence: 0, payload });
  };
  const codesOf = (market: TestMarket, step: number, bodies: readonly TransactionBody[]) =>
    market.block(market.startMs(step) - 1, bodies).violations.map((refused) => refused?.code ?? null);

  it('of two blocks is an action against their author, at their height', () => {
    const market = marketOf();
    const word = accuse(0, 3);
    expect(actionsOf(justBefore(market, 0, [word]))).toEqual([['equivocation', 2, 0, 77, rootOf(word)]]);
  });

  it('of the same offence counts once, whatever the reporter, the time or the pair of blocks', () => {
    const market = marketOf();
    expect(codesOf(market, 0, [accuse(0, 3), accuse(0, 1)])).toEqual([null, 'TX_DUPLICATE']);
    expect(codesOf(market, 9, [accuse(9, 3, { timeMs: 5 })])).toEqual(['TX_DUPLICATE']);
    expect(codesOf(market, 9, [accuse(9, 3, { parent: 1 }), accuse(9, 1, { author: 1 })])).toEqual([
      null,
      null,
    ]);
  });

  it('against one author is accepted eight times', () => {
    const market = marketOf();
    const codes = Array.from({ length: 9 }, (_, step) =>
      codesOf(market, step, [accuse(step, 3, { parent: step })]),
    );
    expect(codes.flat()).toEqual([...Array.from({ length: 8 }, () => null), 'EVIDENCE_ENOUGH']);
    expect(codesOf(market, 9, [accuse(9, 3, { author: 1 })])).toEqual([null]);
  });
});
