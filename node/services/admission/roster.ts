/** Which keys may connect to a members-only chain. */
import type { Chain } from '../../core/chain.ts';
import type { KeyStatus } from '../../p2p/interface.ts';
import type { StateStore } from '../../protocol/state-interface.ts';
import { toHex } from '../../util/bytes.ts';

/** A departed member waits at most this many blocks for its last bill to become final. */
const MAX_GRACE_BLOCKS = 120;
/** Lets the block that finalises the last bill reach the departed member. */
const DELIVERY_BLOCKS = 2;

export type RosterChain = Pick<Chain, 'rules' | 'tip' | 'final' | 'execution'>;

/** A member's status changes before its last step is metered. A light node's state lacks the cleared steps. */
function isStillBilled(state: StateStore, member: number): boolean {
  if (state.member(member).status === 0) return true;
  const unsettled = 'clearedStep' in state ? state.clearedStep(state.market().nextToSettle) : null;
  return unsettled !== null && !unsettled.departed.includes(member);
}

function serviceKeys(chain: RosterChain): Uint8Array[] {
  const { miners, oracles, regulators, feederKey } = chain.rules.genesis;
  const keys = [...miners.map(({ key }) => key), ...oracles, ...regulators];
  // Anyone can sign for the all-zero key that stands for "no feeder".
  return feederKey.some((byte) => byte !== 0) ? [...keys, feederKey] : keys;
}

/** Returns the best status among a peer's keys at the tip. */
export function createRoster(chain: RosterChain): (keys: readonly Uint8Array[]) => KeyStatus {
  /** By member: the last height at which it was billed, and the last height at which it may connect. */
  const access = new Map<number, { billedHeight: number; untilHeight: number }>();
  const statuses = new Map<string, KeyStatus>();
  let readState: StateStore | null = null;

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
    if (state === readState) return;
    statuses.clear();
    for (let member = 0; member < state.memberCount(); member++)
      statuses.set(toHex(state.member(member).key), hasAccess(state, member) ? 'current' : 'departed');
    for (const key of serviceKeys(chain)) statuses.set(toHex(key), 'current');
    readState = state;
  }

  return (keys) => {
    refresh();
    const found = keys.map((key) => statuses.get(toHex(key)));
    if (found.includes('current')) return 'current';
    return found.includes('departed') ? 'departed' : 'unknown';
  };
}
