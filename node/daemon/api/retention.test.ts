import { expect, it } from 'vitest';
import type { Chain } from '../../chain/core/chain.ts';
import { firstKeptHeight, requireKept } from './retention.ts';

const chainFrom = (base: number) => ({ baseHeight: () => base }) as Chain;

it('reports the oldest retained height when an older one is requested', () => {
  expect([firstKeptHeight(chainFrom(0)), firstKeptHeight(chainFrom(128))]).toEqual([0, 129]);
  expect(() => requireKept(chainFrom(128), 128)).toThrow(
    'block 128 is unavailable: this node stores blocks from height 129',
  );
  expect(() => requireKept(chainFrom(128), 129)).not.toThrow();
  // Every node has the genesis, and a block missing on an unpruned node has another cause.
  expect(() => requireKept(chainFrom(128), 0)).not.toThrow();
  expect(() => requireKept(chainFrom(0), 1)).not.toThrow();
});
