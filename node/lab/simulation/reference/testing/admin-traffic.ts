/** Random registrations, regulators' transactions, appeals and evidence. */
import { testSigner } from '../../../../chain/market/testing/helpers.ts';
import { compareTransactions, createBody } from '../../../../chain/protocol/codec.ts';
import {
  type Genesis,
  type Member,
  SignedHeader,
  type TransactionBody,
} from '../../../../chain/protocol/types.ts';
import type { Rng } from '../../../../platform/util/rng.ts';
import { registrantOf } from '../joining-rules.ts';
import type { ReferenceState } from '../state.ts';
import { chance, pick, randomPolicy } from './genesis.ts';

/** Maximum community size. */
const MOST_MEMBERS = 16;
const ZERO = new Uint8Array(32);

/** Keys of households that join later, and replacement keys. */
const newcomerSigner = (number: number) => testSigner(`newcomer ${number}`);
const newcomerMeterSigner = (number: number) => testSigner(`newcomer's meter ${number}`);
export const latecomerSigners = Array.from({ length: 40 }, (_, i) => newcomerSigner(i));
export const latecomerMeters = Array.from({ length: 40 }, (_, i) => newcomerMeterSigner(i));

type AdminTraffic = (before: { state: ReferenceState }, step: number, weight: number) => TransactionBody[];

function createRegistrations(
  rng: Rng,
  genesis: Genesis,
  zones: number,
): (state: ReferenceState, step: number) => TransactionBody {
  let newcomers = 0;
  return (state, step) => {
    const number = chance(rng, 3) ? rng.below(newcomers + 1) : newcomers++;
    const [key, meterKey] =
      number < latecomerSigners.length
        ? [latecomerSigners[number]!.publicKey, latecomerMeters[number]!.publicKey]
        : [0, 1].map(() => Uint8Array.from({ length: 32 }, (_, i) => (i === 31 ? 7 : rng.below(256))));
    const like = pick(rng, genesis.members);
    const member: Member = {
      ...like,
      key: chance(rng, 2) ? pick(rng, state.members).key : key!,
      meterKey: chance(rng, 2) ? ZERO : meterKey!,
      neighbourhood: chance(rng, 2) ? 32 : rng.below(zones),
      status: chance(rng, 2) ? 1 : 0,
      suspendedUntilStep: 0,
      connectionW: pick(rng, [6000, 3001]),
      creditLimitNanoEur: chance(rng, 2) ? 10n ** 18n + 1n : 10n ** 14n,
    };
    const account = registrantOf(member.key) + (chance(rng, 2) ? -1 : 0);
    return createBody({ kind: 'register', step, account, sequence: 0, payload: { member } });
  };
}

/** Possible decrees, each with account 0 and no sequence number yet. */
function regulatorOrders(rng: Rng, genesis: Genesis, zones: number) {
  const evidence = (): Uint8Array =>
    chance(rng, 5) ? ZERO : Uint8Array.from({ length: 32 }, () => rng.below(256));

  return {
    admit: ({ registrations }: ReferenceState, step: number) => {
      const registration = registrations.length === 0 ? ZERO : pick(rng, registrations).id;
      const payload = { registration, miner: chance(rng, 3) };
      return createBody({ kind: 'admit', step, account: 0, sequence: 0, payload });
    },
    suspend: ({ nextToClear, members }: ReferenceState, step: number) => {
      const more = pick(rng, [0, 0, 1, 3, 3, 8, 672, 673]);
      const untilStep = Math.max(0, nextToClear + (chance(rng, 80) && more > 100 ? 2 : more));
      const member = rng.below(members.length + (chance(rng, 5) ? 1 : 0));
      const payload = { member, untilStep, evidence: evidence() };
      return createBody({ kind: 'suspend', step, account: 0, sequence: 0, payload });
    },
    expel: ({ members }: ReferenceState, step: number) => {
      const member = rng.below(members.length + (chance(rng, 5) ? 1 : 0));
      const payload = { member, evidence: evidence() };
      return createBody({ kind: 'expel', step, account: 0, sequence: 0, payload });
    },
    policy: ({ nextToClear }: ReferenceState, step: number) => {
      const drawn = randomPolicy(rng, zones);
      const tariff = { ...drawn.tariff, vatBps: 10_001 };
      const policy = chance(rng, 5) ? { ...drawn, tariff } : drawn;
      const fromStep = Math.max(0, nextToClear + genesis.params.timeLockSteps - 1 + rng.below(8));
      return createBody({ kind: 'policy', step, account: 0, sequence: 0, payload: { policy, fromStep } });
    },
    rotateKey: ({ members }: ReferenceState, step: number) => {
      const fresh = Uint8Array.from({ length: 32 }, (_, i) => (i === 31 ? 7 : rng.below(256)));
      const key = chance(rng, 5) ? pick(rng, [ZERO, pick(rng, members).key]) : fresh;
      const member = rng.below(members.length + (chance(rng, 5) ? 1 : 0));
      return createBody({ kind: 'rotateKey', step, account: 0, sequence: 0, payload: { member, key } });
    },
  };
}

