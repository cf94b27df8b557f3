/** Routes gossiped intents: a home's own topics go to its agent, and the others are only validated. */

import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { type ChangingKeys, watchChangingKeys } from './changing-keys.ts';
import { createIntentCheck } from './intent-check.ts';
import { chooseIntentTopics, type IntentTopics } from './intent-topics.ts';
import type { NegotiationTransport } from './negotiation-transport.ts';
import type { MemberServicesOptions } from './options.ts';

export interface IntentRouting {
  readonly changingKeys: ChangingKeys;
  topics(): IntentTopics;
  onIntent: NegotiationTransport['onIntent'];
}

interface Parts {
  readonly genesisRoot: Uint8Array;
  state(): StateStore;
  /** Null: this node has no member, or none yet. */
  member(): number | null;
  /** Undefined while the node has no agent. */
  talks(): NegotiationTransport | undefined;
}

export function createIntentRouting(options: MemberServicesOptions, parts: Parts): IntentRouting {
  const { config, genesis, verifier, core, ports } = options;
  const { genesisRoot, state } = parts;

  const changingKeys = watchChangingKeys(genesis, state);
  const check = createIntentCheck({
    genesisRoot,
    verifier,
    state,
    excuses: () => core().excuses,
    listChangingKeys: changingKeys.list,
    nowMs: () => ports.nowMs(),
  });

  let chosen: { state: StateStore; topics: IntentTopics } | null = null;
  const topics = (): IntentTopics => {
    const held = state();
    if (chosen?.state === held) return chosen.topics;

    const member = parts.member();
    const zone = member === null ? config.household?.home?.neighbourhood : held.member(member).neighbourhood;
    chosen = { state: held, topics: chooseIntentTopics(held, zone ?? 0) };
    return chosen.topics;
  };

  return {
    changingKeys,
    topics,
    onIntent(topic, bytes, peerId) {
      const talks = parts.talks();
      if (talks !== undefined && topics().read.includes(topic)) return talks.onIntent(topic, bytes, peerId);

      const intent = check(topic, bytes, peerId);
      return typeof intent === 'string' ? intent : 'accept';
    },
  };
}
