import { describe, expect, it } from 'vitest';
import { ACTION_KINDS } from '../../protocol/action-kinds.ts';
import { bodyRoot } from '../../protocol/codec.ts';
import type { Member } from '../../protocol/types.ts';
import { meterLimitWh } from '../limits.ts';
import {
  ask,
  balanceOf,
  bid,
  createTestGenesis,
  createTestMarket,
  createTestMember,
  decree,
  reading,
  register,
  type TestMarket,
} from '../testing/helpers.ts';
import { deriveRegistrant, openAccount } from './joining.ts';

const marketOf = (): TestMarket => createTestMarket(createTestGenesis({ members: 3, miners: 1 }));
const newcomer = (change: Partial<Member> = {}) => createTestMember(3, change);
const admission = (step: number, registration: Uint8Array, sequence = 0) =>
  decree('admit', { step, sequence }, { registration, miner: false });

/** Registers for step 0 and is admitted while step 1 is the next to clear. */
function joined(change: Partial<Member> = {}): TestMarket {
  const market = marketOf();
  const application = register(0, newcomer(change));
  market.accept(market.startMs(0) - 1, [application]);
  market.accept(market.startMs(1) - 1, [admission(1, bodyRoot(application))]);
  return market;
}

describe('a registration', () => {
  it('is pending under the root of its body, from the step that was next to clear', () => {
    const market = marketOf();
    market.accept(market.startMs(0), []);
    const application = register(1, newcomer());
    const { actions } = market.accept(market.startMs(1) - 1, [application]);
    expect(actions).toEqual([]);
    const [held, ...others] = market.state().registrations();
    expect(others).toEqual([]);
    expect(held!.step).toBe(1);
    expect(held!.id.toHex()).toBe(bodyRoot(application).toHex());
    expect(held!.member).toEqual(newcomer());
    expect(market.state().memberCount()).toBe(3);
  });

  it('is evicted after 96 steps, when another arrives', () => {
    const market = marketOf();
    market.accept(market.startMs(0) - 1, [register(0, newcomer())]);
    market.accept(market.startMs(94), [register(95, createTestMember(4))]);
    expect(market.state().registrations()).toHaveLength(2);
    market.accept(market.startMs(95), [register(96, createTestMember(5))]);
    const keys = market
      .state()
      .registrations()
      .map(({ member }) => member.key.toHex());
    expect(keys).toEqual([4, 5].map((index) => createTestMember(index).key.toHex()));
  });

  it('is numbered by its key, big-endian', () => {
    expect(deriveRegistrant(Uint8Array.of(1, 2, 3, 4, ...new Uint8Array(28)))).toBe(0x01020304);
    expect(deriveRegistrant(new Uint8Array(32).fill(0xff))).toBe(0xffff_ffff);
  });
});

describe('an admitted household', () => {
  it('is the next member, with an empty account from the next step to clear', () => {
    const market = marketOf();
    const application = register(0, newcomer());
    market.accept(market.startMs(0) - 1, [application]);
    const admit = admission(1, bodyRoot(application));
    const { actions } = market.accept(market.startMs(1) - 1, [admit]);
    expect(actions).toEqual([
      {
        kind: ACTION_KINDS.indexOf('admit'),
        member: 3,
        fromStep: 1,
        untilStep: 0,
        transaction: bodyRoot(admit),
      },
    ]);
    expect(market.state().registrations()).toEqual([]);
    expect(market.state().memberCount()).toBe(4);
    expect(market.state().member(3)).toEqual(newcomer());
    expect(market.state().account(3)).toEqual(openAccount(1));
    expect(market.state().reservedNanoEur(3)).toBe(0n);
    expect(market.state().market().adminSequence).toBe(1);
  });

  it('trades, is metered and settled from its first step on, and not before', () => {
    const market = joined();
    const early = market.block(market.startMs(1), [
      reading(0, 0, 10),
      reading(0, 3, 0),
      bid({ step: 2, account: 3, energyWh: 100, limit: 120_000 }),
      ask({ step: 2, account: 0, energyWh: 100, limit: 100_000 }),
    ]);
    expect(early.violations.map((refused) => refused?.code)).toEqual([
      undefined,
      'READING_BACKWARDS',
      undefined,
      undefined,
    ]);
    const first = market.accept(market.startMs(2), [reading(1, 3, 250), reading(1, 0, 20)]);
    // Step 0 was settled for those who were members by then.
    expect(first.settlements.map(({ step, member }) => [step, member])).toEqual([
      [0, 0],
      [0, 1],
      [0, 2],
    ]);
    expect(first.trades.filter(({ step }) => step === 2).map(({ buyer }) => buyer)).toEqual([3]);
    const second = market.accept(market.startMs(3), [reading(2, 3, 350), reading(2, 0, 20, 100)]);
    expect(second.settlements.map(({ step, member, importWh }) => [step, member, importWh])).toEqual([
      [1, 0, 10],
      [1, 1, 0],
      [1, 2, 0],
      [1, 3, 250],
    ]);
    const third = market.accept(market.startMs(4), []);
    expect(third.settlements.at(-1)).toMatchObject({ step: 2, member: 3, importWh: 100, boughtWh: 100 });
    // 250 Wh from the aggregator at 120 750, 100 Wh from member 0 at 110 000.
    expect(balanceOf(market.state(), 3)).toBe(-250n * 120_750n - 100n * 110_000n);
  });

  it('is substituted like any member when its first reading is missing', () => {
    const market = joined();
    market.accept(market.startMs(2), [reading(1, 0, 5)]);
    const { settlements } = market.accept(market.startMs(3), []);
    expect(settlements.at(-1)).toMatchObject({ step: 1, member: 3, importWh: 0, flags: 1 });
    expect(market.state().account(3)).toMatchObject({ nextMeteredStep: 1, worstBuyMicroEurPerKwh: 120_750 });
  });

  it('may be in a new zone, and cannot join twice', () => {
    const market = joined({ neighbourhood: 5 });
    expect(market.state().member(3).neighbourhood).toBe(5);
    const { violations } = market.block(market.startMs(2) - 1, [register(2, newcomer())]);
    expect(violations[0]?.code).toBe('TX_DUPLICATE');
  });

  it("changes every meter's limit to that of the larger community", () => {
    expect(meterLimitWh(50)).toBe(1_000_000_000);
    const market = createTestMarket(createTestGenesis({ members: 50, miners: 1 }));
    const application = register(0, createTestMember(50));
    market.accept(market.startMs(0) - 1, [application, admission(0, bodyRoot(application))]);
    const wide = register(1, createTestMember(51, { connectionW: 961_538_461 }));
    const wider = register(1, createTestMember(52, { connectionW: 961_538_462 }));
    // 50 GWh over 52 members.
    const { violations } = market.block(market.startMs(1) - 1, [wide, wider]);
    expect(violations.map((refused) => refused?.code)).toEqual([undefined, 'REGISTER_MEMBER']);
  });
});
