import { describe, expect, it } from 'vitest';
import { accountSigner, ask, bid, contract } from '../../../chain/market/testing/helpers.ts';
import { connectionLimitWh } from '../../../chain/market/windows.ts';
import { contractTermsOf } from '../../../home/agent/bargaining.ts';
import { genesisOf, tipState } from '../../access/node-access.ts';
import { watchOwnerWrites } from '../../roles/member/owner-writes.ts';
import { createSealedOrders } from '../../roles/member/sealed-orders.ts';
import { checkWrites } from '../../warnings/dropped-writes.ts';
import { startWritingNode } from '../testing/writing-node.ts';

const SEALED = { sealedOrders: true, revealWindowMs: 6000, depositNanoEur: 100_000_000n };
const OWN = { step: 0, account: 3, limit: 1000 };

const sale = (energyWh) => contract({ step: 0, seller: 3, buyer: 1, energyWh, price: 1000 });
const purchase = (energyWh) => contract({ step: 0, seller: 1, buyer: 3, energyWh, price: 1000 });

async function openHome(isSealed, given = {}) {
  const node = await startWritingNode({ ...given, ...(isSealed && { params: SEALED }) });
  const { access } = node;
  const genesis = genesisOf(access);
  const file = { load: () => [], save() {} };
  if (isSealed)
    access.sealed = createSealedOrders({ genesis, file, salt: (length) => new Uint8Array(length) });

  const recorded = [];
  const recorder = { onRefused: ({ kind, code }) => kind === 'withheld' && recorded.push(code) };
  const owner = watchOwnerWrites({ core: () => access.core, sealed: access.sealed, recorder }, 3);
  const { connectionW, creditLimitNanoEur } = genesis.members[3];

  return {
    ...node,
    owner,
    limitWh: connectionLimitWh(genesis, connectionW),
    /** The price at which 1 kWh takes the whole credit. */
    dearest: Number(creditLimitNanoEur / 1000n),
    check: (body, signed = []) => owner.findConflict(body, signed.map(contractTermsOf)) && recorded.pop(),
    buy: (change) =>
      node.call('market_submitOrder', {
        side: 'buy',
        step: 0,
        energyWh: 1000,
        limitMicroEurPerKwh: 1000,
        ...change,
      }),
  };
}

describe.each([
  ['open and waiting', false, 0],
  ['open and mined', false, 1],
  ['sealed and waiting', true, 0],
  ['sealed and mined', true, 1],
])("an owner's order that is %s", (_, isSealed, blocks) => {
  it("keeps its side and its capacity from the agent's orders and contracts", async () => {
    const { buy, mine, check, owner, limitWh } = await openHome(isSealed);
    expect([owner.sumOrderedWh(0), check(sale(10))]).toEqual([0, null]);
    await buy();
    await mine(blocks);

    expect([0, 1].map(owner.sumOrderedWh)).toEqual([1000, 0]);
    for (const body of [ask({ ...OWN, energyWh: 10 }), sale(10)])
      expect(check(body)).toBe('ORDER_BOTH_SIDES');
    for (const build of [(energyWh) => bid({ ...OWN, energyWh }), purchase])
      expect([check(build(limitWh - 1000)), check(build(limitWh - 999))]).toEqual([null, 'ORDER_ENERGY']);
    expect(check(bid({ ...OWN, energyWh: limitWh - 1000 }), [purchase(1)])).toBe('ORDER_ENERGY');
  });

  it('is not subtracted once cancelled, but keeps its side until a block has the cancellation', async () => {
    const { buy, call, mine, check, owner } = await openHome(isSealed);
    const { id } = await buy();
    await mine(blocks);
    await call('market_cancelOrder', { id });

    expect([owner.sumOrderedWh(0), check(sale(10))]).toEqual([0, 'ORDER_BOTH_SIDES']);
  });

  it('keeps its credit from a trade in another step', async () => {
    const { buy, mine, check, dearest } = await openHome(isSealed);
    const later = bid({ ...OWN, step: 1, energyWh: 1000, limit: 0.6 * dearest });
    expect(check(later)).toBe(null);

    await buy({ limitMicroEurPerKwh: 0.6 * dearest });
    await mine(blocks);
    expect(check(later)).toBe('ORDER_CREDIT');
  });
});

it('refuses a sealed order against a contract that only its partner has yet', async () => {
  const { buy, access } = await openHome(true);
  access.agent = { listUnminedContracts: () => [contractTermsOf(sale(10))] };
  await expect(buy()).rejects.toThrow('ORDER_BOTH_SIDES');
});

it.each([
  ['the node was off or behind', false],
  ['no block included the reveal', true],
])('announces the lost deposit of a sealed order if %s', async (cause, reveals) => {
  const { buy, mine, access, sign } = await openHome(true);
  const { id } = await buy();
  await mine(1);
  expect(checkWrites(access)).toEqual([]);

  for (let block = 0; block < 20; block++) {
    for (const reveal of reveals ? access.sealed.reveals(access.core, 3) : [])
      await access.submit(sign(reveal));
    await mine(1, []);
  }

  expect(tipState(access).account(3).debitNanoEur).toBe(SEALED.depositNanoEur);
  const text = `order ${id.slice(0, 12)} for step 0 was not revealed (${cause}), and lost its deposit of 0.10 EUR`;
  expect(checkWrites(access)).toMatchObject([
    { code: 'WRITE_DROPPED', message: expect.stringContaining(text) },
  ]);
});

it('warns of a window that its own clock has closed, where the sync status refuses nothing', async () => {
  const { buy, now, access } = await openHome(false, { miners: 1 });
  access.config.member = 0;
  access.signer = accountSigner(0);

  now.wallMs += 23_999;
  expect((await buy()).warnings).toBeUndefined();

  now.wallMs += 1;
  expect((await buy()).warnings).toEqual([expect.stringContaining('step 0 is about to close')]);
});

it.each([false, true])(
  'takes an order for an unopened step that a pending payment covers; sealed: %s',
  async (isSealed) => {
    const { buy, call, mine, dearest } = await openHome(isSealed);
    const dear = { step: 1, limitMicroEurPerKwh: dearest + 4_000_000 };
    await expect(buy(dear)).rejects.toThrow('ORDER_CREDIT');

    const entries = [{ kind: 'payment', account: 'p-0003', amountNanoEur: '5000000000', reference: 'a' }];
    await call('regulator_propose', { action: { kind: 'post', entries } });
    await expect(buy({ ...dear, step: 0 })).rejects.toThrow('ORDER_CREDIT');
    await expect(buy({ ...dear, limitMicroEurPerKwh: dearest + 5_000_001 })).rejects.toThrow('ORDER_CREDIT');

    const { id, warnings } = await buy(dear);
    await mine(11);
    expect(warnings).toEqual([expect.stringContaining('unless a payment is mined before step 1 opens')]);
    expect((await call('tx_get', { id })).blockHeight).toBeGreaterThan(0);
  },
);
