import { expect, it } from 'vitest';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { createPolicyHistory } from './statement-policies.ts';

/** Follows one block with a `policy-in-force` receipt for each of `steps`. */
async function followReceipts(waiting, steps) {
  const actions = steps.map((fromStep) => ({ kind: ACTION_KINDS.indexOf('policy-in-force'), fromStep }));
  const queries = {
    access: { core: { chain: { rules: { genesis: { policy: 'first' } } } } },
    walk: { receipts: async () => ({ receipts: { actions } }) },
  };

  const history = createPolicyHistory(queries, { waiting, enacted: [], unknownFromStep: Infinity });
  await history.follow({});
  return history;
}

it.each([
  ['protocol 7', [5]],
  ['protocol 6', [5, 5]],
])('of two policies for one step, the later one applies under %s', async (_, steps) => {
  const waiting = ['superseded', 'corrected'].map((policy) => ({ fromStep: 5, policy }));
  const history = await followReceipts(waiting, steps);

  expect([4, 5].map(history.atClearing)).toEqual(['first', 'corrected']);
  expect(history.isKnown(5)).toBe(true);
});

it.each([
  ['protocol 7', [6, 5]],
  ['protocol 6', [5, 6, 5]],
])('of policies that are due within one outage, the last scheduled stays under %s', async (_, steps) => {
  const waiting = [5, 6, 5].map((fromStep, i) => ({ fromStep, policy: 'ABC'[i] }));
  const history = await followReceipts(waiting, steps);

  expect([history.atClearing(7), history.known()[0]]).toEqual(['C', 'C']);
});
