/** Tariff and policy changes through the handlers, on a protocol 6 chain where two regulators must sign. */
import { beforeAll, expect, it } from 'vitest';
import { termsLines } from '../../../cli/commands/member/terms.ts';
import { signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { publicTerms } from '../../setup/admission/terms.ts';
import { createFixture, type Fixture } from '../testing/access.ts';
import { decodeDecreeFile, encodeDecreeFile, NO_BASIS } from './decree-file.ts';

const REGULATORS = [1, 2].map((byte) => signerFromSeed(new Uint8Array(32).fill(byte)));

let fixture: Fixture;
beforeAll(async () => {
  fixture = await createFixture(7, { regulators: REGULATORS, threshold: 2, version: 6 });
  await fixture.run(6000);
  await freshStart();
});

const regulator = (index) => fixture.as({ regulator: REGULATORS[index] });
const propose = (action, after?) =>
  regulator(0).call('regulator_propose', { action, after: after?.transaction });
const cosign = ({ transaction }) => regulator(1).call('regulator_cosign', { transaction });
const refusal = async ({ transaction }) =>
  (await regulator(1).fail('regulator_cosign', { transaction })).data.reason;
const tariff = (cents, fromStep) => ({
  kind: 'tariff',
  tariff: JSON.stringify({
    buyPerKwh: cents / 100,
    networkPerKwh: 0.095,
    vatPercent: 20,
    feedInPerKwh: 0.06,
  }),
  fromStep,
});
const fee = (networkFeeBps, fromStep) => ({ kind: 'policy', change: { networkFeeBps }, fromStep });

async function include() {
  for (let i = 0; i < 20 && fixture.core.mempool.list().length > 0; i++) await fixture.run(2000);
  expect(fixture.core.mempool.list()).toEqual([]);
}

/** Energy price in cents and network fee at a step, by the consensus rule: the last included entry of the latest step. */
async function termsAt(step) {
  const { pending } = await fixture.call('regulator_getPolicy');
  const latest = Math.max(...pending.map(({ fromStep }) => fromStep).filter((fromStep) => fromStep <= step));
  const { policy } = pending.findLast(({ fromStep }) => fromStep === latest);
  return [policy.tariff.bands[0].energyMicroEurPerKwh / 10_000, policy.networkFeeBps];
}

/** Schedules 16 cents and a fee of 50, at a step after all earlier cases. */
let start = 1000;
async function freshStart() {
  start += 100;
  await cosign(await propose(tariff(16, start)));
  await cosign(await propose(fee(50, start)));
  await include();
}

const ROUTES = {
  async 'is included'(first, second) {
    await cosign(await propose(first));
    await include();
    await cosign(await propose(second));
  },
  async 'is in the mempool'(first, second) {
    await cosign(await propose(first));
    await cosign(await propose(second));
  },
  async 'is partly signed'(first, second) {
    const a = await propose(first);
    const b = await propose(second, a);
    expect(await refusal(b)).toBe('POLICY_ORDER');
    await cosign(a);
    await cosign(b);
  },
};

for (const [route, order] of Object.entries(ROUTES)) {
  it.each(['tariff', 'fee'])(
    `keeps both changes, whichever starts earlier, when the %s ${route} first`,
    async (first) => {
      for (const [tariffAt, feeAt] of [
        [10, 20],
        [20, 10],
      ]) {
        // Both settings change in every round, from values that no round repeats.
        start += 100;
        const [cents, bps] = [start / 100 + 20, start / 100];
        const [oldCents, oldBps] = await termsAt(start);
        const actions = [tariff(cents, start + tariffAt), fee(bps, start + feeAt)];
        await order(...(first === 'tariff' ? actions : actions.reverse()));
        await include();
        expect(await termsAt(start + 20)).toEqual([cents, bps]);
        expect(await termsAt(start + 10)).toEqual(tariffAt < feeAt ? [cents, oldBps] : [oldCents, bps]);
      }
    },
  );
}

it('shows co-signers the changes and the resulting schedule, also across a file of another kind', async () => {
  await freshStart();
  const a = await propose(tariff(20, start + 10));
  const other = await propose({ kind: 'lift', member: 'p-0001' }, a);
  const b = await propose(fee(100, start + 20), other);
  const { details } = await fixture.call('regulator_review', { transaction: b.transaction });
  expect(details.slice(0, 3)).toEqual([
    expect.stringMatching(/^Changes from \d{4}-\d\d-\d\d \d\d:\d\d \w+\/\w+ \(step \d+\):$/),
    '  network fee: 0.50 % -> 1.00 %',
    'Resulting schedule:',
  ]);
  // (0.20 + 0.095) x 1.2
  const lastPeriod = details.slice(details.findLastIndex((line) => line.startsWith('  from ')));
  expect(lastPeriod).toContain('    tariff: 0.2000 EUR/kWh (0.3540 EUR/kWh with charges and VAT)');
  for (const decree of [a, other, b]) await cosign(decree);
  await include();
  expect(await termsAt(start + 20)).toEqual([20, 100]);
  const terms = termsLines(publicTerms(fixture.core.chain)).join('\n');
  expect(terms).toMatch(
    /From \d{4}-.*\n {2}tariff: 0\.1600 EUR\/kWh \(0\.3060 .* -> 0\.2000 EUR\/kWh \(0\.3540 /,
  );
});

it('refuses a file whose predecessor was replaced by another change', async () => {
  await freshStart();
  const a = await propose(tariff(20, start + 10));
  const b = await propose(fee(100, start + 20), a);
  await cosign(await propose(tariff(25, start + 10)));
  expect(await refusal(b)).toBe('POLICY_STALE');
  await include();
  expect([await refusal(a), await refusal(b)]).toEqual(['ADMIN_SEQUENCE', 'POLICY_STALE']);
});

it("refuses an earlier release's file that would undo a change or be undone, but allows a deliberate return", async () => {
  await freshStart();
  await cosign(await propose(tariff(20, start + 10)));
  await include();
  const bare = ({ transaction }) => ({
    transaction: encodeDecreeFile({
      transactions: decodeDecreeFile(transaction).transactions.slice(-1),
      earlier: [],
      basis: NO_BASIS,
    }),
  });
  expect(await refusal(bare(await propose(fee(100, start + 5))))).toBe('POLICY_STALE');
  const back = await propose(tariff(16, start + 20));
  expect(await refusal(bare(back))).toBe('POLICY_STALE');
  await cosign(back);
  await include();
  expect(await termsAt(start + 20)).toEqual([16, 50]);
});

it('neither shows nor signs a file whose parts were rearranged to hide a tariff', async () => {
  await freshStart();
  const visible = await propose(fee(77, start + 10));
  const hidden = await propose(tariff(50, start + 10), visible);
  const [[first], [second]] = [visible, hidden].map(
    ({ transaction }) => decodeDecreeFile(transaction).transactions,
  );
  const files = [
    { transactions: [second, first], earlier: [], basis: NO_BASIS },
    { transactions: [second], earlier: [first], basis: NO_BASIS },
  ];
  for (const transaction of files.map(encodeDecreeFile)) {
    for (const method of ['regulator_review', 'regulator_cosign']) {
      expect((await regulator(1).fail(method, { transaction })).message).toContain('this file was altered');
    }
  }
});
