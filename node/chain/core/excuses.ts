/**
 * A node that is behind has outdated keys, members and neighbourhoods, so an honest message can look forged to it. It
 * ignores such a message and penalises nobody. Each peer has an allowance of failed checks, which bounds the work.
 */
import { createLru } from '../../platform/util/lru.ts';
import type { Chain } from './chain.ts';
import type { Now } from './events.ts';
import { type Claimant, claimsFarAbove, type SyncStatus } from './sync-status.ts';

/** Failed checks that one peer may cause in each period. */
const ALLOWANCE = 32;
const PERIOD_MS = 10_000;
const MAX_PEERS = 1024;

export interface Excuses {
  /** Decides whether to excuse a peer whose message has just failed a check against the state. */
  grant(peer: string): boolean;
  /** Whether the peer has used its allowance, so that its messages are ignored without such a check. */
  isSpent(peer: string): boolean;
}

/** Whether the keys and members at the node's tip may differ from a sender's. `sender` is absent for a light peer. */
export function mayBeOutdated(
  { chain, now }: { chain: Chain; now: Now },
  status: SyncStatus,
  sender: Claimant | undefined,
): boolean {
  if (status.isBehind) return true;

  // A recent tip's state announces the key changes of the next step.
  const tip = chain.tip();
  if (now.wallMs - tip.timestampMs <= chain.rules.genesis.params.stepMs) return false;

  // Other peers may have been away too, so a sender that claims more is believed until it fails to prove that.
  if (sender !== undefined && claimsFarAbove(sender, tip) && !sender.isDoubted) return true;

  // An old tip that peers confirm belongs to a stalled chain. A sender gains nothing by refusing to confirm it.
  return status.state !== 'in-sync' && !sender?.refusesStatus;
}

export function createExcuses(isOutdated: (peer: string) => boolean, now: () => Now): Excuses {
  const granted = createLru<string, { count: number; untilMs: number }>(MAX_PEERS);

  const findCurrent = (peer: string) => {
    const period = granted.get(peer);
    return period !== undefined && now().monoMs < period.untilMs ? period : undefined;
  };

  return {
    grant(peer) {
      if (!isOutdated(peer)) return false;

      const { count, untilMs } = findCurrent(peer) ?? { count: 0, untilMs: now().monoMs + PERIOD_MS };
      granted.set(peer, { count: count + 1, untilMs });
      return true;
    },
    isSpent: (peer) => (findCurrent(peer)?.count ?? 0) >= ALLOWANCE && isOutdated(peer),
  };
}
