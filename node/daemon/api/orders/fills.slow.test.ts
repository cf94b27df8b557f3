import { expect, it, vi } from 'vitest';
import { ask, bid, cancel, sealed } from '../../../chain/market/testing/helpers.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import { startWritingNode } from '../testing/writing-node.ts';

const MEMBERS = [0, 1, 2, 3, 4, 5];

/** Each member has up to three orders on one side, and cancels some. */
function drawStep(rng, step) {
  const bodies = MEMBERS.flatMap((account) => {
    const place = rng.below(2) === 0 ? bid : ask;
    return Array.from({ length: rng.below(4) }, (_, sequence) => [
      place({ step, account, sequence, energyWh: 50 + rng.below(400), limit: 110_000 + rng.below(150_000) }),
      ...(rng.below(5) === 0 ? [cancel(step, account, sequence)] : []),
    ]).flat();
  });
  return { bodies, flowsWh: MEMBERS.map(() => rng.below(800) - 400) };
}

it.each([5, 6, 7])("gives each order the fill of its statement's lines, on protocol %i", async (version) => {
  const rng = createRng(BigInt(version));
  const steps = Array.from({ length: 8 }, (_, step) => drawStep(rng, step));
  const { call } = plannedChain(steps, { version });
  const states = new Set();

  for (const account of MEMBERS) {
    const member = `p-000${account}`;
    const { items } = await call('market_listOrders', { member, limit: 100 });
    const { lines } = await call('prosumer_getStatement', { id: member });

    for (const step of steps.keys()) {
      const sum = (rows, field) =>
        rows.filter((row) => row.step === step).reduce((total, row) => total + row[field], 0);
      const traded = lines.filter(({ kind }) => kind.startsWith('auction-'));
      expect(sum(items, 'filledWh')).toBe(sum(traded, 'energyWh'));
    }

    for (const { state, filledWh, energyWh } of items) {
      states.add(state);
      if (state === 'cancelled') continue;
      expect(filledWh).toBeLessThanOrEqual(energyWh);
      expect(state).toBe({ 0: 'unfilled', [energyWh]: 'filled' }[filledWh] ?? 'partly-filled');
    }
  }

  expect([...states].sort()).toEqual(['cancelled', 'filled', 'partly-filled', 'unfilled']);
});

it('finds a reveal that was mined after the delivery began', async () => {
  // With a single miner, the clearing waits for the end of the reveal window.
  const node = await startWritingNode({ miners: 1, params: { sealedOrders: true, revealWindowMs: 12_000 } });
  const { genesisRoot } = node.access.core.chain.rules;
  const terms = { step: 0, energyWh: 300, limit: 200_000 };
  const [buy, sell, hidden] = [
    bid({ ...terms, account: 0 }),
    ask({ ...terms, account: 1 }),
    ask({ ...terms, account: 2 }),
  ].map((order) => sealed(genesisRoot, order));
  await node.mine(1, [buy.commit, sell.commit, hidden.commit]);

  const { deliveryFromMs } = await node.call('market_getStep', { step: 0 });
  while (node.access.core.clockMs() < deliveryFromMs) await node.mine(1, []);
  await node.mine(1, [buy.reveal, sell.reveal]);
  await node.mine(12, []);

  const list = async (member) => (await node.call('market_listOrders', { member })).items;
  expect(await list('p-0000')).toMatchObject([{ state: 'filled', filledWh: 300 }]);
  expect(await list('p-0002')).toMatchObject([{ state: 'unfilled', note: 'it was not revealed' }]);
});

it('judges an order by one tip, although its reveal and clearing arrive during the call', async () => {
  const node = await startWritingNode({ miners: 1, params: { sealedOrders: true, revealWindowMs: 12_000 } });
  const { core, store } = node.access;
  const terms = { step: 0, energyWh: 300, limit: 200_000 };
  const [buy, sell] = [bid({ ...terms, account: 0 }), ask({ ...terms, account: 1 })].map((order) =>
    sealed(core.chain.rules.genesisRoot, order),
  );
  await node.mine(1, [buy.commit, sell.commit]);

  const { deliveryFromMs } = await node.call('market_getStep', { step: 0 });
  while (core.clockMs() < deliveryFromMs) await node.mine(1, []);

  const readHeights = store.index.heights;
  vi.spyOn(store.index, 'heights').mockImplementationOnce(async (...range) => {
    await node.mine(1, [buy.reveal, sell.reveal]);
    await node.mine(12, []);
    return readHeights(...range);
  });

  const list = () => node.call('market_listOrders', { member: 'p-0000', step: 0 });
  const { height } = core.chain.tip();
  expect(await list()).toMatchObject({ items: [{ state: 'clearing' }], asOf: { height } });
  expect((await list()).items).toMatchObject([{ state: 'filled', filledWh: 300 }]);
});
