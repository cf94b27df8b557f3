/** Validates gossiped trading intents, for a node's own agent or only to forward them. */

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
import { intentFault } from '../../../home/agent/negotiation/messages.ts';

/** A member sends one intent per step, and one more after a restart. Further intents are not relayed. */
const MAX_INTENTS_PER_STEP = 2;
/** Intents are accepted for this many steps, starting with the next one to clear. */
const MAX_STEPS_AHEAD = 64;
const MAX_COUNTS = 8192;

/** Rate limiter: counts an intent and returns whether the member is within its limit for the step. */
function createIntentCounts(): (member: number, step: number) => boolean {
  const counts = new Map<string, number>();
  return (member, step) => {
    const key = `${step}/${member}`;
    const received = counts.get(key) ?? 0;
    if (received >= MAX_INTENTS_PER_STEP) return false;

    counts.set(key, received + 1);
    if (counts.size > MAX_COUNTS) counts.delete(counts.keys().next().value!);
    return true;
  };
}

/** Null: the member is unknown or has departed. */
export function activeKey(state: StateStore, member: number): Uint8Array | null {
  return member < state.memberCount() && state.member(member).status === STATUS.active
    ? state.member(member).key
    : null;
}

/** The check returns a valid, new intent, or else the gossip verdict. */
export function createIntentCheck(options: {
  genesisRoot: Uint8Array;
  verifier: Verifier;
  state: () => StateStore;
  nowMs: () => number;
}): (topic: string, bytes: Uint8Array) => IntentBody | 'ignore' | 'reject' {
  const { genesisRoot, verifier, state, nowMs } = options;
  const isNew = createIntentCounts();

  return (topic, bytes) => {
    if (bytes.length > MAX_INTENT_BYTES) return 'reject';
    const intent = decode(SignedIntent, bytes);
    if (intent === null) return 'reject';
    const { body } = intent;
    if (intentFault(body) !== null) return 'reject';

    // A node that is behind may not know the member yet.
    const publicKey = activeKey(state(), body.account);
    if (publicKey === null) return 'ignore';
    if (!verifyIntent(verifier, { genesisRoot, publicKey, intent })) return 'reject';
    if (topic !== intentTopic(state().member(body.account).neighbourhood)) return 'reject';

    if (!isProven(state())) return 'ignore';
    // Old intents must not circulate for ever.
    const { nextToClear } = state().market();
    const isTimely = body.step >= nextToClear && body.step < nextToClear + MAX_STEPS_AHEAD;
    if (!isTimely || body.expiryMs <= nowMs() || !isNew(body.account, body.step)) return 'ignore';
    return body;
  };
}
