/** Looks up this node's member number. */
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';

/**
 * Finds the member with the account key in a state; null if not admitted yet or the key was replaced. Member numbers
 * are stable, so a known member costs one lookup; otherwise all members are scanned.
 */
export function createMemberFinder(
  expected: number | null,
): (state: StateStore, key: Uint8Array | null) => number | null {
  let found = expected;

  return (state, key) => {
    if (key === null) return null;

    const has = (member: number) => equalBytes(state.member(member).key, key);
    const count = state.memberCount();
    if (found !== null && found < count && has(found)) return found;

    found = null;
    for (let member = 0; member < count && found === null; member++) if (has(member)) found = member;
    return found;
  };
}
