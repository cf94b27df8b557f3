import {
  accountSigner,
  appeal,
  createTestMember,
  decree,
  meterSigner,
  register,
  TEST_POLICY,
} from '../market/testing/helpers.ts';
import { bodyRoot } from '../protocol/codec.ts';
import type { StateStore } from '../protocol/state-store.ts';
import type { Member, Policy } from '../protocol/types.ts';
import { describeRules, type MarketCase, marketRow, type RuleRow } from './testing/helpers.ts';

const NOTHING: Uint8Array = new Uint8Array(32);
const PROOF: Uint8Array = new Uint8Array(32).fill(1);
const market = (change: Parameters<StateStore['setMarket']>[0]): MarketCase => ({
  prepare: (state) => state.setMarket(change),
});
const withMember = (index: number, change: Partial<Member>): MarketCase => ({
  prepare: (state) => state.setMember(index, { ...state.member(index), ...change }),
});
const both = (...cases: MarketCase[]): MarketCase => ({
  ...Object.assign({}, ...cases),
  prepare: (state: StateStore) => {
    for (const each of cases) each.prepare?.(state);
  },
});

// ── Joining ─────────────────────────────────────────────────────────────────────────────────────────────────────────

const newcomer = (change: Partial<Member> = {}, index = 3) => createTestMember(index, change);
const join = (change: Partial<Member> = {}) => register(0, newcomer(change));
const waits = (index: number, step: number) => ({
  id: PROOF,
  step,
  member: newcomer({ key: accountSigner(index).publicKey }, index),
});
/** Household 3 has been pending since step 0; `step` is the next to clear. */
const waiting = (step: number): MarketCase => ({
  prepare: (state) => {
    state.setMarket({ nextToClear: step });
    state.setRegistrations([waits(3, 0)]);
  },
});
const crowded = (count: number, step: number): MarketCase => ({
  prepare: (state) => {
    state.setMarket({ nextToClear: step });
    state.setRegistrations(Array.from({ length: count }, (_, i) => waits(4 + i, i === 0 ? 0 : 50)));
  },
});
const admit = (registration = PROOF, miner = false, sequence = 0) =>
  decree('admit', { step: 0, sequence }, { registration, miner });
/** A community of identical members of the given size, with household 3 pending. */
const roomFor = (members: number, contractQuota: number): MarketCase => ({
  community: { params: { orderQuota: 0, contractQuota } },
  prepare: (state) => {
    for (let held = state.memberCount(); held < members; held++) {
      state.addMember(state.member(0), state.account(0));
    }
    state.setRegistrations([waits(3, 0)]);
  },
});
/** Connections of the given power. The meter limit is 1 GWh for 50 members, 980 392 156 Wh for 51. */
const strong = (members: number, connectionW: number): MarketCase => ({
  community: { members, member: { connectionW } },
});

