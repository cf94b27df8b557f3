/**
 * Follows the account keys that are being replaced. Nodes get the block that replaces a key at different moments, so
 * an honest peer may pass on a message under the key that is not in force here.
 */

import { isProven } from '../../../chain/core/light/proven-state.ts';
import { CHANGE } from '../../../chain/protocol/membership.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';

export interface ChangingKeys {
  /** Call at every tip, because the state forgets a key that it replaces. */
  onTip(): void;
  /** The keys that a member is about to get, or had until a moment ago. */
  list(member: number): Uint8Array[];
}

export function watchChangingKeys({ params }: Genesis, state: () => StateStore): ChangingKeys {
  // The steps that are open when a key is replaced may have intents under the old one.
  const keptSteps = Math.ceil(params.orderWindowMs / params.stepMs) + 1;
  let replaced: { member: number; key: Uint8Array; untilStep: number }[] = [];

  const listPending = () => {
    const held = state();
    return isProven(held) ? held.pendingChanges().filter(({ kind }) => kind === CHANGE.key) : [];
  };

  return {
    onTip() {
      replaced = replaced.filter(({ untilStep }) => state().market().nextToClear <= untilStep);

      for (const { member, fromStep } of listPending()) {
        const { key } = state().member(member);
        if (!replaced.some((known) => equalBytes(known.key, key)))
          replaced.push({ member, key, untilStep: fromStep + keptSteps });
      }
    },
    list: (member) =>
      [...listPending(), ...replaced].flatMap((each) => (each.member === member ? [each.key] : [])),
  };
}
