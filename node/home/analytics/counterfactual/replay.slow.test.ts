/** A chain of a few steps replayed under its own policy and under others, with figures worked out by hand. */

import { beforeAll, describe, expect, it } from 'vitest';
import {
  ask,
  bid,
  createTestGenesis,
  createTestMarket,
  createTestState,
  decree,
  observation,
  reading,
  TEST_POLICY,
} from '../../../chain/market/testing/helpers.ts';
import { upgradeFileBody } from '../../../chain/market/upgrade.ts';
import { DEFAULT_SHARING } from '../../../chain/protocol/presets/seed-policy.ts';
import type { Policy, TransactionBody } from '../../../chain/protocol/types.ts';
import { differenceOf } from './difference.ts';
import { createChainReplay, type ReplayedBlock } from './replay.ts';

const STEPS = 6;
const SELLER = 1;
const BUYER = 2;
const NONE: Policy = { ...TEST_POLICY, objective: 0 };
const REWARDING: Policy = {
  ...TEST_POLICY,
  objective: 1,
  bonusTiers: [{ threshold: 1, factorBps: 10_200 }],
  penaltyTiers: [{ threshold: 1, factorBps: 11_000 }],
};
const CHAOS: Policy = { ...REWARDING, objective: 4 };

const genesis = createTestGenesis({ members: 3, miners: 1, policy: NONE });
let blocks: ReplayedBlock[];
let root: string;

/** Every step: 1000 Wh from member 1 to member 2 at 115 000, who needs 400 Wh more from the aggregator. */
function stepBodies(step: number): TransactionBody[] {
  return [
    observation(step, 0, 115_000),
    observation(step, 1, 115_000),
    ask({ step, account: SELLER, energyWh: 1000, limit: 115_000 }),
    bid({ step, account: BUYER, energyWh: 1000, limit: 115_000 }),
  ];
}

function readings(step: number): TransactionBody[] {
  const times = step + 1;
  return [reading(step, 0, 0), reading(step, SELLER, 0, 1000 * times), reading(step, BUYER, 1400 * times)];
}

function record(extra: (step: number) => TransactionBody[] = () => []): void {
  const market = createTestMarket(genesis);
  blocks = [];
  const take = (clockMs: number, bodies: TransactionBody[]) => {
    market.accept(clockMs, bodies, 0);
    blocks.push({ height: blocks.length + 1, clockMs, author: 0, bodies });
  };
  for (let step = 0; step <= STEPS + 2; step++) {
    const clockMs = market.startMs(step) - 6000;
    const due = step < STEPS ? [...extra(step), ...stepBodies(step)] : [];
    take(clockMs, [...due, ...(step >= 2 && step < STEPS + 2 ? readings(step - 2) : [])]);
  }
  root = market.state().root().toHex();
}

function replay(policy: Policy | null, window: { fromStep?: number; toStep?: number } = {}) {
  const { fromStep = 0, toStep = Number.POSITIVE_INFINITY } = window;
  const state = createTestState(genesis);
  const made = createChainReplay({
    genesis,
    genesisRoot: state.genesisRoot,
    state,
    policy,
    fromStep,
    toStep,
  });
  for (const block of blocks) made.take(block);
  return made;
}

const compare = (policy: Policy, window?: { fromStep?: number; toStep?: number }) =>
  differenceOf({ actual: replay(null, window), simulated: replay(policy, window) });

beforeAll(() => record());

describe('a chain replayed', () => {
  it('under its own policy reproduces the chain', () => {
    expect(replay(null).stateRoot().toHex()).toBe(root);
    expect(replay(NONE).stateRoot().toHex()).toBe(root);
    expect(replay(NONE).refused().size).toBe(0);
    const same = compare(NONE);
    for (const { actual, simulated } of same.kpis) expect(simulated).toBe(actual);
    for (const { actual, simulated } of same.members) expect(simulated).toEqual(actual);
    expect(same.kpis.find(({ key }) => key === 'localShare')!.actual).toBeCloseTo(1000 / 1400);
  });

  it('under a policy with factors pays its bonuses and penalties, to the nanoEUR', () => {
    const difference = compare(REWARDING);
    const [idle, seller, buyer] = difference.members;
    // Step 0 is settled before step 2 clears: the factors of step 0 count from step 2 on, in four of six steps.
    const saleBonus = (115_000_000n * 200n) / 10_000n;
    const purchaseBonus = 115_000_000n - (115_000_000n * 10_000n + 10_199n) / 10_200n;
    expect(seller!.simulated.bonusNanoEur).toBe(4n * saleBonus);
    expect(buyer!.simulated.bonusNanoEur).toBe(4n * purchaseBonus);
    // A purchase from the aggregator is penalised once an earlier one was settled: steps 1 to 5.
    const surcharge = 400n * BigInt(Math.ceil((120_750 * 11_000) / 10_000) - 120_750);
    expect(buyer!.simulated.penaltyNanoEur).toBe(5n * surcharge);
    expect(buyer!.simulated.billNanoEur - buyer!.actual.billNanoEur).toBe(
      5n * surcharge - 4n * purchaseBonus,
    );
    expect(difference.fundNanoEur.simulated - difference.fundNanoEur.actual).toBe(
      5n * surcharge - 4n * (saleBonus + purchaseBonus),
    );
    expect([seller!.simulated.rewardCount, buyer!.simulated.penaltyCount]).toEqual([6, 6]);
    expect(idle!.simulated).toEqual(idle!.actual);
    expect(difference.rewarded).toEqual({ actual: 0, simulated: 2 });
    expect(difference.penalised).toEqual({ actual: 0, simulated: 1 });
  });

  it("under a policy that suspends loses the suspended members' trades", () => {
    const { suspensions, members, kpis } = compare(CHAOS);
    expect(suspensions.actual).toEqual([]);
    expect(suspensions.simulated.length).toBeGreaterThan(0);
    expect(members[SELLER]!.simulated.soldWh).toBeLessThan(members[SELLER]!.actual.soldWh);
    expect(members[SELLER]!.simulated.gridSoldWh).toBe(
      members[SELLER]!.actual.gridSoldWh + members[SELLER]!.actual.soldWh - members[SELLER]!.simulated.soldWh,
    );
    const share = kpis.find(({ key }) => key === 'localShare')!;
    expect(share.simulated).toBeLessThan(Number(share.actual));
  });

  it('counts the steps of its window only', () => {
    const whole = compare(REWARDING);
    const late = compare(REWARDING, { fromStep: 3, toStep: 4 });
    expect(late.kpis.find(({ key }) => key === 'steps')).toMatchObject({ actual: 2, simulated: 2 });
    // In force when step 3 clears, so step 2 is settled under it and step 4 has the first bonus.
    expect(late.members[SELLER]!.simulated.bonusNanoEur).toBe(2_300_000n);
    expect(late.members[SELLER]!.simulated.rewardCount).toBe(3);
    expect(whole.members[SELLER]!.simulated.bonusNanoEur).toBe(4n * 2_300_000n);
    const last = compare(REWARDING, { fromStep: 3, toStep: 5 });
    expect(last.members[SELLER]!.simulated.bonusNanoEur).toBe(2n * 2_300_000n);
  });
});

