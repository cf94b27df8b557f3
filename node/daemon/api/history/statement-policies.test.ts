import { expect, it } from 'vitest';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { createPolicyHistory } from './statement-policies.ts';

it.each([
  ['protocol 7', 1],
  ['protocol 6', 2],
])('of two policies for one step, the later one applies under %s', async (_, receipts) => {
  const actions = Array(receipts).fill({ kind: ACTION_KINDS.indexOf('policy-in-force'), fromStep: 5 });
  const queries = {
    access: { core: { chain: { rules: { genesis: { policy: 'first' } } } } },
    walk: { receipts: async () => ({ receipts: { actions } }) },
  };
  const waiting = ['superseded', 'corrected'].map((policy) => ({ fromStep: 5, policy }));

  const history = createPolicyHistory(queries, { waiting, enacted: [], unknownFromStep: Infinity });
  await history.follow({});

  expect([4, 5].map(history.atClearing)).toEqual(['first', 'corrected']);
  expect(history.isKnown(5)).toBe(true);
});
