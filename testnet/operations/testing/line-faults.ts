/** Injects faults that close no socket into a hosted testnet, and times the recovery. */
import { setTimeout as delay } from 'node:timers/promises';
import { type HostedNode, type HostedTestnet, matchHost, waitForOneTip } from './hosted-testnet.ts';
import { waitUntil } from './routed-community.ts';

const readTip = async (node: HostedNode): Promise<string> => (await node.call('chain_getInfo')).hash;

/**
 * Returns the seconds until every victim has the reference's tip again. The reference must first gain two blocks, so
 * that a tip from before the fault does not count.
 */
export async function timeRecovery(reference: HostedNode, victims: readonly HostedNode[]): Promise<number> {
  const fromMs = performance.now();
  const { height } = await reference.call('chain_getInfo');
  await waitUntil(
    'two blocks',
    async () => (await reference.call('chain_getInfo')).height >= height + 2,
    500,
  );

  await Promise.all(victims.map((victim) => waitForOneTip([reference, victim])));
  return Math.round((performance.now() - fromMs) / 100) / 10;
}

/** Drops all packets of the victims for that long, and until they have missed a block. */
export async function holdBlackHole(
  { internet, nodes: [reference] }: HostedTestnet,
  victims: readonly HostedNode[],
  seconds: number,
): Promise<void> {
  await internet.drop(...victims.flatMap(matchHost));
  await delay(seconds * 1000);

  for (const victim of victims) {
    await waitUntil(
      `${victim.name} falls behind`,
      async () => (await readTip(victim)) !== (await readTip(reference!)),
    );
  }
  await internet.drop();
}

/** How often the node has given up a peer. */
export const countLostPeers = (node: HostedNode): number => node.readLog().split('"peer down"').length - 1;

/** The dialling ends of the node's connections to peers, as `ADDRESS:PORT`. */
export async function listConnections({ machine }: HostedNode): Promise<string[]> {
  const table = await machine.run('ss', '-Htn', 'state', 'established', '( sport = 4001 or dport = 4001 )');
  return (table.match(/[\d.]+:\d+/g) ?? []).filter((end) => !end.endsWith(':4001')).sort();
}

/** Drops the packets of the victims' open connections, as a router does that has forgotten them. New ones work. */
export async function dropConnections(
  { internet }: HostedTestnet,
  victims: readonly HostedNode[],
): Promise<void> {
  const ends = new Set((await Promise.all(victims.map(listConnections))).flat());
  const matches = [...ends]
    .map((end) => end.split(':'))
    .flatMap(([address, port]) => [
      `ip saddr ${address} tcp sport ${port}`,
      `ip daddr ${address} tcp dport ${port}`,
    ]);
  await internet.drop(...matches);
}
