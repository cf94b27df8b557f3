/** Proofs of finality: what an honest node exports, and what forgers can assemble. */
import { describe, expect, it } from 'vitest';
import { encodeConflicts } from '../../chain/consensus/conflicts.ts';
import { finalityOf } from '../../chain/consensus/finality.ts';
import { ancestorAt, markArchived } from '../../chain/consensus/header-chain.ts';
import { signHeader } from '../../chain/consensus/testing/helpers.ts';
import type { Chain } from '../../chain/core/chain.ts';
import { declareConflicts } from '../../chain/core/own-conflicts.ts';
import { encode } from '../../chain/protocol/codec.ts';
import { checkProofText, listWitnesses } from '../../chain/protocol/proof-check.ts';
import { Miners } from '../../chain/protocol/types.ts';
import { proveFinality } from '../../daemon/store/chain/finality-proofs.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { finalityLines, missingFinalityLines } from './finality-notes.ts';
import { chainOf } from './testing/header-chain.ts';
import { span } from './testing/signed-chain.ts';
import { requireFinal, requireProof } from './verify.ts';

const upTo = (count: number) => Array.from({ length: count }, (_, i) => i);
const TEN = upTo(10);
const REFUSED = { ok: false, check: 'finality' };

describe.each([5, 6])('on protocol %i', (version) => {
  const { genesisNode, rules, extend, grow, check, forge, prove, evidence, fileOf, proofRules } =
    chainOf(version);
  const block = extend(grow(genesisNode, TEN, 20), 3);
  const tip = grow(block, TEN, 30);

  it('needs two quorums of seven: fourteen blocks above, not thirteen', () => {
    const proof = prove(block, tip);
    expect(proof.headers).toHaveLength(15);
    expect(check(block, proof)).toMatchObject({ final: true, vouchedBy: [], facts: [{ final: true }] });
    expect(check(block, { ...proof, headers: proof.headers.slice(0, -1) })).toMatchObject({ final: false });
    expect(prove(block, ancestorAt(tip, block.height + 13)!)).toBe('not-final');
  });

  it('waits for the depth that the genesis sets', () => {
    const deep = chainOf(version, 20);
    const first = deep.extend(deep.genesisNode, 0);
    const proof = deep.prove(first, deep.grow(first, TEN, 30));
    expect(proof.headers).toHaveLength(21);
    expect(deep.check(first, { ...proof, headers: proof.headers.slice(0, -1) })).toMatchObject({
      final: false,
    });
    expect(deep.check(first, { ...proof, depth: 1 })).toMatchObject(REFUSED);
  });

  it('reports an invented block as signed by only its one miner', () => {
    const invented = extend(genesisNode, 3, { height: 87_000 });
    const proven = requireProof(fileOf(invented), rules.genesisRoot, proofRules());
    expect(proven).toMatchObject({ final: false, vouchedBy: [3], facts: [{ final: false, vouchedBy: 3 }] });
    expect(finalityLines(proven)[0]).toMatch(/NOT SHOWN TO BE FINAL: one miner vouches for it \(p-0003\)/);
    expect(() => requireFinal(proven)).toThrow(expect.objectContaining({ code: 'PROOF_INVALID' }));
  });

  it('counts the miners that built on a block which is not final', () => {
    const proven = requireProof(fileOf(block), rules.genesisRoot, proofRules());
    const [own] = proven.headers;
    const at = (above, author, vouchedBy?) => ({ height: block.height + above, author, vouchedBy });

    // An earlier header and one after a gap say nothing of it, and a later key is the word of its witness.
    const headers = [at(-1, 8), own, at(1, 4), at(2, 3), at(3, 11, 4), at(4, 5), at(6, 9)];
    expect(listWitnesses(headers, block.height)).toEqual([3, 4, 5]);
    expect(finalityLines({ ...proven, headers })[0]).toContain(
      'FINAL: 3 miners signed its block or built on it',
    );
    expect(() => requireFinal({ ...proven, headers })).toThrow('3 miners vouch for it');
  });

  it.each([1, 6, 7])('finalises a private branch of %i miners only if they are a quorum', (count) => {
    const invented = extend(block, 3, { timestampMs: 1 });
    const nodes = span(invented, grow(invented, upTo(count), 40));
    expect(forge(invented, nodes)).toMatchObject({ ok: true, final: count === 7 });
  });

  it('does not apply the finality of a real block to another block', () => {
    const twin = extend(block.parent!, 3, { timestampMs: 1 });
    const above = span(block, tip).slice(1);
    expect(check(twin, prove(block, tip))).toMatchObject({ final: false });
    expect(forge(twin, [twin, ...above])).toMatchObject(REFUSED);
    expect(forge(twin, [twin, ...above.slice(1)])).toMatchObject({ final: false });
    expect(prove(twin, tip)).toBe('not-final');
  });

  it('counts no vote of an author who signed against the block', () => {
    let last = block;
    for (const i of upTo(14)) {
      const against = i % 7 === 6 ? [{ after: block.height - 1, upTo: block.height }] : [];
      last = extend(last, i % 7, { conflicts: encodeConflicts(last.height + 1, against) });
    }
    expect(forge(block, span(block, last))).toMatchObject({ final: false });
  });

  it('refuses votes signed with another key, by a non-miner, or without work', () => {
    const nodes = span(block, tip);
    const impersonated = { ...tip, signed: signHeader(rules, tip.signed.header, 3) };
    expect(forge(block, [...nodes.slice(0, -1), impersonated])).toMatchObject(REFUSED);
    expect(forge(block, [...nodes, extend(tip, 11)])).toMatchObject(REFUSED);
    const lazy = { ...proofRules(), hasWork: ({ body }) => body.height !== tip.height };
    expect(checkProofText(fileOf(block, evidence(nodes)), lazy)).toMatchObject(REFUSED);
  });

  it('refuses a shorter list of founders, and repeated headers', () => {
    const miners = encode(Miners, rules.genesis.miners.slice(3, 4));
    expect(check(block, { ...evidence([block]), miners })).toMatchObject(REFUSED);
    expect(forge(block, [block, block])).toMatchObject(REFUSED);
  });
});

