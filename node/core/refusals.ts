/**
 * Bodies that peers do not give. One that nobody gives must not keep this node from the best branch that it can have: its
 * branch is left out until the body comes, or until somebody may have it.
 */
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Chain } from './chain.ts';
import type { Pending } from './sync-messages.ts';

/** A peer has refused a body when it answered without it, or failed to answer twice. */
export const REFUSED = 2;
/** Somebody may have the body after all by then. */
const WITHHELD_MS = 60_000;
const MAX_REFUSALS = 256;

export interface Refusals {
  /** A peer did not give the first body that it was asked for; `score` adds up to `REFUSED`. */
  note(request: Pending, score: number): void;
  hasRefused(peer: string, idHex: string): boolean;
  /** Leaves out what is hopeless now, and takes back what no longer is. */
  review(monoMs: number, isBodyUnavailable: (node: HeaderNode) => boolean): void;
}

/** How often a body was asked for in vain, by peer. */
interface Refusal {
  readonly byPeer: Map<string, number>;
  /** When everybody had refused; null: not yet. */
  sinceMs: number | null;
}

export function createRefusals(chain: Chain): Refusals {
  const refusals = new Map<string, Refusal>();
  const forgive = (idHex: string): void => {
    if (refusals.get(idHex)?.sinceMs !== null) chain.setWithheld(idHex, false);
    refusals.delete(idHex);
  };
  return {
    note({ peer, protocol, ids: [idHex] }, score) {
      if (protocol !== 'blocks' || idHex === undefined) return;
      const refusal = refusals.get(idHex) ?? { byPeer: new Map(), sinceMs: null };
      refusal.byPeer.set(peer, (refusal.byPeer.get(peer) ?? 0) + score);
      refusals.set(idHex, refusal);
      if (refusals.size > MAX_REFUSALS) forgive(refusals.keys().next().value!);
    },
    hasRefused: (peer, idHex) => (refusals.get(idHex)?.byPeer.get(peer) ?? 0) >= REFUSED,
    review(monoMs, isBodyUnavailable) {
      for (const [idHex, refusal] of refusals) {
        const node = chain.node(idHex);
        const hasCome = node === undefined || chain.block(idHex) !== undefined;
        if (hasCome || (refusal.sinceMs !== null && monoMs >= refusal.sinceMs + WITHHELD_MS)) {
          forgive(idHex);
          continue;
        }
        const isLost = isBodyUnavailable(node);
        if (isLost === (refusal.sinceMs !== null)) continue;
        // Whoever has come since may have it.
        refusal.sinceMs = isLost ? monoMs : null;
        chain.setWithheld(idHex, isLost);
      }
    },
  };
}