export function createAdminTraffic(rng: Rng, genesis: Genesis): AdminTraffic {
  const zones = 1 + Math.max(...genesis.members.map((member) => member.neighbourhood));
  const registersPercent = pick(rng, [3, 10, 10, 150]);
  const actions: Uint8Array[] = [];
  const register = createRegistrations(rng, genesis, zones);
  const orders = regulatorOrders(rng, genesis, zones);

  /** Sorts canonically and, in most cases, assigns the sequence numbers that the state expects. */
  const numbered = (state: ReferenceState, bodies: TransactionBody[]): TransactionBody[] => {
    const sorted = bodies.map((body) => ({ body })).sort(compareTransactions);
    return sorted.map(({ body }, i) => ({
      ...body,
      account: chance(rng, 2) ? 1 : 0,
      sequence: (state.adminSequence + i + (chance(rng, 4) ? pick(rng, [1, 65_535]) : 0)) % 65_536,
    }));
  };

  return ({ state }, step, weight) => {
    const bodies: TransactionBody[] = [];
    const isFull = state.members.length >= MOST_MEMBERS;
    if (!isFull && chance(rng, registersPercent)) bodies.push(register(state, step));
    const sent: TransactionBody[] = [];
    if (!isFull && chance(rng, registersPercent > 100 ? 1 : 10)) sent.push(orders.admit(state, step));
    if (chance(rng, 2 * weight)) sent.push(orders.suspend(state, step));
    if (chance(rng, weight)) sent.push(orders.expel(state, step));
    if (chance(rng, weight)) sent.push(orders.policy(state, step));
    if (chance(rng, weight)) sent.push(orders.rotateKey(state, step));
    bodies.push(...numbered(state, sent));
    actions.push(...state.pendingChanges.map((change) => change.transaction));
    actions.splice(0, actions.length - 10);
    if (actions.length > 0 && chance(rng, 10)) {
      const own = state.pendingChanges.find((change) => chance(rng, 50) && change.kind !== 1);
      const account = own?.member ?? rng.below(state.members.length + 1);
      const payload = { action: own?.transaction ?? pick(rng, actions), evidence: ZERO };
      const sequence = chance(rng, 5) ? 1 : 0;
      bodies.push(createBody({ kind: 'appeal', step, account, sequence, payload }));
    }
    if (chance(rng, 2)) bodies.push(accusation(rng, state, step));
    return bodies;
  };
}

/** Two headers that may show that their author signed twice. */
function accusation(rng: Rng, state: ReferenceState, step: number): TransactionBody {
  const { header, signature } = SignedHeader.defaultValue();
  const author = rng.below(3);
  const first = { header: { ...header, body: { ...header.body, author, height: 7 } }, signature };
  const change = pick(rng, [
    { timestampMs: 5 },
    { transactionsRoot: new Uint8Array(32).fill(1) },
    { stateRoot: new Uint8Array(32).fill(1) },
    { timestampMs: 5, author: author + 1 },
    { timestampMs: 5, parent: new Uint8Array(32).fill(1) },
    { timestampMs: 5, height: 8 },
  ]);
  const other = { ...first.header, body: { ...first.header.body, ...change } };
  const nonce = chance(rng, 20) ? new Uint8Array(32).fill(1) : header.nonce;
  const payload = { first, second: { header: { ...other, nonce }, signature } };
  const account = rng.below(state.members.length + (chance(rng, 10) ? 1 : 0));
  return createBody({ kind: 'evidence', step, account, sequence: chance(rng, 5) ? 1 : 0, payload });
}
