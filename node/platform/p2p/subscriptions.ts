import type { Subscriptions } from './interface.ts';
import type { Names } from './names.ts';
import type { Node } from './node.ts';
import type { Settings } from './settings.ts';

/** The topics that a node is subscribed to now: its lasting ones, and those that the host has chosen. */
export interface Topics {
  has(topic: string): boolean;
  /** Lists them, except those that are subscribed only to forward them. */
  listRead(): string[];
  /** Replaces the host's choice. Peers learn of it once the node has started. */
  choose(subscriptions: Subscriptions): void;
  /** Subscribes; called once, after the node has started. */
  start(): void;
}

export function createTopics({ topics: lasting }: Settings, names: Names, node: Node): Topics {
  const { gossip } = node.services;
  let read = [...lasting];
  let all = new Set(lasting);
  let isStarted = false;

  // The router ignores a subscription that it already has.
  const subscribe = (): void => {
    for (const topic of all) gossip.subscribe(names.id(topic));
  };

  return {
    has: (topic) => all.has(topic),
    listRead: () => read,
    choose(chosen) {
      const before = all;
      read = [...lasting, ...chosen.read];
      all = new Set([...read, ...chosen.forwarded]);
      if (!isStarted || node.status !== 'started') return;

      for (const topic of before) if (!all.has(topic)) gossip.unsubscribe(names.id(topic));
      subscribe();
    },
    start() {
      isStarted = true;
      subscribe();
    },
  };
}
