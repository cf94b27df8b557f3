/** Typical uses of what 0.6.0 added. This file compiles against that release; never edit it to make a test pass. */
import type { Client } from 'wattmesh';
import type { Scenario } from 'wattmesh/testnet';

export async function withdraw(client: Client): Promise<number> {
  const { id, step } = await client.call('market_submitOrder', {
    side: 'buy',
    energyWh: 400,
    limitMicroEurPerKwh: 150_000,
    requestId: 'evening-order',
  });
  await client.call('market_cancelOrder', { id });

  const { items } = await client.call('market_listOrders', { step });
  return items.filter(({ canCancel, state }) => canCancel || state === 'filled').length;
}

export const scenario: Scenario = { name: 'one-block', run: (net) => net.advance({ blocks: 1 }) };
