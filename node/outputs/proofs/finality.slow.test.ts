import { describe, expect, it } from 'vitest';
import { encodeConflicts } from '../../chain/consensus/conflicts.ts';
import { finalityOf } from '../../chain/consensus/finality.ts';
import { ancestorAt, type HeaderNode } from '../../chain/consensus/header-chain.ts';
import type { FinalityProof } from '../../chain/protocol/proof-file.ts';
import { chainOf } from './testing/header-chain.ts';

describe('across miner changes', () => {
  const { genesisNode, rules, extend, change, prove } = chainOf(6);

  it('agrees with a full node on the first header at which each block is final', () => {
    const { finalHeight, minerSchedule } = finalityOf(rules.genesis);
    const changes = { 10: { add: 10 }, 12: { add: 11 }, 90: { remove: 2 }, 150: { remove: 4, add: 2 } };
    let last = genesisNode;
    for (let height = 1, seed = 7; height <= 220; height++) {
      seed = (seed * 48_271) % 2_147_483_647;
      const { miners } = minerSchedule(last).inForce;
      const author = miners[seed % miners.length]!.member;
      const against = seed % 7 === 0 ? [{ after: height - 6, upTo: height - 2 }] : [];
      last = changes[height]
        ? change(last, author, changes[height])
        : extend(last, author, { conflicts: encodeConflicts(height, against) });
    }
    expect(minerSchedule(last).inForce).toBe(minerSchedule(last).decreed);
    const unsigned = { ...chainOf(6).proofRules(), verifier: { verify: () => true } };
    const isShown = (node: HeaderNode, proof: FinalityProof) =>
      unsigned.checkFinality(proof, rules.genesisRoot, unsigned).finalIds.has(node.idHex);
    expect(finalHeight(last)).toBeGreaterThan(160);
    for (let height = 1; height <= finalHeight(last); height += 3) {
      const node = ancestorAt(last, height)!;
      const proof = prove(node, last);
      const cut = { ...proof, headers: proof.headers.slice(0, -1) };
      expect([height, isShown(node, proof), isShown(node, cut)]).toEqual([height, true, false]);
    }
  });
});