const JOIN_ROWS: RuleRow[] = [
  marketRow(
    'TX_WINDOW_CLOSED',
    [
      [join(), { atMs: -24_000 }],
      [join(), { atMs: -1 }],
    ],
    [
      [join(), { atMs: -24_001 }],
      [join(), { atMs: 0 }],
    ],
  ),
  marketRow(
    'REGISTER_ACCOUNT',
    [[join()]],
    [[{ ...join(), account: join().account + 1 }], [{ ...join(), account: 0 }], [{ ...join(), sequence: 1 }]],
  ),
  marketRow(
    'TX_DUPLICATE',
    [[join()], [join({ meterKey: meterSigner(1).publicKey })], [join(), waiting(96)]],
    [
      [register(0, newcomer({ key: accountSigner(1).publicKey }))],
      [join(), { before: [join()] }],
      [join({ connectionW: 1 }), waiting(95)],
    ],
  ),
  marketRow(
    'REGISTER_FULL',
    [
      [join(), crowded(63, 0)],
      // The oldest of 64 has waited 96 steps.
      [join(), crowded(64, 96)],
      [register(0, newcomer({}, 60)), strong(50, 980_392_156)],
      [admit(), roomFor(15, 511)],
      [admit(), roomFor(2729, 0)],
    ],
    [
      [join(), crowded(64, 0)],
      [join(), crowded(64, 95)],
      [register(0, newcomer({}, 60)), strong(50, 980_392_157)],
      [admit(), roomFor(16, 511)],
      [admit(), roomFor(2730, 0)],
    ],
  ),
  marketRow(
    'REGISTER_MEMBER',
    [
      [join({ neighbourhood: 31 })],
      [join({ creditLimitNanoEur: 10n ** 18n })],
      [join({ connectionW: 1_000_000_000 })],
    ],
    [
      [join({ status: 1 })],
      [join({ suspendedUntilStep: 1 })],
      [join({ neighbourhood: 32 })],
      [join({ creditLimitNanoEur: 10n ** 18n + 1n })],
      [join({ connectionW: 1_000_000_001 })],
    ],
  ),
  marketRow(
    'REGISTER_KEY',
    [[join()]],
    [
      [register(0, newcomer({ key: NOTHING }))],
      [join({ meterKey: NOTHING })],
      [join({ meterKey: new Uint8Array(32).fill(0xff) })],
    ],
  ),
  marketRow('ADMIT_MINER', [[admit(), waiting(0)]], [[admit(PROOF, true), waiting(0)]]),
  marketRow(
    'ADMIT_UNKNOWN',
    [
      [admit(), waiting(0)],
      [admit(), waiting(95)],
      [admit(bodyRoot(join())), { before: [join()] }],
    ],
    [
      [admit()],
      [admit(NOTHING), waiting(0)],
      [admit(), waiting(96)],
      [admit(PROOF, false, 1), both(waiting(0), { before: [admit()] })],
    ],
  ),
];

// ── The regulator ───────────────────────────────────────────────────────────────────────────────────────────────────

const suspend = (untilStep: number, evidence = PROOF, sequence = 0, member = 1) =>
  decree('suspend', { step: 0, sequence }, { member, untilStep, evidence });
const expel = (evidence = PROOF, sequence = 0, member = 1) =>
  decree('expel', { step: 0, sequence }, { member, evidence });
const rotate = (key: Uint8Array, member = 1, sequence = 0) =>
  decree('rotateKey', { step: 0, sequence }, { member, key });
const change = (fromStep: number, policy: Partial<Policy> = {}, sequence = 0) =>
  decree('policy', { step: 0, sequence }, { fromStep, policy: { ...TEST_POLICY, ...policy } });
const fresh = accountSigner(77).publicKey;
const rotation = (member: number, key: Uint8Array) => ({
  fromStep: 9,
  kind: 1,
  member,
  key,
  transaction: PROOF,
});
const full = (policies: number, changes: number): MarketCase => ({
  prepare: (state) => {
    state.setPendingPolicies(Array(policies).fill({ fromStep: 9, policy: TEST_POLICY }));
    state.setPendingChanges(Array(changes).fill(rotation(0, accountSigner(78).publicKey)));
  },
});
const expelled = withMember(1, { status: 1 });

