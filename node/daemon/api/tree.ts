/** Handler of `chain_getTree`. */
import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { identifyBlock } from './blocks.ts';
import { blocksFrom } from './history/branch.ts';
import { asOf, type Queries } from './queries.ts';

export function getTree({ access }: Queries, { depth }: Params<'chain_getTree'>): Result<'chain_getTree'> {
  const { chain } = access.core;
  const row = (node: HeaderNode, mainChain: boolean) => ({
    ...identifyBlock(node),
    mainChain,
    invalid: chain.isInvalid(node.idHex),
  });

  const from = Math.max(1, chain.tip().height - depth + 1);
  const main = Array.from(blocksFrom(chain, from), (node) => row(node, true));
  const side = chain.sideBlocks().filter((node) => node.height >= from);
  const items = [...main, ...side.map((node) => row(node, false))];
  items.sort((a, b) => a.height - b.height || Number(b.mainChain) - Number(a.mainChain));
  return { items, finalHeight: chain.finalOnDisk().height, asOf: asOf(access) };
}
