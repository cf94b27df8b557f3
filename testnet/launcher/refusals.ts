/** Asks a testnet's nodes which refused blocks they warn of. */
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import {
  groupRefusals,
  type NodeRefusal,
  type TestnetRefusal,
} from '../../node/daemon/testnet-support/refusals.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import type { NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';

const ANSWER_LIMIT_MS = 4000;

async function askNode({ name, url }: NodeAddress): Promise<NodeRefusal[]> {
  try {
    const refused = await clientOf({ url, timeoutMs: ANSWER_LIMIT_MS }).call('chain_getRefusedBlocks');
    return refused.flatMap((each) => (each.warns && each.source === 'peer' ? { ...each, node: name } : []));
  } catch (error) {
    // The status shows a silent node itself.
    if (error instanceof WattmeshError) return [];
    throw error;
  }
}

export async function askRefusals(
  addresses: readonly NodeAddress[],
  manifest: Manifest,
): Promise<TestnetRefusal[]> {
  const answers = await Promise.all(addresses.filter(({ isLight }) => !isLight).map(askNode));
  return groupRefusals(answers.flat(), manifest.nodes);
}
