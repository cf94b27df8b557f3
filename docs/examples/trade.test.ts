import { expect, onTestFinished, test } from 'vitest';
import { startTestnet } from 'wattmesh/testnet';

test('two neighbours trade', { timeout: 120_000 }, async () => {
  const net = await startTestnet({ miners: 1, prosumers: 4, agents: false, singleProcess: true });
  onTestFinished(net.close);
  const [seller, buyer] = [net.node('n02'), net.node('n03')];

  const order = { step: 0, energyWh: 400 };
  await seller.call('market_submitOrder', { ...order, side: 'sell', limitMicroEurPerKwh: 100_000 });
  await buyer.call('market_submitOrder', { ...order, side: 'buy', limitMicroEurPerKwh: 200_000 });
  await net.advance({ steps: 1 });

  const sold = await seller.call('prosumer_getStatement', { id: seller.name });
  const bought = await buyer.call('prosumer_getStatement', { id: buyer.name });
  expect(sold.lines).toContainEqual(expect.objectContaining({ ...order, kind: 'auction-sale' }));
  expect(bought.lines).toContainEqual(expect.objectContaining({ ...order, kind: 'auction-purchase' }));
});