describe('across miner changes', () => {
  const { genesisNode, rules, extend, grow, change, recover, check, forge, prove } = chainOf(6);
  const replaced = change(grow(genesisNode, TEN, 5), 0, { remove: 9, add: 10 });
  const handover = grow(replaced, upTo(7), 14);
  const current = [...upTo(9), 10];
  const block = extend(grow(handover, current, 50), 10);
  const tip = grow(block, current, 30);

  it("proves a later miner's block with the handover and the block's own votes", () => {
    const proof = prove(block, tip);
    expect(proof.headers).toHaveLength(15 + 15);
    const proven = check(block, proof);
    expect(proven).toMatchObject({ final: true });
    expect(proven.headers[0]).not.toHaveProperty('vouchedBy');
    expect(check(block)).toMatchObject({ final: false, vouchedBy: [0] });
  });

  it('refuses a handover that is left out or cut short', () => {
    expect(forge(block, span(block, tip))).toMatchObject(REFUSED);
    expect(forge(block, [...span(replaced, handover.parent!), ...span(block, tip)])).toMatchObject(REFUSED);
  });

  it("does not count a departed miner towards six others' quorum", () => {
    const invented = extend(block, 9);
    const nodes = span(invented, grow(invented, [...upTo(6), 9], 20));
    expect(check(invented)).toMatchObject({ final: false, vouchedBy: [9] });
    expect(forge(invented, [...span(replaced, handover), ...nodes])).toMatchObject(REFUSED);
    expect(forge(invented, nodes)).toMatchObject(REFUSED);
  });

  it('does not count the smaller quorum on a branch where a removal never came into force', () => {
    const added = change(grow(genesisNode, TEN, 20), 0, { add: 10 });
    const eleven = grow(added, TEN, 20);
    const removal = change(grow(eleven, upTo(11), 44), 1, { remove: 10 });
    const cut = grow(grow(removal, [2, 3, 4, 5, 6, 7, 8, 9], 8), upTo(7), 7);
    const stranded = grow(cut, upTo(7), 28);
    const last = grow(stranded, upTo(7), 21);
    expect(finalityOf(rules.genesis).finalHeight(last)).toBeLessThan(removal.height);

    // The departing miner signs the missing vote, which no node sees.
    const handedOver = extend(cut, 10);
    const headers = [...span(added, eleven), ...span(removal, handedOver), ...span(stranded, last)];
    expect(forge(stranded, headers)).toMatchObject({ ok: true, final: false });

    const real = grow(handedOver, upTo(7), 40);
    expect(check(real, prove(real, grow(real, upTo(7), 21)))).toMatchObject({ final: true });
  });

  it("names the unproven quorum in an earlier release's export, which a new export proves", () => {
    const first = change(grow(genesisNode, TEN, 10), 0, { remove: 9 });
    const second = change(grow(first, upTo(9), 45), 0, { remove: 8 });
    const block = grow(second, upTo(8), 65);
    const tip = grow(block, upTo(8), 25);
    // Release baa75c9b ends each change as soon as it is in force.
    const untilInForce = (from) => {
      const headers = span(from, tip);
      const end = headers.findIndex(
        (node) => finalityOf(rules.genesis).minerSchedule(node).sinceHeight > from.height,
      );
      return headers.slice(0, end + 1);
    };
    const changes = [first, second].flatMap(untilInForce);

    const proven = forge(block, [...changes, ...span(block, tip)]);
    expect(proven).toMatchObject({ final: false, unprovenQuorum: { quorum: 6, miners: 8 } });
    expect(finalityLines(proven).join()).not.toContain('invented');
    expect(check(block, prove(block, tip))).toMatchObject({ final: true });

    // Without the votes of that quorum, the block still rests on one miner.
    const alone = forge(block, [...changes, ...span(block, grow(block, upTo(5), 25))]);
    expect(finalityLines(alone)[0]).toContain('could have invented');
  });

  it('does not count the smaller quorum on a dead branch of the miners who remain', () => {
    const { finalHeight, minerSchedule } = finalityOf(rules.genesis);
    const fork = [9, 8, 7, 6, 5, 4].reduce((parent, remove) => change(parent, 3, { remove }), genesisNode);
    const stranded = grow(fork, upTo(3), 120);
    const deadTip = grow(stranded, upTo(3), 9);
    const dead = span(fork, deadTip);

    // The other seven settle a block above the fork. Then the three return, and declare what a real miner would.
    let main = grow(grow(fork, [3], 2), [4, 5, 6, 7, 8, 9, 3], 14);
    expect(finalHeight(main)).toBeGreaterThan(fork.height);
    const chain = {
      rules,
      genesis: genesisNode,
      tip: () => main,
      mainChainAt: (height: number) => ancestorAt(main, height),
      node: (idHex: string) => dead.find((node) => node.idHex === idHex),
    } as unknown as Chain;
    const mineUpTo = (lastHeight: number) => {
      while (main.height < lastHeight) {
        const { miners } = minerSchedule(main).inForce;
        const { member } = miners[main.height % miners.length]!;
        const ownBlocks = dead
          .filter(({ author }) => author === member)
          .map(({ id, parent, height }) => ({ id, parent: parent!.id, height }));
        main = extend(main, member, { conflicts: declareConflicts(chain, ownBlocks) });
      }
    };

    mineUpTo(stranded.height - 2);
    const headers = [...span(ancestorAt(main, 1)!, main), ...span(stranded, deadTip)];
    expect(forge(stranded, headers)).not.toMatchObject({ final: true });

    mineUpTo(deadTip.height + 70);
    expect(minerSchedule(main).inForce.miners).toHaveLength(4);
  });

  it('does not let a minority add its own miners', () => {
    const seated = change(genesisNode, 3, { add: 11 });
    const alone = grow(seated, upTo(6), 30);
    expect(forge(seated, span(seated, alone))).toMatchObject({ final: false });
    expect(forge(seated, span(seated, grow(alone, [...upTo(6), 11], 20)))).toMatchObject(REFUSED);
  });

  it('follows a recovery only if the reader trusts its checkpoint', () => {
    const before = extend(genesisNode, 0);
    const checkpoint = change(grow(before, TEN, 14), 3, { remove: 9, add: 10 });
    const later = extend(recover(checkpoint, 10, checkpoint), 3);
    const last = grow(later, current, 20);
    for (const node of [checkpoint, later]) {
      const proof = prove(node, last);
      expect(check(node, proof)).toMatchObject({ final: false, untrustedCheckpoints: [checkpoint.id] });
      expect(check(node, proof, [before.idHex])).toMatchObject({ final: false });
      expect(check(node, proof, [checkpoint.idHex])).toMatchObject({ final: true, untrustedCheckpoints: [] });
    }
    expect(forge(before, span(before, last))).toMatchObject({ final: true });
  });

  it('reports why a node has no proof', () => {
    expect(proveFinality(rules.genesis, block, tip, 29)).toBe('too-long');
    const floor = ancestorAt(tip, block.height - 1)!;
    const pruned = extend(floor, 1);
    const prunedTip = grow(pruned, current, 20);
    finalityOf(rules.genesis).finalHeight(prunedTip);
    const kept = span(pruned, prunedTip);
    for (const node of kept) {
      markArchived(node, {
        at(height) {
          if (height >= pruned.height) return kept[height - pruned.height]!;
          throw new WattmeshError({ code: 'HISTORY_NOT_KEPT', message: '', remedy: '' });
        },
      });
    }
    expect(prove(pruned, prunedTip)).toBe('headers-not-kept');
    expect(missingFinalityLines([{ blockHeight: 7, finalityMissing: 'headers-not-kept' }])).toEqual([
      expect.stringMatching(/^block 7 .*from its genesis/),
    ]);
  });
});
