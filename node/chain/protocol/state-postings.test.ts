/** The references of postings against a plain list, which is what the specification describes. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createTestGenesis, createTestState } from '../market/testing/helpers.ts';
import { deserializeState } from './state-store.ts';

const KEPT = 16_384;
const empty = createTestState(createTestGenesis({ version: 7, members: 2, miners: 1 }));
const nearlyFull = Array.from({ length: KEPT - 2 }, (_, i) => BigInt(i + 1));

function createState(references, policyNextStep = 0) {
  const state = empty.fork();
  state.setPostings({ policyNextStep, references });
  return state;
}

// The lowest are the first to be forgotten, and can then be booked again.
const CANDIDATES = [1n, 2n, 3n, 4n, 20_001n, 20_002n, 20_003n, 20_004n];
const action = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom(...CANDIDATES) },
  fc.constantFrom('fork', 'root'),
);

it('keeps the latest references, whenever the state is forked or hashed', async () => {
  const start = createState(nearlyFull);

  await fc.assert(
    fc.property(fc.array(action, { minLength: 8, maxLength: 16 }), (actions) => {
      let state = start.fork();
      let list = nearlyFull;

      for (const next of actions) {
        if (next === 'fork') state = state.fork();
        else if (next === 'root') state.root();
        else if (!list.includes(next)) {
          state.pushReference(next);
          list = [...list, next].slice(-KEPT);
        }
        expect(CANDIDATES.filter(state.hasReference)).toEqual(CANDIDATES.filter((one) => list.includes(one)));
      }

      state.setPolicyNextStep(7);
      expect(state.root()).toEqual(createState(list, 7).root());
      expect(CANDIDATES.filter(start.hasReference)).toEqual([1n, 2n, 3n, 4n]);
    }),
    { numRuns: 6 },
  );
});

it('encodes references that were just added', () => {
  const state = createState([5n]);
  state.pushReference(6n);
  expect(state.postings().references).toEqual([5n, 6n]);

  state.pushReference(7n);
  expect(deserializeState(state.serialize()).postings()).toEqual({
    policyNextStep: 0,
    references: [5n, 6n, 7n],
  });
});
