import { expect, it, vi } from 'vitest';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { createLedger } from './ledger.ts';
import { askOutcome } from './outcomes.ts';

// Only the node whose address is `knows` has heard of the transaction.
vi.mock('../../node/daemon/rpc/client-pool.ts', () => ({
  callOf:
    ({ url }) =>
    async () => {
      throw new WattmeshError({
        code:
          { knows: 'TX_DROPPED', pruned: 'HISTORY_NOT_KEPT', down: 'NODE_UNREACHABLE' }[url] ??
          'TX_NOT_FOUND',
        message: '',
        remedy: '',
      });
    },
}));

const nodes = [0, 1, 2, 3].map((member) => ({ name: `n${member}`, member, roles: [], oracle: null }));

/** Member 0 sends it, and member 3 has a light node. */
function ask({ kind, buyer, informed, othersUrl = 'other' }) {
  const ledger = createLedger(6);
  const genesis = { height: 0, hash: 'genesis' };
  ledger.onView('n0', { tip: genesis, finalHeight: 0, blocks: [genesis] });
  ledger.onBody('genesis', []);
  ledger.onPending([{ id: 'one', kind, account: 'p-0000', payload: { buyer } }]);

  const addresses = nodes.map(({ name, member }) => ({
    name,
    url: member === informed ? 'knows' : othersUrl,
    isLight: member === 3,
  }));
  return askOutcome(ledger.account('n0').outside[0], { addresses, nodes, anybody: false });
}

it.each([
  ['a contract that only its buyer heard expire', 'contract', 1, 1, 'expired'],
  ['a contract that only its seller heard expire', 'contract', 1, 0, 'expired'],
  ['a contract that neither party heard expire', 'contract', 1, 2, 'silent'],
  ["a light buyer's contract that a full node heard expire", 'contract', 3, 2, 'expired'],
  ['an order that its owner did not hear expire', 'order', undefined, 1, 'silent'],
])('%s', async (_, kind, buyer, informed, outcome) => {
  expect(await ask({ kind, buyer, informed })).toBe(outcome);
});

it.each([
  ['pruned', 'silent'],
  ['down', 'unread'],
])('takes a node that is %s as %s', async (othersUrl, outcome) => {
  expect(await ask({ kind: 'order', othersUrl })).toBe(outcome);
});