describe('a policy change on the chain', () => {
  const ordered = (fromStep: number) => (step: number) =>
    step === 1 ? [decree('policy', { step: 1, sequence: 0 }, { policy: REWARDING, fromStep })] : [];

  it('is replaced from the first step of the replay on', () => {
    record(ordered(3));
    expect(replay(null).stateRoot().toHex()).toBe(root);
    expect(replay(null).policy().objective).toBe(1);
    expect(replay(NONE).policy().objective).toBe(0);
    const difference = compare(NONE);
    expect(difference.members[SELLER]!.actual.bonusNanoEur).toBeGreaterThan(0n);
    expect(difference.members[SELLER]!.simulated.bonusNanoEur).toBe(0n);
    expect(difference.refused).toEqual([]);
  });

  it.each([5, 6])('sets the bonuses due, also beyond the fund: protocol %i', (version) => {
    const policy = { ...NONE, tariff: { ...NONE.tariff, sharedMicroEurPerKwh: 400_000 } };
    record((step) => {
      if (step === 1) return [decree('policy', { step, sequence: 0 }, { policy, fromStep: 3 })];
      return step === 0 && version === 6 ? [upgradeFileBody({ version, fromStep: 2 })] : [];
    });
    // Steps 3 to 5 each earn 0.40 EUR for 1 kWh, and the fund holds 1 EUR.
    const { bonusesDueNanoEur, bonusesNanoEur } = compare(NONE);
    expect(bonusesDueNanoEur).toEqual({ actual: 1_200_000_000n, simulated: 0n });
    expect(bonusesNanoEur.actual).toBe(1_000_000_000n);
    expect(compare(NONE, { toStep: 3 }).bonusesDueNanoEur.actual).toBe(400_000_000n);
  });

  it('is kept if it precedes the replay', () => {
    record(ordered(3));
    const replayed = replay(NONE, { fromStep: 5 });
    expect(replayed.policy().objective).toBe(0);
    // Entered first, for a later step: it must not be undone by the change that is due earlier.
    expect(replay(CHAOS, { fromStep: 4 }).policy().objective).toBe(4);
    const before = differenceOf({
      actual: replay(null, { fromStep: 5 }),
      simulated: replay(NONE, { fromStep: 5 }),
    });
    expect(before.members[SELLER]!.actual.bonusNanoEur).toBeGreaterThan(0n);
    // The factor earned in step 3 no longer applies in step 5: a new objective resets the counters.
    expect(before.members[SELLER]!.simulated.bonusNanoEur).toBe(0n);
  });
});

it('applies sharing terms only to the upgraded steps of a chain', () => {
  record((step) => (step === 2 ? [upgradeFileBody({ version: 6, fromStep: 4 })] : []));
  const sharing = { ...DEFAULT_SHARING, networkMicroEurPerKwh: 2000 };
  const actual = replay(null);
  const policy = { ...NONE, tariff: { ...NONE.tariff, sharing } };
  const simulated = replay(policy);
  expect(actual.stateRoot().toHex()).toBe(root);
  expect(simulated.refused().size).toBe(0);

  const sumsOf = (under, step) => replay(under, { toStep: step }).tally().totals.sums;
  for (const step of [0, 1, 2, 3]) expect(sumsOf(policy, step)).toEqual(sumsOf(null, step));
  const feesOf = (step) =>
    sumsOf(policy, step).networkFeesNanoEur - sumsOf(policy, step - 1).networkFeesNanoEur;
  expect([feesOf(4), feesOf(5)]).toEqual([2_000_000n, 2_000_000n]);
});
