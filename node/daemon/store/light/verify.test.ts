import { expect, it } from 'vitest';
import { fakeBranch } from '../../../chain/consensus/testing/helpers.ts';
import { cycle, heights } from '../../../chain/consensus/testing/play-miners.ts';
import { verifyHeaders } from './verify.ts';

it('accepts a final block that only a replaced block proves, but none without a proof', async () => {
  // With seven of ten authors in turn, block 15 makes block 1 final. Its rivals' author has already voted.
  const trunk = fakeBranch(null, cycle(7, 14));
  const replaced = fakeBranch(trunk, [0]);
  const tip = fakeBranch(trunk, [6, 6]);

  const verify = (sideBlocks) => {
    const chain = {
      baseHeight: () => tip.height,
      mainChainAt: () => tip,
      tip: () => tip,
      final: () => ({ height: 1 }),
      finalHeight: (node) => heights(node, 1)[1],
      sideBlocks: () => sideBlocks,
    };
    return verifyHeaders({ core: { chain } }, { to: tip.height, account: null });
  };

  expect(await verify([replaced])).toMatchObject({ ok: true });
  expect(await verify([])).toMatchObject({ ok: false, firstFailure: { rule: 'LIGHT_FINALITY' } });
});
