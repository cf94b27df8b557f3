/** Bugs in postings and the member life cycle. */
import type { Mutant } from './interface.ts';

const ENTRIES: readonly Omit<Mutant, 'class' | 'protocol'>[] = [
  {
    name: 'reference-forgotten',
    file: 'node/chain/market/rules/postings.ts',
    find: 'state.pushReference(reference);',
    replace: '',
    why: 'a payment can be booked twice',
  },
  {
    name: 'debit-credited',
    file: 'node/chain/market/rules/postings.ts',
    find: 'sign * amountNanoEur',
    replace: 'amountNanoEur',
    why: 'a payout raises the balance',
  },
  {
    name: 'booked-in-next-cleared-step',
    file: 'node/chain/market/rules/postings.ts',
    find: 'bookedStep = state.market().nextToSettle',
    replace: 'bookedStep = state.market().nextToClear',
    why: 'a posting falls into the wrong billing period',
  },
  {
    name: 'departure-one-step-late',
    file: 'node/chain/market/rules/membership.ts',
    find: 'openSteps(genesis, clockMs).end)',
    replace: 'openSteps(genesis, clockMs).end) + 1',
    why: 'a member is billed after it has left',
  },
  {
    name: 'own-change-replayed',
    file: 'node/chain/market/rules/membership.ts',
    find: 'body.step + 1',
    replace: 'body.step',
    why: "a miner can repeat a member's change",
  },
  {
    name: 'meter-record-dropped',
    file: 'node/chain/market/rules/membership.ts',
    find: 'record.member !== member',
    replace: 'record.member === member',
    why: "one member's meter record erases the others'",
  },
];

export const MEMBERSHIP = ENTRIES.map((entry): Mutant => ({ ...entry, class: 'market', protocol: '6' }));
