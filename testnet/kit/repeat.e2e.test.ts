/** What a seed repeats in a testnet without agents. */
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { startTestnet } from './index.ts';

beforeAll(build);

/** The seller has a battery. */
async function runSale({ isTraded, singleProcess, steps = 1 }) {
  const net = await startTestnet({ miners: 1, prosumers: 2, agents: false, warmUpDays: 0, singleProcess });
  onTestFinished(net.close);
  const [seller, buyer] = [net.node('n02'), net.node('n03')];

  if (isTraded) {
    const order = { step: 0, energyWh: 400 };
    await seller.call('market_submitOrder', { ...order, side: 'sell', limitMicroEurPerKwh: 100_000 });
    await buyer.call('market_submitOrder', { ...order, side: 'buy', limitMicroEurPerKwh: 200_000 });
  }
  await net.advance({ steps });

  const { lines, readings } = await seller.call('prosumer_getStatement', {
    id: 'n02',
    fromStep: 0,
    toStep: 0,
  });
  const { warnings } = await seller.call('node_info');
  await net.close();

  return {
    bill: lines.map(({ kind, energyWh, amountNanoEur }) => [kind, energyWh, amountNanoEur]),
    flow: [readings[0].importWh, readings[0].exportWh],
    warnings,
  };
}

it('gives one bill for the same trades, steers no battery and raises no warning', async () => {
  const idle = await runSale({ isTraded: false, singleProcess: true });
  // A battery without a plan is reported after more than three steps.
  const first = await runSale({ isTraded: true, singleProcess: true, steps: 6 });
  expect.soft(first.flow).toEqual(idle.flow);
  expect(first.warnings).toEqual([]);

  const second = await runSale({ isTraded: true, singleProcess: false });
  expect(first.bill).toContainEqual(['auction-sale', 400, expect.any(String)]);
  expect(second.bill).toEqual(first.bill);
});
