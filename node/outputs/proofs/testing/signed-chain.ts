/** Chains of signed headers without work, and proof files for them. Every block has the genesis state. */
import { NO_CONFLICTS } from '../../../chain/consensus/conflicts.ts';
import { finalityOf } from '../../../chain/consensus/finality.ts';
import { createProofRules } from '../../../chain/consensus/finality-proof.ts';
import { type HeaderNode, linkHeader } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, signHeader } from '../../../chain/consensus/testing/helpers.ts';
import { accountSigner } from '../../../chain/market/testing/helpers.ts';
import { applyMinerChange, NO_KEY } from '../../../chain/protocol/authorities.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { encodeSignal } from '../../../chain/protocol/miner-signal.ts';
import {
  FINALITY_DEPTH_GINDEX,
  MINERS_GINDEX,
  proveGenesis,
  proveState,
} from '../../../chain/protocol/proof.ts';
import type { ProofRules } from '../../../chain/protocol/proof-check.ts';
import { type FinalityProof, proofFileToText } from '../../../chain/protocol/proof-file.ts';
import { type HeaderBody, Miners, Policy, SignedHeader } from '../../../chain/protocol/types.ts';
import { proveAuthors } from '../../../daemon/store/chain/author-proofs.ts';

const keyOf = (member?: number) => (member === undefined ? NO_KEY : accountSigner(member).publicKey);

/** Uses ten miners, so the quorum is seven. */
export function createSignedChain(version: number, finalityDepth = 1) {
  const made = createTestChain({ version, members: 12, miners: 10, params: { finalityDepth } });
  const { rules, genesisState } = made;
  const { genesis, genesisRoot } = rules;
  const { minerSchedule } = finalityOf(genesis);

  function extend(parent: HeaderNode, author: number, fields: Partial<HeaderBody> = {}): HeaderNode {
    const body = {
      ...parent.signed.header.body,
      height: parent.height + 1,
      parent: parent.id,
      author,
      conflicts: NO_CONFLICTS,
      ...fields,
    };
    return linkHeader(parent, signHeader(rules, { body, nonce: new Uint8Array(32) }));
  }

  return {
    ...made,
    extend,
    /** `count` blocks by these authors in turn. */
    grow(parent: HeaderNode, authors: readonly number[], count: number): HeaderNode {
      let tip = parent;
      for (let i = 0; i < count; i++) tip = extend(tip, authors[i % authors.length]!);
      return tip;
    },
    change(parent: HeaderNode, author: number, { add, remove }: { add?: number; remove?: number }) {
      const change = { oldKey: keyOf(remove), newKey: keyOf(add), member: add ?? 0 };
      return extend(parent, author, {
        conflicts: encodeSignal({ kind: 'change', ...change }),
        minersRoot: Miners.hashTreeRoot(applyMinerChange(minerSchedule(parent).decreed.miners, change)),
      });
    },
    recover: (parent: HeaderNode, author: number, checkpoint: HeaderNode) =>
      extend(parent, author, { conflicts: encodeSignal({ kind: 'recovery', checkpoint: checkpoint.id }) }),
    /** Presents any headers as a proof of finality, as a forger would. */
    evidence: (nodes: readonly HeaderNode[]): FinalityProof => ({
      miners: encode(Miners, genesis.miners),
      minersBranch: proveGenesis(genesis, MINERS_GINDEX).branch,
      depth: finalityDepth,
      depthBranch: proveGenesis(genesis, FINALITY_DEPTH_GINDEX).branch,
      headers: nodes.map(({ signed }) => encode(SignedHeader, signed)),
    }),
    /** A file that proves the policy after `node`. */
    fileOf(node: HeaderNode, finality?: FinalityProof): string {
      const place = { subject: 'policy', index: 0 } as const;
      const { gindex, branch } = proveState(node.signed.header, genesisState.tree(), place);
      const encoded = encode(Policy, genesisState.policy());
      return proofFileToText({
        genesisRoot,
        ...proveAuthors(genesis, [node]),
        headers: [encode(SignedHeader, node.signed)],
        tip: null,
        proofs: [{ subject: 'policy', height: node.height, gindex, branch, encoded }],
        ...(finality && { finality }),
      });
    },
    proofRules: (checkpoints: readonly string[] = []): ProofRules => ({
      ...createProofRules(rules.verifier, checkpoints),
      hasWork: () => true,
    }),
  };
}

/** The headers from `first` to `last`. */
export function span(first: HeaderNode, last: HeaderNode): HeaderNode[] {
  const nodes: HeaderNode[] = [];
  for (let node = last; node.height >= first.height; node = node.parent!) nodes.unshift(node);
  return nodes;
}
