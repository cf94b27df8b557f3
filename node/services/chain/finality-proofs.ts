/** Collects the headers that show a block to be final; `consensus/finality-proof.ts` checks them. */
import { finalityOf } from '../../consensus/finality.ts';
import { ancestorAt, type HeaderNode } from '../../consensus/header-chain.ts';
import { changesUpTo, heightOf, pendingSets } from '../../consensus/miner-set.ts';
import { ifReadable } from '../../core/header-archive.ts';
import { encode } from '../../protocol/codec.ts';
import { FINALITY_DEPTH_GINDEX, MINERS_GINDEX, proveGenesis } from '../../protocol/proof.ts';
import type { FinalityProof } from '../../protocol/proof-file.ts';
import { type Genesis, Miners, SignedHeader } from '../../protocol/types.ts';

/** Keeps an answer under 7 MB. Only a long stall of finality or hundreds of miner changes need more. */
export const MAX_FINALITY_HEADERS = 8192;

type MissingFinality = 'not-final' | 'headers-not-kept' | 'too-long';

/** `tip` is the tip of the main chain. Returns the reason if there is no proof. */
export function proveFinality(
  genesis: Genesis,
  node: HeaderNode,
  tip: HeaderNode,
  maxHeaders = MAX_FINALITY_HEADERS,
): FinalityProof | MissingFinality {
  const nodes = ifReadable(() => selectHeaders(genesis, node, tip, maxHeaders)) ?? 'headers-not-kept';
  if (typeof nodes === 'string') return nodes;
  return {
    miners: encode(Miners, genesis.miners),
    minersBranch: proveGenesis(genesis, MINERS_GINDEX).branch,
    depth: genesis.params.finalityDepth,
    depthBranch: proveGenesis(genesis, FINALITY_DEPTH_GINDEX).branch,
    headers: nodes.map(({ signed }) => encode(SignedHeader, signed)),
  };
}

/** Selects the headers from each earlier miner change until it is in force, then from the block until it is final. */
function selectHeaders(
  genesis: Genesis,
  node: HeaderNode,
  tip: HeaderNode,
  maxHeaders: number,
): HeaderNode[] | MissingFinality {
  const { finalHeight, minerSchedule } = finalityOf(genesis);
  if (finalHeight(tip) < node.height || ancestorAt(tip, node.height)?.idHex !== node.idHex)
    return 'not-final';
  const starts = [...changesUpTo(minerSchedule(node).decreed).map(heightOf), node.height];
  const nodes: HeaderNode[] = [];
  let height = starts[0]!;
  while (nodes.length < maxHeaders) {
    const next = ancestorAt(tip, height)!;
    nodes.push(next);
    if (finalHeight(next) >= node.height && height >= node.height) return nodes;
    const isInsideRun = height >= node.height || pendingSets(minerSchedule(next)).length > 0;
    height = isInsideRun ? height + 1 : starts.find((start) => start > next.height)!;
  }
  return 'too-long';
}
