import { expect, it } from 'vitest';
import { finalityOf } from '../../../chain/consensus/finality.ts';
import { linkHeader } from '../../../chain/consensus/header-chain.ts';
import { createTestChain, mineHeader } from '../../../chain/consensus/testing/helpers.ts';
import { cycle } from '../../../chain/consensus/testing/play-miners.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { SignedHeader } from '../../../chain/protocol/types.ts';
import { headerKey } from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { createLightStore } from './store.ts';
import { verifyHeaders } from './verify.ts';

const { rules, genesisNode } = createTestChain({ members: 10, miners: 10 });

function mineBranch(root, authors) {
  const nodes = [root];
  for (const author of authors)
    nodes.push(linkHeader(nodes.at(-1), mineHeader(rules, nodes.at(-1), { author })));
  return nodes.slice(1);
}

// With seven of ten authors in turn, block 15 makes block 1 final. The authors of its rivals have already voted.
const trunk = mineBranch(genesisNode, cycle(7, 13));
const replaced = mineBranch(trunk.at(-1), [6, 0]);
const main = [...trunk, ...mineBranch(trunk.at(-1), [1, 2, 3])];
const forged = { ...replaced[1], signed: { ...replaced[1].signed, signature: new Uint8Array(64) } };

it.each([
  ['a replaced branch on disk proves', replaced, 1, undefined],
  ['has no proof', [], 1, 'LIGHT_FINALITY'],
  ['has a gap in its proof', replaced.slice(1), 1, 'LIGHT_FINALITY'],
  ['has a wrong signature in its proof', [replaced[0], forged], 1, 'LIGHT_FINALITY'],
  ['lies above the proven one', replaced, 2, 'LIGHT_FINALITY'],
])('judges a final block that %s', async (_, side, finalHeight, rule) => {
  const raw = createMemoryStore();
  for (const { height, id, signed } of [...main, ...side]) {
    await raw.write([{ type: 'put', key: headerKey(height, id), value: encode(SignedHeader, signed) }], {
      sync: true,
    });
  }

  // As after a restart, only the main chain is in memory.
  const tip = main.at(-1);
  const chain = {
    rules,
    baseHeight: () => tip.height,
    mainChainAt: () => tip,
    tip: () => tip,
    final: () => main[finalHeight - 1],
    finalHeight: finalityOf(rules.genesis).finalHeight,
  };
  const store = createLightStore(raw, { sequence: 0n, recent: () => undefined });

  const { ok, firstFailure } = await verifyHeaders(
    { core: { chain }, store },
    { to: tip.height, account: null },
  );
  expect([ok, firstFailure?.rule]).toEqual([rule === undefined, rule]);
});
