import { describe, expect, it } from 'vitest';
import { AGGREGATOR, FUND, TREASURY } from '../../protocol/accounts.ts';
import { createBody, decode, encode } from '../../protocol/codec.ts';
import { buildAmendment, NEVER } from '../../protocol/membership.ts';
import { Receipts } from '../../protocol/receipts.ts';
import { postedNanoEur } from '../postings.ts';
import { bid, decree, EUR, reading } from '../testing/helpers.ts';
import { community, entry } from './testing/membership-market.ts';

describe('postings', () => {
  it('free up credit atomically, once per reference', () => {
    const chain = community();
    const order = bid({ step: 1, account: 1, energyWh: 1000, limit: 250_000 });
    chain.amend(1, { creditLimitNanoEur: 0n });
    expect(chain.send(order)).toBe('ORDER_CREDIT');
    expect(
      chain.post(entry('payment', 1, 40, 1), entry('payout', 2, 15, 2), entry('deposit', FUND, 5, 3)),
    ).toBeNull();
    const receipts = chain.receipts.at(-1)!;
    expect(decode(Receipts, encode(Receipts, receipts))).toEqual(receipts);
    expect(chain.send(order)).toBeNull();
    expect(chain.post(entry('payment', 1, 7, 4), entry('payment', 2, 9, 1))).toBe('POSTING_DUPLICATE');
    expect(chain.post(entry('payment', 1, 7, 4), entry('payment', 2, 9, 4))).toBe('POSTING_DUPLICATE');
    expect([1, 2, FUND, TREASURY].map(chain.balance)).toEqual([40n * EUR, -15n * EUR, 5n * EUR, -30n * EUR]);
  });

  it('correct settled periods only', () => {
    const chain = community();
    expect(chain.post(entry('correction-debit', 1, 3, 1, 2))).toBe('POSTING_PERIOD');
    chain.at(5);
    expect(chain.post(entry('correction-debit', 1, 3, 1, 2))).toBeNull();
    expect([1, AGGREGATOR].map(chain.balance)).toEqual([-3n * EUR, 3n * EUR]);
  });

  it("limit a policy's postings by amount, period and fund balance", () => {
    const chain = community();
    chain.at(5);
    expect(chain.post(entry('penalty', 1, 11, 0, 1))).toBe('POSTING_RANGE');
    expect(chain.post(entry('penalty', 1, 2, 0, 1), entry('reward', 2, 9, 0, 1))).toBeNull();
    expect(chain.receipts.at(-1)!.actions.map(postedNanoEur)).toEqual([-2n * EUR, 2n * EUR]);
    expect(chain.post(entry('penalty', 1, 2, 0, 2))).toBe('POSTING_DUPLICATE');
  });

  it('forget the oldest reference when the list is full', () => {
    const chain = community();
    chain.state().setPostings({
      policyNextStep: 0,
      references: Array.from({ length: 16_384 }, (_, i) => BigInt(i + 1)),
    });
    expect([20_000, 2, 1].map((reference) => chain.post(entry('payment', 1, 1, reference)))).toEqual([
      null,
      'POSTING_DUPLICATE',
      null,
    ]);
  });

  it('need version 6', () => expect(community(5).post(entry('payment', 1, 1, 1))).toBe('TX_VERSION'));
});

describe('a member', () => {
  it('changes its own assets, and nothing else', () => {
    const chain = community();
    const before = chain.state().member(1);
    expect(chain.declare(1, { creditLimitNanoEur: EUR })).toBe('AMEND_RANGE');
    expect(chain.declare(1, { connectionW: 9000 })).toBe('AMEND_RANGE');
    expect(chain.declare(2, { leaveStep: 0 }, 1)).toBe('AMEND_RANGE');
    expect(chain.declare(1, { pvWp: 777 })).toBeNull();
    expect(chain.state().member(1)).toEqual({ ...before, pvWp: 777 });
  });

  it('is billed up to its final reading, and can pay afterwards', () => {
    const chain = community();
    chain.declare(1, { leaveStep: 4 });
    chain.amend(2, { leaveStep: 4 });
    chain.declare(2, { leaveStep: NEVER });
    chain.send(decree('suspend', chain.place(), { member: 1, untilStep: 0, evidence: new Uint8Array(32) }));
    for (let step = 0; step < 8; step++) {
      expect(chain.at(step + 1, reading(step, 0, 0), reading(step, 1, 100 * (step + 1)))).toBe(
        step < 4 ? null : 'TX_EXPELLED',
      );
    }
    const lines = chain.receipts
      .flatMap(({ settlements }) => settlements)
      .filter(({ member }) => member === 1);
    expect(lines.map(({ importWh }) => importWh)).toEqual([100, 100, 100, 100]);
    expect([1, 2].map((member) => chain.state().member(member).status)).toEqual([2, 0]);
    chain.post({ ...entry('payment', 1, 0, 1), amountNanoEur: -chain.balance(1) });
    expect(chain.balance(1)).toBe(0n);
  });

  it('without a connection is not settled', () => {
    const chain = community();
    chain.state().setMember(2, { ...chain.state().member(2), connectionW: 0 });
    chain.at(1, reading(0, 0, 5));
    chain.at(2);
    expect(chain.receipts.at(-1)!.settlements.map(({ member }) => member)).toEqual([0, 1]);
  });
});

describe('a replay within the window', () => {
  const slot = (step: number) => ({ step, account: 1, sequence: 0 });

  it('cannot restore a cancelled departure', () => {
    const chain = community();
    const leave = (step: number, leaveStep: number) =>
      createBody({ kind: 'declare', ...slot(step), payload: buildAmendment(1, { leaveStep }) });
    const verdicts = [leave(1, 0), leave(2, NEVER), leave(1, 0)].map((body) => chain.send(body));
    chain.at(9);
    expect(chain.state().member(1).status).toBe(0);
    expect(verdicts).toEqual([null, null, 'TX_DUPLICATE']);
  });

  it('cannot restore or postdate a meter record', () => {
    const chain = community();
    const meter = (step: number) => {
      const zero = { importWh: 0, exportWh: 0 };
      const payload = { closing: zero, opening: { ...zero, importWh: 1000 * step }, base: zero };
      return createBody({ kind: 'meter', ...slot(step), payload });
    };
    expect([1, 2, 1].map((step) => chain.send(meter(step)))).toEqual([null, null, 'TX_DUPLICATE']);
    expect(chain.at(1, meter(2))).toBe('TX_DUPLICATE');
    expect(chain.declare(1, { pvWp: 1 })).toBeNull();
  });
});

it('an expulsion drops the scheduled departure, which nobody could cancel afterwards', () => {
  const chain = community();
  for (const member of [1, 2]) chain.declare(member, { leaveStep: NEVER - 1 });
  chain.send(decree('expel', chain.place(), { member: 1, evidence: new Uint8Array(32).fill(1) }));
  chain.at(9);
  expect(chain.state().pendingChanges()).toMatchObject([{ member: 2 }]);
});

it('a day ends correctly with no members left to bill', () => {
  const chain = community();
  chain.state().setMember(0, { ...chain.state().member(0), connectionW: 0 });
  for (const member of [1, 2]) chain.declare(member, { leaveStep: 0 });
  for (let step = 0; step < 25; step++) chain.at(step + 1, reading(step, 0, 0));
  expect(chain.receipts.at(-1)).toMatchObject({ settlements: [], predictionInputs: [{ issuedStep: 23 }] });
});
