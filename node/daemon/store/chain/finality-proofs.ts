/** Collects the headers that show a block to be final; `consensus/finality-proof.ts` checks them. */
import { finalityOf } from '../../../chain/consensus/finality.ts';
import { mayHideLargerQuorum } from '../../../chain/consensus/finality-proof.ts';
import { ancestorAt, type HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { heightOf, listChangesUpTo, pendingSets } from '../../../chain/consensus/miner-set.ts';
import { ifReadable } from '../../../chain/core/header-archive.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { FINALITY_DEPTH_GINDEX, MINERS_GINDEX, proveGenesis } from '../../../chain/protocol/proof.ts';
import type { FinalityProof } from '../../../chain/protocol/proof-file.ts';
import { type Genesis, Miners, SignedHeader } from '../../../chain/protocol/types.ts';

/** Keeps a response under 7 MB. Only a long stall of finality or hundreds of miner changes need more. */
export const MAX_FINALITY_HEADERS = 8192;

type MissingFinality = 'not-final' | 'headers-not-kept';

interface PageRequest {
  readonly node: HeaderNode;
  /** The tip of the main chain. */
  readonly tip: HeaderNode;
  /** Height of the last header of the previous page, or of a lower block's proof; 0 at first. */
  readonly after: number;
  readonly maxHeaders: number;
}

interface FinalityPage {
  readonly proof: FinalityProof;
  readonly lastHeight: number;
  readonly isComplete: boolean;
}

/** `tip` is the tip of the main chain. Returns the reason if there is no proof. */
export function proveFinality(
  genesis: Genesis,
  node: HeaderNode,
  tip: HeaderNode,
  maxHeaders = Number.POSITIVE_INFINITY,
): FinalityProof | MissingFinality | 'too-long' {
  const page = readFinalityPage(genesis, { node, tip, after: 0, maxHeaders });
  if (typeof page === 'string') return page;

  return page.isComplete ? page.proof : 'too-long';
}

export function readFinalityPage(genesis: Genesis, request: PageRequest): FinalityPage | MissingFinality {
  const selected = ifReadable(() => selectHeaders(genesis, request)) ?? 'headers-not-kept';
  if (typeof selected === 'string') return selected;

  const { nodes, isComplete } = selected;
  const proof = {
    miners: encode(Miners, genesis.miners),
    minersBranch: proveGenesis(genesis, MINERS_GINDEX).branch,
    depth: genesis.params.finalityDepth,
    depthBranch: proveGenesis(genesis, FINALITY_DEPTH_GINDEX).branch,
    headers: nodes.map(({ signed }) => encode(SignedHeader, signed)),
  };

  return { proof, lastHeight: nodes.at(-1)?.height ?? request.after, isComplete };
}

/** Selects the headers from each earlier miner change until it is in force, then from the block until it is final. */
function selectHeaders(
  genesis: Genesis,
  { node, tip, after, maxHeaders }: PageRequest,
): { nodes: HeaderNode[]; isComplete: boolean } | 'not-final' {
  const finality = finalityOf(genesis);
  const { finalHeight, minerSchedule } = finality;
  if (finalHeight(tip) < node.height || ancestorAt(tip, node.height)?.idHex !== node.idHex)
    return 'not-final';

  const starts = [...listChangesUpTo(minerSchedule(node).decreed).map(heightOf), node.height];
  const findNextHeight = (last: HeaderNode): number | null => {
    if (last.height >= node.height) return finalHeight(last) >= node.height ? null : last.height + 1;

    const isInsideRun = pendingSets(minerSchedule(last)).length > 0 || mayHideLargerQuorum(finality, last);
    return isInsideRun ? last.height + 1 : starts.find((start) => start > last.height)!;
  };

  const nodes: HeaderNode[] = [];
  let height = after === 0 ? starts[0]! : findNextHeight(ancestorAt(tip, Math.min(after, tip.height))!);
  while (height !== null && nodes.length < maxHeaders) {
    const next = ancestorAt(tip, height)!;
    nodes.push(next);
    height = findNextHeight(next);
  }

  return { nodes, isComplete: height === null };
}
