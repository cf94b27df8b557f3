/** Joining and the regulator's decrees through the handlers, in a community in which two of three regulators must sign. */
import { beforeAll, describe, expect, it } from 'vitest';
import { OBJECTIVES } from '../../../chain/market/regulator.ts';
import { createBody, encode } from '../../../chain/protocol/codec.ts';
import { transactionMessage } from '../../../chain/protocol/signing.ts';
import { Transaction } from '../../../chain/protocol/types.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import type { ParamsInput, Result } from '../../rpc/schema/methods.ts';
import { OBJECTIVE_NAMES } from '../../rpc/schema/regulator.ts';
import { createFixture, type Fixture, VERSIONS } from '../testing/access.ts';

const keyOf = (byte: number) => signerFromSeed(new Uint8Array(32).fill(byte));
const REGULATORS = [keyOf(1), keyOf(2), keyOf(3)] as const;
const JOINER = keyOf(9);
const EVIDENCE = 'e'.repeat(64);
const HOME = {
  neighbourhood: 2,
  latitudeMicroDeg: 45_070_000,
  longitudeMicroDeg: 7_690_000,
  connectionW: 6000,
  pvWp: 3000,
  batteryWh: 0,
  heating: 'heat_pump' as const,
  residents: 3,
  areaM2: 90,
  yearBuilt: 1990,
  creditLimitNanoEur: '100000000000',
};

let fixture: Fixture;

type Action = ParamsInput<'regulator_propose'>['action'];
type Decree = Result<'regulator_propose'>;

const regulator = (index: number) => fixture.as({ regulator: REGULATORS[index]! });
const propose = (index: number, action: Action): Promise<Decree> =>
  regulator(index).call('regulator_propose', { action });
const cosign = (index: number, { transaction }: Decree): Promise<Decree> =>
  regulator(index).call('regulator_cosign', { transaction });
/** Signed by two regulators, not in a block yet. */
const order = async (action: Action): Promise<Decree> => cosign(0, await propose(2, action));
const joiner = (member: number | null, { signer = JOINER, home = HOME } = {}) =>
  fixture.as({
    signer,
    meterKey: keyOf(10).publicKey,
    config: {
      ...fixture.access.config,
      member,
      household: { ...({ seed: '1', pricing: 'zero-intelligence' } as const), home } as never,
    },
  });
const member = (index: number) =>
  fixture.as({
    signer: fixture.community.members[index]!.account,
    config: { ...fixture.access.config, member: index },
  });
const actions = async (params: ParamsInput<'regulator_listActions'> = {}) =>
  (await fixture.call('regulator_listActions', params)).items;
const steps = async () => (await fixture.call('regulator_getPolicy')).nextStep;
async function untilStep(step: number): Promise<void> {
  while ((await steps()) <= step) await fixture.run(4000);
}

it('the interface uses the same names as the rules', () => {
  expect(OBJECTIVE_NAMES).toEqual(OBJECTIVES);
});

