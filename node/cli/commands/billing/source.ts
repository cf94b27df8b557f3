/** Tells the user whether a billing command works from files or from a node. */

import { WattmeshError } from '../../../platform/util/errors.ts';
import { connectToNode } from '../../connect.ts';
import type { NodeOptions } from '../../options.ts';
import { printLine } from '../../output.ts';
import type { Target } from '../../target.ts';

export function noteFiles({ json }: { json: boolean }, reason: string): void {
  if (!json) printLine(`Working from files: ${reason}`);
}

/** For a command that uses a node only if an option names one. */
export function noteNoNode(args: { json: boolean }): void {
  const ignored = process.env.WATTMESH_RPC ? '; WATTMESH_RPC alone does not name one' : '';
  noteFiles(args, `no node is named with --data-dir, --rpc or --node${ignored}`);
}

export async function findBillingNode(args: NodeOptions): Promise<Target> {
  const node = await connectToNode(args).catch((cause: unknown) => {
    const isNamed = (args.rpc ?? args['data-dir'] ?? args.node ?? args.dir) !== undefined;
    if (isNamed || !(cause instanceof WattmeshError) || cause.code !== 'NODE_NONE') throw cause;

    // The usual advice to start a testnet does not help a bookkeeper.
    const remedy = 'if the community has a chain, name its node with --data-dir or --rpc';
    throw new WattmeshError({ code: cause.code, message: cause.message, remedy, cause });
  });

  if (!args.json) printLine(`Working from the node at ${node.url}`);
  return node;
}
