import { describe, expect, it } from 'vitest';
import { NO_CONFLICTS } from '../../chain/consensus/conflicts.ts';
import { createTestGenesis, createTestMarket } from '../../chain/market/testing/helpers.ts';
import { memberCreditWarnings, ownCreditWarnings } from './credit.ts';
import { stallWarnings } from './finality.ts';

describe('stalled finality', () => {
  const SPACING_MS = 30_000;

  /** Ten miners take turns for 100 blocks, the last of which is final; then only the first `active` do. */
  function warningsAfter(blocks: number, active: number, { silentMs = 0, hasPeers = true, ...facts } = {}) {
    const signed = { header: { body: { version: 7, conflicts: NO_CONFLICTS } } };
    let tip = { height: 0, timestampMs: 0, author: -1, parent: null };
    for (let height = 1; height <= 100 + blocks; height++) {
      const author = height % (height <= 100 ? 10 : active);
      tip = { height, timestampMs: height * SPACING_MS, author, parent: tip, signed };
    }
    return stallWarnings({
      params: { finalityDepth: 12, spacingMs: SPACING_MS },
      tip,
      final: { height: 100, timestampMs: 100 * SPACING_MS },
      miners: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
      nowMs: tip.timestampMs + silentMs,
      hasPeers,
      ...facts,
    });
  }

  it('names the missing miners after 36 blocks without a quorum', () => {
    expect(warningsAfter(36, 6)).toEqual([]);
    expect(warningsAfter(37, 7)).toEqual([]);
    expect(warningsAfter(37, 6)[0]?.message).toMatch(
      /block 100, 18 min 30 s ago.* 6 of 10 .* 7 are needed; missing: p-0006, p-0007, p-0008, p-0009$/,
    );
  });

  it('is detected when no blocks arrive at all', () => {
    expect(warningsAfter(12, 10, { silentMs: 30 * 60_000 })).toEqual([]);
    expect(warningsAfter(12, 10, { silentMs: 37 * 60_000, hasPeers: false })).toMatchObject([
      { message: expect.stringContaining('0 of 10'), remedy: expect.stringContaining('no peers') },
    ]);
  });

  it.each([
    [0, 'the only miner'],
    [null, 'no peers'],
  ])('on a chain with one miner, tells the node that mines as %s of %s', (author, cause) => {
    const facts = { silentMs: 60 * 60_000, hasPeers: false, miners: [0], author };
    expect(warningsAfter(12, 1, facts)[0].remedy).toContain(cause);
  });

  it('is detected even if every miner is active', () => {
    expect(warningsAfter(144, 10)).toEqual([]);
    expect(warningsAfter(145, 10)[0]?.message).toMatch(/10 of 10 miners are active and 7 are needed$/);
  });
});

describe('credit', () => {
  const EUR = 1_000_000_000n;

  /** Each member's limit is 200 EUR. */
  function stateOwing(...debtsNanoEur: bigint[]) {
    const state = createTestMarket(createTestGenesis({ members: debtsNanoEur.length, miners: 1 })).state();
    return {
      member: (index: number) => state.member(index),
      memberCount: () => state.memberCount(),
      policy: () => state.policy(),
      account: (index: number) => ({
        creditNanoEur: 500n * EUR,
        debitNanoEur: 500n * EUR + debtsNanoEur[index],
      }),
    };
  }

  it.each([
    [-300n * EUR, undefined],
    [160n * EUR - 1n, undefined],
    [160n * EUR, 'CREDIT_LOW'],
    [200n * EUR - 1n, 'CREDIT_LOW'],
    [200n * EUR, 'CREDIT_EXHAUSTED'],
  ])('with a debt of %s nanoEUR is %s', (debt, code) => {
    expect(ownCreditWarnings(stateOwing(debt, 0n), 0)[0]?.code).toBe(code);
  });

  it('shows a home its amounts, and a regulator the other members', () => {
    const state = stateOwing(205_919_834_000n, 0n, 170n * EUR, 900n * EUR);
    expect(ownCreditWarnings(state, 0)[0]?.message).toMatch(/owes 205\.92 EUR .* 200\.00 EUR/);
    expect(memberCreditWarnings(state, [1, 2, 3])).toMatchObject([
      { code: 'CREDIT_EXHAUSTED', message: expect.stringMatching(/: p-0003$/) },
      { code: 'CREDIT_LOW', message: expect.stringMatching(/: p-0002$/) },
    ]);
  });
});
