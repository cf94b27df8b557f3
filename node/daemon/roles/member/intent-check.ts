/** Validates gossiped trading intents, for a node's own agent or only to forward them. */

import type { Excuses } from '../../../chain/core/excuses.ts';
import { isProven } from '../../../chain/core/light/proven-state.ts';
import { decode } from '../../../chain/protocol/codec.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import {
  type IntentBody,
  intentTopic,
  MAX_INTENT_BYTES,
  SignedIntent,
  verifyIntent,
} from '../../../chain/protocol/negotiation-wire.ts';
import type { Verifier } from '../../../chain/protocol/signing.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { countReadableIntents, MESSAGE_BUDGET } from '../../../home/agent/negotiation/message-budget.ts';
import { intentFault } from '../../../home/agent/negotiation/messages.ts';

/** A member sends one intent per step, and one more after a restart. Further intents are not relayed. */
const MAX_INTENTS_PER_STEP = 2;
/** Intents are accepted for this many steps, starting with the next one to clear. */
const MAX_STEPS_AHEAD = 64;
const MAX_COUNTS = 8192;
/** Up to this many members, a home can afford every intent and every partner. */
const MAX_SMALL_COMMUNITY = 128;
/**
 * In a large community, the intents that a node relays per topic and step. An agent reads only the first so many that
 * reach it, and those are among the first so many that reach each node on their way (ADR 50).
 */
const MAX_RELAYED = countReadableIntents(MESSAGE_BUDGET);

export const isLargeCommunity = (state: StateStore): boolean => state.memberCount() > MAX_SMALL_COMMUNITY;

/** Counts the accepted intents of each step, by member or by topic. */
function createIntentCounts<Key>() {
  const counts = new Map<string, number>();
  const get = (step: number, key: Key): number => counts.get(`${step}/${key}`) ?? 0;

  return {
    get,
    add(step: number, key: Key): void {
      counts.set(`${step}/${key}`, get(step, key) + 1);
      if (counts.size > MAX_COUNTS) counts.delete(counts.keys().next().value!);
    },
  };
}

/** Null: the member is unknown or has departed. */
export function activeKey(state: StateStore, member: number): Uint8Array | null {
  return member < state.memberCount() && state.member(member).status === STATUS.active
    ? state.member(member).key
    : null;
}

export interface IntentCheckOptions {
  readonly genesisRoot: Uint8Array;
  readonly verifier: Verifier;
  readonly state: () => StateStore;
  readonly excuses: () => Excuses;
  readonly listChangingKeys: (member: number) => Uint8Array[];
  readonly nowMs: () => number;
}

/** The check returns a valid, new intent, or else the gossip verdict. */
export function createIntentCheck(
  options: IntentCheckOptions,
): (topic: string, bytes: Uint8Array, peerId: string) => IntentBody | 'ignore' | 'reject' {
  const { genesisRoot, verifier, state, excuses, listChangingKeys, nowMs } = options;
  const byMember = createIntentCounts<number>();
  const byTopic = createIntentCounts<string>();

  return (topic, bytes, peerId) => {
    if (bytes.length > MAX_INTENT_BYTES) return 'reject';
    const intent = decode(SignedIntent, bytes);
    if (intent === null) return 'reject';
    const { body } = intent;
    if (intentFault(body) !== null) return 'reject';

    // This comes before the signature, whose check is most of an intent's cost.
    if (byTopic.get(body.step, topic) >= MAX_RELAYED && isLargeCommunity(state())) return 'ignore';

    // A node that is behind may not know the member yet.
    const publicKey = activeKey(state(), body.account);
    if (publicKey === null || excuses().isSpent(peerId)) return 'ignore';

    const isOnTopic = topic === intentTopic(state().member(body.account).neighbourhood);
    const isSignedBy = (key: Uint8Array) => verifyIntent(verifier, { genesisRoot, publicKey: key, intent });
    if (!isOnTopic || !isSignedBy(publicKey)) {
      const isChanging = isOnTopic && listChangingKeys(body.account).some(isSignedBy);
      return isChanging || excuses().grant(peerId) ? 'ignore' : 'reject';
    }

    if (!isProven(state())) return 'ignore';
    // Old intents must not circulate for ever.
    const { nextToClear } = state().market();
    const isTimely = body.step >= nextToClear && body.step < nextToClear + MAX_STEPS_AHEAD;
    if (!isTimely || body.expiryMs <= nowMs()) return 'ignore';
    if (byMember.get(body.step, body.account) >= MAX_INTENTS_PER_STEP) return 'ignore';

    byMember.add(body.step, body.account);
    byTopic.add(body.step, topic);
    return body;
  };
}
