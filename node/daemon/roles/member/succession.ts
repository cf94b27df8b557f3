/** Decides what a home's next agent may know of its predecessor. Without that knowledge, it sits out the open steps. */

import type { Agent, Handover } from '../../../home/agent/interface.ts';
import type { MemberHandover } from './handover-file.ts';

/** How an agent starts. */
export interface Inheritance {
  /** When the home last lost track of what it had signed; null: never. */
  readonly restartedMs: number | null;
  /** Absent: no predecessor has handed over. */
  readonly handover?: Handover | undefined;
}

export interface Succession {
  /** Whether inherited steps wait for an agent. */
  isWaiting(): boolean;
  inherit(account: number): Inheritance;
  /** The agent ends without a handover, so its replacement will not know what it has signed. */
  forget(nowMs: number): void;
  /** `home` is null if no agent runs; what was inherited is then passed on. */
  handOver(home: { account: number; agent: Agent } | null): MemberHandover;
}

/** `restartedMs` is null on a node's first start. */
export function createSuccession(start: {
  restartedMs: number | null;
  handover: MemberHandover | undefined;
}): Succession {
  let { restartedMs, agent: inherited } = start.handover ?? { restartedMs: start.restartedMs, agent: null };

  return {
    isWaiting: () => inherited !== null && inherited.steps.length > 0,
    inherit(account) {
      if (inherited === null) return { restartedMs };
      if (inherited.account === account) return { restartedMs, handover: inherited };

      // The record of another account says nothing about this one.
      inherited = null;
      restartedMs = start.restartedMs;
      return { restartedMs };
    },
    forget(nowMs) {
      inherited = null;
      restartedMs = nowMs;
    },
    handOver: (home) => ({
      restartedMs,
      agent: home === null ? inherited : { account: home.account, ...home.agent.handOver() },
    }),
  };
}
