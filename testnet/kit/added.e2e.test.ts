import { expect, it, onTestFinished } from 'vitest';
import { build, wattmesh } from '../testing/daemon.ts';
import { startTestnet } from './index.ts';

it('a node from "testnet add" bridges no partition, and a contract is submitted once', {
  timeout: 600_000,
}, async () => {
  await build();
  const net = await startTestnet({
    miners: 1,
    prosumers: 1,
    agents: false,
    warmUpDays: 0,
    singleProcess: true,
  });
  onTestFinished(net.close);

  const { id } = await net.contract({
    seller: 'n02',
    buyer: 'n01',
    energyWh: 50,
    priceMicroEurPerKwh: 150_000,
  });
  const outboxes = await Promise.all(['n01', 'n02'].map((name) => net.node(name).call('tx_getOutbox')));
  expect(outboxes.map(({ items }) => items.some((each) => each.id === id))).toEqual([false, true]);

  const { code, err } = await wattmesh('testnet', 'add', '--dir', net.dir);
  expect(code, err).toBe(0);
  expect(await net.node('x01').call('node_info')).toMatchObject({ name: 'x01' });
  expect((await wattmesh('testnet', 'history', '--dir', net.dir)).out).toMatch(
    /^(?!.*exited).*x01 +started/s,
  );
  const { height } = await net.advance({ blocks: 20 });

  await net.partition([['n01']]);
  await net.advance({ blocks: 10 });
  for (const name of ['x01', 'n02'])
    expect(await net.node(name).call('chain_getInfo')).toMatchObject({ height });

  await net.heal();
  expect((await net.check()).checks.filter(({ ok }) => !ok)).toEqual([]);
});
