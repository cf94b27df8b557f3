import { currencyOf } from '../protocol/locale.ts';
import type { RpcClient } from '../rpc/client.ts';
import type { NodeOptions } from './options.ts';

/** Finds the node that the options select. Loads the RPC client on demand, so that `--help` starts quickly. */
export async function connectToNode(options: NodeOptions) {
  return (await import('./target.ts')).findNode(options);
}

/** The currency of a node's community, and its time zone if the chain names one. */
export async function nodeLocale(client: RpcClient) {
  const info = await client.call('node_info');
  return { currency: currencyOf(info), timeZone: info.timeZone };
}
