import type { MessageCount } from './interface.ts';

/**
 * Messages a member sends and reads per step. Peers cannot tell when the budget is exhausted and may send more, so this
 * leaves headroom for a total of at most 60.
 */
export const MESSAGE_BUDGET = 56;

/** Intents may use half of a budget; the rest is for dialogues. */
export const countReadableIntents = (budget: number): number => Math.floor(budget / 2);

/**
 * Counts sent and read messages. Each open offer reserves capacity for its response and the reply to that, so the
 * budget never runs out in the middle of a dialogue: used + reserved <= limit.
 */
export interface MessageBudget {
  /** Whether this many more messages fit in addition to the reserved ones. */
  hasRoom(messages: number): boolean;
  noteSent(): void;
  noteReceived(): void;
  noteDropped(): void;
  count(): MessageCount;
}

export function createMessageBudget(limit: number, placesHeld: () => number): MessageBudget {
  let sent = 0;
  let received = 0;
  let dropped = 0;
  return {
    hasRoom: (messages) => sent + received + placesHeld() + messages <= limit,
    noteSent: () => void sent++,
    noteReceived: () => void received++,
    noteDropped: () => void dropped++,
    count: () => ({ used: sent + received, sent, received, dropped }),
  };
}
