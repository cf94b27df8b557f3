/** Batched hashing gives the SSZ library's roots, for random values of every protocol type and under each hasher. */
import { CompositeType } from '@chainsafe/ssz';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { computeRoot, computeRoots, hashTree } from '../../node/chain/protocol/batched-roots.ts';
import * as receipts from '../../node/chain/protocol/receipts.ts';
import * as state from '../../node/chain/protocol/state.ts';
import * as types from '../../node/chain/protocol/types.ts';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import { arbitraryOf } from './arbitraries.ts';

const { Receipts, Trade } = receipts;
const TYPES = Object.entries({ ...types, ...receipts, ...state }).filter(
  ([, type]) => type instanceof CompositeType,
);

it.each(['as-sha256', undefined] as const)('agrees with the library (hasher: %s)', async (hasher) => {
  await installHasher(hasher);
  expect(TYPES.length).toBeGreaterThan(40);

  for (const [name, type] of TYPES) {
    const values = await fc.sample(arbitraryOf(type), { seed: 1, numRuns: name.endsWith('State') ? 1 : 9 });
    const expected = values.map((value) => type.hashTreeRoot(value));
    expect(computeRoots(type, values), name).toEqual(expected);
    expect(
      values.map((value) => hashTree(type.value_toTree(value))),
      name,
    ).toEqual(expected);
  }

  for (const length of [0, 1, 2, 3, 63, 64, 65, 1025]) {
    const value = {
      ...Receipts.defaultValue(),
      trades: await fc.sample(arbitraryOf(Trade), { seed: 2, numRuns: length }),
    };
    expect(computeRoot(Receipts, value)).toEqual(Receipts.hashTreeRoot(value));
  }
});

it('refuses a number out of range, and leaves nothing behind', () => {
  const trade = Trade.defaultValue();
  expect(() => computeRoot(Trade, { ...trade, feeNanoEur: 2n ** 63n, marketTimeMs: -1 })).toThrow(RangeError);
  expect(computeRoot(Trade, trade)).toEqual(Trade.hashTreeRoot(trade));
});