const REGULATOR_ROWS: RuleRow[] = [
  marketRow(
    'TX_WINDOW_CLOSED',
    [[suspend(9), { atMs: -24_000 }]],
    [
      [suspend(9), { atMs: -24_001 }],
      [expel(), { atMs: 0 }],
      [change(9), { atMs: 0 }],
      [rotate(fresh), { atMs: 0 }],
      [admit(), both(waiting(0), { atMs: 0 })],
    ],
  ),
  marketRow(
    'TX_UNKNOWN_ACCOUNT',
    [[suspend(9)], [suspend(9, PROOF, 0, 2)]],
    [
      [{ ...suspend(9), account: 1 }],
      [suspend(9, PROOF, 0, 3)],
      [expel(PROOF, 0, 3)],
      [rotate(fresh, 3)],
      [appeal(0, 3, PROOF)],
    ],
  ),
  marketRow(
    'ADMIN_SEQUENCE_AHEAD',
    [
      [suspend(9, PROOF, 7), market({ adminSequence: 7 })],
      [suspend(9, PROOF, 1), { before: [suspend(9)] }],
      [
        suspend(9, PROOF, 0),
        both(market({ adminSequence: 65_535 }), { before: [suspend(9, PROOF, 65_535)] }),
      ],
    ],
    [
      [suspend(9, PROOF, 8), market({ adminSequence: 7 })],
      [suspend(9, PROOF, 7 + 32_767), market({ adminSequence: 7 })],
      [suspend(9, PROOF, 3), market({ adminSequence: 65_535 })],
    ],
  ),
  marketRow(
    'ADMIN_SEQUENCE',
    [[suspend(9, PROOF, 7), market({ adminSequence: 7 })]],
    [
      [suspend(9, PROOF, 6), market({ adminSequence: 7 })],
      [suspend(9, PROOF, 7 + 32_768), market({ adminSequence: 7 })],
      [suspend(9), { before: [suspend(9)] }],
      [suspend(9, PROOF, 65_535), market({ adminSequence: 0 })],
    ],
  ),
  marketRow(
    'TX_EXPELLED',
    [[suspend(9), withMember(2, { status: 1 })]],
    [
      [suspend(9), expelled],
      [suspend(0), expelled],
      [expel(), expelled],
      [rotate(fresh), expelled],
    ],
  ),
  marketRow(
    'SUSPEND_LONG',
    [[suspend(672)], [suspend(673), market({ nextToClear: 1 })]],
    [[suspend(673)], [suspend(674), market({ nextToClear: 1 })]],
  ),
  marketRow(
    'SUSPEND_OVER',
    [
      [suspend(6), market({ nextToClear: 5 })],
      [suspend(0), market({ nextToClear: 5 })],
    ],
    [
      [suspend(5), market({ nextToClear: 5 })],
      [suspend(1), market({ nextToClear: 5 })],
    ],
  ),
  marketRow(
    'SANCTION_EVIDENCE',
    [[suspend(1)], [suspend(0, NOTHING)], [suspend(0, NOTHING), market({ nextToClear: 5 })], [expel()]],
    [[suspend(1, NOTHING)], [suspend(6, NOTHING), market({ nextToClear: 5 })], [expel(NOTHING)]],
  ),
  marketRow(
    'ADMIN_FULL',
    [
      [expel(), full(63, 63)],
      [rotate(fresh), full(63, 63)],
      [change(2), full(63, 63)],
      [suspend(9), full(64, 64)],
    ],
    [
      [expel(), full(0, 64)],
      [expel(), full(64, 0)],
      [rotate(fresh), full(0, 64)],
      [rotate(fresh), full(64, 0)],
      [change(2), full(0, 64)],
      [change(2), full(64, 0)],
    ],
  ),
  marketRow(
    'TX_DUPLICATE',
    [
      [expel(PROOF, 1), { before: [expel(PROOF, 0, 2)] }],
      [expel(PROOF, 1), { before: [rotate(fresh)] }],
      // A lifted expulsion may be ordered again.
      [expel(PROOF, 2), { before: [expel(), suspend(0, NOTHING, 1)] }],
      [rotate(fresh, 1, 1), { before: [rotate(accountSigner(79).publicKey)] }],
    ],
    [
      [expel(PROOF, 1), { before: [expel()] }],
      [expel(PROOF, 1), { before: [expel(), appeal(0, 1, bodyRoot(expel()))] }],
      [rotate(accountSigner(1).publicKey)],
      [rotate(accountSigner(2).publicKey)],
      [rotate(fresh, 2, 1), { before: [rotate(fresh)] }],
      [rotate(fresh, 1, 1), { before: [rotate(fresh)] }],
    ],
  ),
  marketRow('REGISTER_KEY', [[rotate(fresh)]], [[rotate(NOTHING)], [rotate(new Uint8Array(32).fill(0xff))]]),
  marketRow('ROTATE_MINER', [[rotate(fresh, 1)]], [[rotate(fresh, 0)]]),
  marketRow(
    'POLICY_TIME_LOCK',
    [
      [change(2)],
      [change(7), market({ nextToClear: 5 })],
      [change(0), { community: { params: { timeLockSteps: 0 } } }],
    ],
    [[change(1)], [change(0)], [change(6), market({ nextToClear: 5 })]],
  ),
  marketRow(
    'POLICY_RANGE',
    [[change(2, { objective: 4, networkFeeBps: 10_000 })]],
    [[change(2, { objective: 5 })], [change(2, { networkFeeBps: 10_001 })]],
  ),
];

describeRules('joining', JOIN_ROWS);
describeRules('regulator', REGULATOR_ROWS);
