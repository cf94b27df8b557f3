/** Typical uses of what 0.7.0 added. This file compiles against that release; never edit it to make a test pass. */
import type { Client } from 'wattmesh';

export async function orderOnce(client: Client): Promise<string[]> {
  const { repeated, warnings = [] } = await client.call('market_submitOrder', {
    side: 'buy',
    energyWh: 400,
    limitMicroEurPerKwh: 150_000,
    requestId: 'evening-order',
  });
  return repeated ? [] : warnings.map((warning) => JSON.stringify(warning));
}

export const readKnownHomes = (client: Client) => client.call('community_getOverview', { partial: true });
