/** Decides which keys may connect to a members-only chain. */
import type { Chain } from '../../../chain/core/chain.ts';
import { isProven } from '../../../chain/core/light/proven-state.ts';
import { authorityKeys, isKey } from '../../../chain/protocol/authorities.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { KeyStatus } from '../../../platform/p2p/interface.ts';

/** A departed member waits at most this many blocks for its last bill to become final. */
const MAX_GRACE_BLOCKS = 120;
/** Lets the block that finalises the last bill reach the departed member. */
const DELIVERY_BLOCKS = 2;

export type RosterChain = Pick<Chain, 'rules' | 'tip' | 'final' | 'execution' | 'miners'>;

/** A member's status changes before its last step is metered. A light node's state lacks the cleared steps. */
export function isStillBilled(state: StateStore, member: number): boolean {
  if (state.member(member).status === STATUS.active) return true;
  const unsettled = 'clearedStep' in state ? state.clearedStep(state.market().nextToSettle) : null;
  return unsettled !== null && !unsettled.departed.includes(member);
}

/** A removed miner stays in force until its removal is final. A restarted light node knows no authorities yet. */
function serviceKeys(chain: RosterChain, state: StateStore): Uint8Array[] {
  const { genesis } = chain.rules;
  const mining = chain.miners(chain.tip()).map(({ key }) => key);
  const decreed = isProven(state) ? authorityKeys(genesis, state) : [];
  // Anyone can sign for the all-zero key that means "no feeder".
  return [...mining, ...decreed, genesis.feederKey].filter(isKey);
}

/** A restarted light node knows no members, so it must accept a peer at its own tip as a source of the state. */
export function claimedWork(chain: RosterChain): bigint {
  const tip = chain.tip();
  return tip.work === 0n || isProven(chain.execution(tip).state) ? tip.work : tip.work - 1n;
}

/** Returns the best status among a peer's keys at the tip. */
export function createRoster(chain: RosterChain): (keys: readonly Uint8Array[]) => KeyStatus {
  /** By member: the last height at which it was billed, and the last height at which it may connect. */
  const access = new Map<number, { billedHeight: number; untilHeight: number }>();
  const statuses = new Map<string, KeyStatus>();
  let read: { state: StateStore; height: number } | null = null;

  function hasAccess(state: StateStore, member: number): boolean {
    const { height } = chain.tip();
    if (isStillBilled(state, member))
      access.set(member, { billedHeight: height, untilHeight: height + MAX_GRACE_BLOCKS });

    const entry = access.get(member);
    if (entry === undefined) return false;
    if (chain.final().height > entry.billedHeight)
      entry.untilHeight = Math.min(entry.untilHeight, height + DELIVERY_BLOCKS);
    return height <= entry.untilHeight;
  }

  function refresh(): void {
    const { state } = chain.execution(chain.tip());
    const { height } = chain.tip();
    if (state === read?.state && height === read.height) return;

    statuses.clear();
    // A restarted light node has only the founders' list, with keys that may have been retired years ago.
    const memberCount = isProven(state) ? state.memberCount() : 0;
    for (let member = 0; member < memberCount; member++)
      statuses.set(state.member(member).key.toHex(), hasAccess(state, member) ? 'current' : 'departed');
    for (const key of serviceKeys(chain, state)) statuses.set(key.toHex(), 'current');

    read = { state, height };
  }

  return (keys) => {
    refresh();
    const found = keys.map((key) => statuses.get(key.toHex()));
    if (found.includes('current')) return 'current';
    return found.includes('departed') ? 'departed' : 'unknown';
  };
}
