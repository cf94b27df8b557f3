import type { NodeOptions } from './options.ts';

/** Finds the node that the options select. Loads the RPC client on demand, so that `--help` starts quickly. */
export async function connectToNode(options: NodeOptions) {
  return (await import('./target.ts')).findNode(options);
}
