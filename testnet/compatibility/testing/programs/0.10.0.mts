/** Typical uses of what 0.10.0 added. */
import type { Testnet, TestnetVerdict } from 'wattmesh/testnet';

export async function listDropped(net: Testnet): Promise<string[]> {
  const options: Parameters<Testnet['check']>[0] = { awaitWrites: true };
  const { droppedWrites }: TestnetVerdict = await net.check.call(net, options);
  return droppedWrites.map(({ id, node, reason }) => `${id.slice(0, 8)} on ${node.trim()}: ${reason.trim()}`);
}

export const checkAfterHeal = (net: Testnet) => net.heal().then(net.check);
export const checkAfterStep = (net: Testnet) => net.advance({ steps: 1 }).then(net.check);
