/** What a regulator can do about the seats of silent miners. It names only changes that the chain accepts now. */

import { accountName } from '../../chain/protocol/accounts.ts';
import { MIN_MINERS } from '../../chain/protocol/authorities.ts';
import { STATUS } from '../../chain/protocol/membership.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import { rulesOfState } from '../../chain/protocol/versions.ts';
import { adviseWait } from '../../platform/time/waiting.ts';
import { hasNode } from '../access/last-reading.ts';

/** False once a decree has taken the seat away, even if it counts until that decree is final. */
export const keepsSeat = (state: StateStore, member: number): boolean =>
  state.miners().some((miner) => miner.member === member);

/** Whether a member could take a seat: it is active, has a node, and does not mine yet. */
function hasSpareMember(state: StateStore): boolean {
  const seated = new Set(state.miners().map(({ member }) => member));

  return Array.from({ length: state.memberCount() }, (_, account) => account).some((account) => {
    const member = state.member(account);
    return !seated.has(account) && member.status === STATUS.active && hasNode(member);
  });
}

function adviseOnChange(state: StateStore, holders: readonly number[]): string {
  if (!rulesOfState(state).changesAuthorities) {
    return 'upgrade the chain to a protocol in which seats can change: wattmesh upgrade create';
  }

  const old = holders.length === 1 ? accountName(holders[0]!) : 'OLD';
  const replace = `wattmesh regulator miner replace ${old} NEW`;
  const remove = `wattmesh regulator miner remove ${old}`;
  const canRemove = state.miners().length > MIN_MINERS;

  if (hasSpareMember(state)) {
    const give = `give the seat to another member with a full node: ${replace}`;
    return canRemove ? `${give}; or remove it: ${remove}` : give;
  }

  if (canRemove) return `remove the seat: ${remove}`;
  return `admit a new member with a full node, as no other can take the seat: wattmesh regulator admit REGISTRATION; then give it the seat: ${replace}`;
}

export function adviseOnSeats(state: StateStore, silent: readonly number[]): string {
  const holders = silent.filter((member) => keepsSeat(state, member));
  if (holders.length === 0) {
    return `${adviseWait()} until the change of miners is final; it is listed by: wattmesh regulator authorities`;
  }

  const need = 'finality needs over two thirds of the miners';
  const change = adviseOnChange(state, holders);
  const active = holders.filter((member) => state.member(member).status === STATUS.active);
  if (active.length === 0) return `${need}, and still counts former members, so ${change}`;

  const ask = `ask the miners without blocks to keep their node on and mining, because ${need}`;
  return active.length === holders.length
    ? `${ask}; or ${change}`
    : `${ask}; for a former member, or one that stays away, ${change}`;
}
