import { expect, it } from 'vitest';
import { NO_CONFLICTS } from '../../chain/consensus/conflicts.ts';
import { ancestorAt, linkHeader } from '../../chain/consensus/header-chain.ts';
import { completeFinality } from '../../outputs/proofs/finality-pages.ts';
import { createSignedChain } from '../../outputs/proofs/testing/signed-chain.ts';
import { installHasher } from '../../platform/crypto/hasher.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import { getFinality } from './proofs.ts';

await installHasher();

/** Unsigned, for speed. */
function grow(parent, authors, count) {
  let tip = parent;
  for (let i = 0; i < count; i++) {
    const { header, signature } = tip.signed;
    const body = {
      ...header.body,
      height: tip.height + 1,
      parent: tip.id,
      author: i % authors,
      conflicts: NO_CONFLICTS,
    };
    tip = linkHeader(tip, { header: { ...header, body }, signature });
  }
  return tip;
}

it('proves later blocks after a miner change that was pending for three days', async () => {
  const { genesisNode, rules, change, evidence, proofRules } = createSignedChain(7, 12);
  const decreed = change(grow(genesisNode, 10, 40), 0, { remove: 9, add: 10 });
  const tip = grow(grow(decreed, 6, 72 * 120), 9, 500);
  const chain = { rules, tip: () => tip, mainChainAt: (height) => ancestorAt(tip, height) };
  const client = { call: async (_, params) => getFinality({ access: { core: { chain } } }, params) };
  const blocks = [100, 300, 298, 1].map((depth) => ancestorAt(tip, tip.height - depth));
  const rows = blocks.map(({ idHex, height }) => ({
    blockHash: idHex,
    blockHeight: height,
    finalityMissing: 'too-long',
  }));

  await completeFinality(client, rows);
  expect(rows.map((row) => row.finalityMissing)).toEqual([undefined, undefined, undefined, 'not-final']);

  const headers = [1, 2, 0].flatMap((i) => rows[i].finality.headers).map(fromHex);
  const unsigned = { ...proofRules(), verifier: { verify: () => true } };
  const { finalIds } = unsigned.checkFinality({ ...evidence([]), headers }, rules.genesisRoot, unsigned);
  expect(blocks.map(({ idHex }) => finalIds.has(idHex))).toEqual([true, true, true, false]);
});
