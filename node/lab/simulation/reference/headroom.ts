/** A member's remaining headroom in a step, over orders and contracts together, in the reference model. */

import { SIDE, STATUS } from './codes.ts';
import { balanceNanoEur } from './money.ts';
import { sumOf } from './numbers.ts';
import { bookOf, type Progress, type ReferenceState } from './state.ts';
import { type Check, connectionWh } from './timing.ts';

/** The account is a member, not expelled, and not suspended for the step. */
export function traderChecks(state: ReferenceState, account: number, step: number): Check[] {
  const member = state.members[account];
  return [
    ['TX_UNKNOWN_ACCOUNT', member === undefined],
    ['TX_EXPELLED', member !== undefined && member.status !== STATUS.active],
    ['TX_SUSPENDED', member !== undefined && member.suspendedUntilStep > step],
  ];
}

/** Energy of a member's orders and contracts on a side of a step. */
function sideWh(state: ReferenceState, step: number, account: number, side: number): bigint {
  const { orders, contracts } = bookOf(state, step);
  const own = orders.filter((entry) => entry.account === account && entry.side === side);
  const agreed = contracts.filter((entry) => (side === SIDE.bid ? entry.buyer : entry.seller) === account);
  return sumOf([...own, ...agreed].map((entry) => entry.energyWh));
}

/** Additional worst-case cost that the member may still commit to. */
export function freeNanoEur(state: ReferenceState, account: number): bigint {
  const { creditLimitNanoEur } = state.members[account]!;
  return balanceNanoEur(state, account) + creditLimitNanoEur - state.reservedNanoEur[account]!;
}

/** Checks an existing member's headroom for more energy on a side. */
export function headroomChecks(
  progress: Progress,
  step: number,
  more: { account: number; side: number; energyWh: bigint; worstNanoEur: bigint },
): Check[] {
  const { state, genesis } = progress;
  const { account, side, energyWh } = more;
  const mostWh = connectionWh(genesis, state.members[account]!.connectionW);
  const sumWh = sideWh(state, step, account, side) + energyWh;
  return [
    ['ORDER_BOTH_SIDES', sideWh(state, step, account, 1 - side) > 0n],
    ['ORDER_ENERGY', energyWh === 0n || sumWh > mostWh],
    ['ORDER_CREDIT', more.worstNanoEur > freeNanoEur(state, account)],
  ];
}
