import { expect, test } from 'vitest';
import { withTestnet } from 'wattmesh/testnet';

test('two neighbours trade', { timeout: 120_000 }, async () => {
  await withTestnet({ miners: 1, prosumers: 1, agents: false, singleProcess: true }, async (net) => {
    const seller = net.node('n01');
    const buyer = net.node('n02');

    const order = { step: 0, energyWh: 400 };
    await seller.call('market_submitOrder', { ...order, side: 'sell', limitMicroEurPerKwh: 100_000 });
    await buyer.call('market_submitOrder', { ...order, side: 'buy', limitMicroEurPerKwh: 200_000 });
    await net.advance({ steps: 1 });

    const sold = await seller.call('prosumer_getStatement', { id: seller.name });
    const bought = await buyer.call('prosumer_getStatement', { id: buyer.name });
    expect(sold.lines).toContainEqual(expect.objectContaining({ ...order, kind: 'auction-sale' }));
    expect(bought.lines).toContainEqual(expect.objectContaining({ ...order, kind: 'auction-purchase' }));
    await net.check({ awaitWrites: true, assert: true });
  });
});
