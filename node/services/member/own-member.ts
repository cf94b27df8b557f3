/** Which member of the community this node is. */
import type { StateStore } from '../../protocol/state-store.ts';
import { equalBytes } from '../../util/bytes.ts';

/**
 * Finds the member who has the account key in a state; null: none yet, or the key was replaced. Members keep their
 * numbers, so what was found costs one look; who is not admitted yet is looked for among all members.
 */
export function createMemberFinder(
  expected: number | null,
  key: Uint8Array | null,
): (state: StateStore) => number | null {
  let found = expected;
  return (state) => {
    if (key === null) return null;
    const has = (member: number) => equalBytes(state.member(member).key, key);
    const count = state.memberCount();
    if (found !== null && found < count && has(found)) return found;
    found = null;
    for (let member = 0; member < count && found === null; member++) if (has(member)) found = member;
    return found;
  };
}
