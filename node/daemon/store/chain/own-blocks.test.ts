import { expect, it } from 'vitest';
import { ancestorAt, linkHeader } from '../../../chain/consensus/header-chain.ts';
import { createTestChain } from '../../../chain/consensus/testing/helpers.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { SignedHeader } from '../../../chain/protocol/types.ts';
import { headerKey } from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { traceOwnBlocks } from './own-blocks.ts';

const root = createTestChain().genesisNode;

function grow(parent, author, length) {
  const { header, signature } = parent.signed;
  const body = { ...header.body, height: parent.height + 1, parent: parent.id, author };
  const node = linkHeader(parent, { header: { ...header, body }, signature });
  return length === 1 ? node : grow(node, author, length - 1);
}

// The side branch has the heights 4 to 12, and a twig that leaves it has 9 and 10.
const tip = grow(root, 1, 6);
const side = grow(ancestorAt(tip, 3), 2, 9);
const twig = grow(ancestorAt(side, 8), 3, 2);

async function findStarts(own, lost) {
  const store = createMemoryStore();
  for (const leaf of [tip, side, twig]) {
    for (let node = leaf; node !== root; node = node.parent) {
      const value = encode(SignedHeader, node.signed);
      if (node !== lost)
        await store.write([{ type: 'put', key: headerKey(node.height, node.id), value }], { sync: true });
    }
  }
  const guards = own.map(({ parent, id, height }) => ({ parent: parent.id, id, height }));
  return (await traceOwnBlocks(store, guards, { root, tip })).map(({ branchStart }) => branchStart);
}

const linkAt = (height) => ({
  parent: ancestorAt(side, height - 1).id,
  id: ancestorAt(side, height).id,
  height,
});

it('finds in the stored headers where each own block left the main chain', async () => {
  const own = [ancestorAt(tip, 3), side, twig, ancestorAt(side, 4), tip];
  expect(await findStarts(own)).toEqual([undefined, linkAt(4), linkAt(4), linkAt(4), undefined]);
});

it('claims nothing below a lost header', async () => {
  const lost = ancestorAt(side, 7);
  const starts = await findStarts([ancestorAt(side, 6), side, twig, lost], lost);
  expect(starts).toEqual([linkAt(4), linkAt(8), linkAt(8), undefined]);
});
