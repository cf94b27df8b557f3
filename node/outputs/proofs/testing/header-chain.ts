import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { checkProofText } from '../../../chain/protocol/proof-check.ts';
import type { FinalityProof } from '../../../chain/protocol/proof-file.ts';
import { proveFinality } from '../../../daemon/store/chain/finality-proofs.ts';
import { createSignedChain } from './signed-chain.ts';

export function chainOf(version: number, depth?: number) {
  const chain = createSignedChain(version, depth);
  const check = (node: HeaderNode, proof?: FinalityProof, checkpoints?: string[]) =>
    checkProofText(chain.fileOf(node, proof), chain.proofRules(checkpoints));
  return {
    ...chain,
    check,
    forge: (node: HeaderNode, nodes: HeaderNode[]) => check(node, chain.evidence(nodes)),
    prove: (node: HeaderNode, tip: HeaderNode) =>
      proveFinality(chain.rules.genesis, node, tip) as FinalityProof,
  };
}
