/** Typical uses of what 0.8.0 added. This file compiles against that release; never edit it to make a test pass. */
import type { Client } from 'wattmesh';

export async function listAbsentMembers(client: Client): Promise<string[]> {
  const { warnings = [] } = await client.call('node_health');
  return warnings.flatMap(({ members = [] }) => members.map(({ id, problem }) => `${id}: ${problem}`));
}

export async function readChainTime(client: Client): Promise<number | undefined> {
  const { pacedClock } = await client.call('node_info');
  return pacedClock?.nowMs;
}

export const readDecisions = (client: Client, home: string) => client.call('prosumer_getDecisions', { home });