describe.each(VERSIONS)('on protocol %i', (version) => {
  beforeAll(async () => {
    fixture = await createFixture(7, { regulators: REGULATORS, threshold: 2, version });
    await fixture.run(10_000);
  });

  describe('a household', () => {
    it('cannot register without keys or attributes', async () => {
      const config = { ...fixture.access.config, member: null };
      expect(await fixture.as({ config, signer: null }).fail('member_register')).toMatchObject({
        data: { reason: 'MEMBER_KEYS_MISSING', hint: expect.stringContaining('wattmesh init --join') },
      });
      const homeless = fixture.as({ config, signer: JOINER, meterKey: keyOf(10).publicKey });
      expect(await homeless.fail('member_register')).toMatchObject({
        data: { reason: 'MEMBER_HOME_MISSING' },
      });
      expect(await joiner(2).fail('member_register')).toMatchObject({
        message: 'this node is already member p-0002',
        data: { reason: 'TX_DUPLICATE' },
      });
    });

    it('registers, waits, is admitted by two regulators and becomes the next member', async () => {
      const own = joiner(null);
      expect(await own.call('member_status')).toMatchObject({ status: 'unknown', member: null });
      const sent = await own.call('member_register');
      expect(await own.call('member_status')).toMatchObject({
        status: 'submitted',
        registration: sent.registration,
      });
      expect(await own.fail('member_register')).toMatchObject({
        data: { reason: 'TX_DUPLICATE', hint: expect.stringContaining('wattmesh member status') },
      });
      const early = { kind: 'admit', registration: sent.registration } as const;
      expect(await regulator(0).fail('regulator_propose', { action: early })).toMatchObject({
        data: { reason: 'ADMIT_UNKNOWN', hint: expect.stringContaining('regulator registrations') },
      });
      await fixture.run(10_000);
      expect(await own.call('member_status')).toMatchObject({
        status: 'registered',
        registration: sent.registration,
      });
      expect(await own.fail('member_register')).toMatchObject({ data: { reason: 'TX_DUPLICATE' } });
      const { items } = await fixture.call('regulator_listRegistrations');
      expect(items).toHaveLength(1);
      expect(items[0]).toMatchObject({ id: sent.registration, key: JOINER.publicKey.toHex(), ...HOME });

      const half = await propose(2, early);
      expect(half).toMatchObject({ status: 'partly-signed', id: null, kind: 'admit', missing: 1 });
      expect(half.signedBy).toEqual([REGULATORS[2].publicKey.toHex()]);
      expect(fixture.core.mempool.list()).toHaveLength(0);
      const again = await cosign(2, half);
      expect({ ...again, asOf: null }).toEqual({ ...half, asOf: null });
      const whole = await cosign(0, half);
      expect(whole).toMatchObject({ status: 'pending', missing: 0 });
      expect(whole.signedBy).toEqual([0, 2].map((index) => REGULATORS[index]!.publicKey.toHex()));
      await fixture.run(10_000);

      expect(await joiner(5).call('member_status')).toMatchObject({
        status: 'admitted',
        member: 'p-0005',
        memberStatus: 'active',
      });
      expect((await fixture.call('regulator_listRegistrations')).items).toEqual([]);
      const [admitted] = await actions();
      expect(admitted).toMatchObject({ kind: 'admit', member: 'p-0005', transaction: whole.id });
      const found = await fixture.call('tx_get', { id: whole.id! });
      expect(found).toMatchObject({ kind: 'admit', blockHash: admitted!.blockHash });
      const { items: members } = await fixture.call('prosumer_list');
      expect(members.map(({ id }) => id)).toContain('p-0005');
    });
  });

  describe("a regulator's signature", () => {
    const lift = { kind: 'lift', member: 'p-0001' } as const;

    it('needs a regulator key of this community', async () => {
      const params = { action: lift };
      expect(await fixture.fail('regulator_propose', params)).toMatchObject({
        data: { reason: 'REGULATOR_KEY_MISSING' },
      });
      expect(await fixture.as({ regulator: JOINER }).fail('regulator_propose', params)).toMatchObject({
        data: { reason: 'REGULATOR_KEY_UNKNOWN' },
      });
      const { transaction } = await propose(1, lift);
      expect(await fixture.fail('regulator_cosign', { transaction })).toMatchObject({
        data: { reason: 'REGULATOR_KEY_MISSING' },
      });
    });

    it('is refused for a malformed, forged or unrelated transaction', async () => {
      const half = await propose(1, lift);
      const reason = async (transaction: string) =>
        (await regulator(0).fail('regulator_cosign', { transaction })).data.reason;
      expect(await reason(half.transaction.slice(2))).toBe('TX_MALFORMED');
      const flipped = half.transaction.slice(0, -2) + (half.transaction.endsWith('00') ? '01' : '00');
      expect(await reason(flipped)).toBe('COSIGN_SIGNATURE');
      const { rules } = fixture.core.chain;
      const payload = { side: 0, energyWh: 1, limitMicroEurPerKwh: 1 };
      const body = createBody({ kind: 'order', step: half.step, account: 0, sequence: 0, payload });
      const signatures = [REGULATORS[1].sign(transactionMessage(rules.genesisRoot, body))];
      expect(await reason(encode(Transaction, { body, signatures }).toHex())).toBe('COSIGN_KIND');
    });

    it('is refused after the window closes or another decree takes the sequence number', async () => {
      // From protocol 6 on, co-signers have 672 more steps, unless the decree's own date comes first.
      const end = (await steps()) + 6;
      const stale = await propose(1, {
        kind: 'suspend',
        member: 'p-0001',
        untilStep: end,
        evidence: EVIDENCE,
      });
      expect(stale.step).toBeLessThan(end);
      await order({ kind: 'lift', member: 'p-0002' });
      await fixture.run(8000);
      const reason = async () =>
        (await regulator(0).fail('regulator_cosign', { transaction: stale.transaction })).data.reason;
      expect(await reason()).toBe('ADMIN_SEQUENCE');
      await untilStep(stale.step);
      expect(await reason()).toBe('TX_WINDOW_CLOSED');
    });

    it('may be given to several decrees in a row before the first is in a block', async () => {
      const first = await order(lift);
      const second = await order({ kind: 'lift', member: 'p-0002' });
      expect(second.sequence).toBe(first.sequence + 1);
      await fixture.run(12_000);
      const done = (await actions({ kind: 'lift', limit: 2 })).map(({ transaction }) => transaction);
      expect(done).toEqual([second.id, first.id]);
    });
  });

  describe('a sanction', () => {
    it('suspends and is lifted', async () => {
      const untilStepOf = (await steps()) + 20;
      const suspend = {
        kind: 'suspend',
        member: 'p-0003',
        untilStep: untilStepOf,
        evidence: EVIDENCE,
      } as const;
      expect(
        await regulator(0).fail('regulator_propose', { action: { ...suspend, untilStep: 1 } }),
      ).toMatchObject({ data: { reason: 'RPC_INVALID_PARAMS' } });
      expect(
        await regulator(0).fail('regulator_propose', { action: { ...suspend, evidence: '0'.repeat(64) } }),
      ).toMatchObject({ data: { reason: 'SANCTION_EVIDENCE' } });
      expect(
        await regulator(0).fail('regulator_propose', { action: { ...suspend, member: 'p-0099' } }),
      ).toMatchObject({ data: { reason: 'PROSUMER_NOT_FOUND' } });
      await order(suspend);
      await fixture.run(8000);
      const bid = { side: 'buy', energyWh: 100, limitMicroEurPerKwh: 100_000 } as const;
      expect(await member(3).fail('market_submitOrder', bid)).toMatchObject({
        data: { reason: 'TX_SUSPENDED' },
      });
      expect(await member(3).call('member_status')).toMatchObject({
        memberStatus: 'suspended',
        suspendedUntilStep: untilStepOf,
      });
      await order({ kind: 'lift', member: 'p-0003' });
      await fixture.run(8000);
      expect(await member(3).call('market_submitOrder', bid)).toMatchObject({ account: 'p-0003' });
      const listed = await actions({ member: 'p-0003' });
      expect(listed.map(({ kind }) => kind)).toEqual(['lift', 'suspend']);
    });

    it('expels after the time lock, later where the member appeals, and not if it is lifted', async () => {
      const decree = await order({ kind: 'expel', member: 'p-0004', evidence: EVIDENCE });
      await fixture.run(8000);
      const waiting = async () => (await fixture.call('regulator_listActions', { limit: 1 })).pending;
      const [expulsion] = await waiting();
      const [done] = await actions({ kind: 'expel' });
      expect(expulsion).toMatchObject({ kind: 'expulsion', member: 'p-0004', action: done!.action });
      expect(done).toMatchObject({ transaction: decree.id, fromStep: expulsion!.fromStep });
      const params = { action: expulsion!.action!, evidence: EVIDENCE };
      expect(await joiner(null).fail('member_appeal', params)).toMatchObject({
        data: { reason: 'MEMBER_DISABLED' },
      });
      await untilStep(expulsion!.fromStep - 2);
      expect(await member(4).call('member_appeal', params)).toMatchObject({ member: 'p-0004' });
      await fixture.run(8000);
      const [later] = await waiting();
      expect(later).toMatchObject({ kind: 'appealed-expulsion', action: expulsion!.action });
      expect(later!.fromStep).toBeGreaterThan(expulsion!.fromStep);
      const readStep = async (id) => (await fixture.call('prosumer_get', { id })).expulsionStep;
      expect([await readStep('p-0004'), await readStep('p-0003')]).toEqual([later!.fromStep, undefined]);
      await order({ kind: 'lift', member: 'p-0004' });
      await fixture.run(8000);
      expect([await waiting(), await readStep('p-0004')]).toEqual([[], undefined]);
    });
  });

  describe('a change', () => {
    it('of the policy lists its changes, and takes effect at its step', async () => {
      const before = await fixture.call('regulator_getPolicy');
      const bands = [{ weekdays: [0, 6], fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 150_000 }];
      const change = { objective: 'none' as const, networkFeeBps: 100, tariff: { bands, vatBps: 1000 } };
      const tooSoon = { kind: 'policy' as const, change, fromStep: before.nextStep };
      expect(await regulator(0).fail('regulator_propose', { action: tooSoon })).toMatchObject({
        data: { reason: 'POLICY_TIME_LOCK' },
      });
      const decree = await order({ kind: 'policy', change });
      await fixture.run(8000);
      const next = { ...policyOf(before), ...change, tariff: { ...before.tariff, ...change.tariff } };
      const { pending } = await fixture.call('regulator_getPolicy');
      expect(pending).toEqual([{ fromStep: decree.fromStep, fromMs: expect.any(Number), policy: next }]);
      // A second change that comes later builds on the first.
      const second = await order({
        kind: 'policy',
        change: { minerFeeShareBps: 1 },
        fromStep: decree.fromStep! + 1,
      });
      await fixture.run(8000);
      await untilStep(decree.fromStep!);
      expect(policyOf(await fixture.call('regulator_getPolicy'))).toEqual(next);
      await untilStep(second.fromStep!);
      expect(policyOf(await fixture.call('regulator_getPolicy'))).toEqual({ ...next, minerFeeShareBps: 1 });
      const [inForce] = await actions({ kind: 'policy-in-force' });
      expect(inForce).toMatchObject({ member: null, fromStep: second.fromStep, action: null });
    });

    it('of a key is refused for a miner', async () => {
      const action = { kind: 'rotateKey', member: 'p-0001', key: keyOf(77).publicKey.toHex() } as const;
      expect(await regulator(0).fail('regulator_propose', { action })).toMatchObject({
        data: { reason: 'ROTATE_MINER' },
      });
      await order({ ...action, member: 'p-0005' });
      await fixture.run(8000);
      const { pending } = await fixture.call('regulator_listActions');
      expect(pending).toMatchObject([{ kind: 'key', member: 'p-0005', key: action.key }]);
    });

    it('is listed page by page, each decree once', async () => {
      const all = await actions({ limit: 500 });
      expect(all.length).toBeGreaterThan(8);
      const paged: typeof all = [];
      let cursor: string | null = null;
      do {
        const page: Result<'regulator_listActions'> = await fixture.call('regulator_listActions', {
          limit: 2,
          ...(cursor === null ? {} : { cursor }),
        });
        expect(page.items.length).toBeLessThanOrEqual(2);
        paged.push(...page.items);
        cursor = page.nextCursor;
      } while (cursor !== null);
      expect(paged).toEqual(all);
      expect(all.map(({ blockHeight }) => blockHeight)).toEqual(
        all.map(({ blockHeight }) => blockHeight).sort((a, b) => b - a),
      );
    });
  });

  it('a household that discloses its exact location is not admitted', async () => {
    const exact = { ...HOME, longitudeMicroDeg: HOME.longitudeMicroDeg + 1 };
    const { registration } = await joiner(null, { signer: keyOf(11), home: exact }).call('member_register');
    await fixture.run(10_000);
    const admit = { kind: 'admit', registration } as const;
    expect(await regulator(0).fail('regulator_propose', { action: admit })).toMatchObject({
      data: { reason: 'ADMIT_POSITION', hint: expect.stringContaining('hundredths of a degree') },
    });
  });
});

/** The policy fields of the response. */
function policyOf(row: Result<'regulator_getPolicy'>) {
  const { fundNanoEur, regulatorThreshold, regulators, timeLockSteps, nextStep, pending, asOf, ...policy } =
    row;
  return policy;
}
