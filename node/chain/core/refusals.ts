/**
 * Tracks bodies that peers fail to serve. An unavailable body must not keep this node from the best available branch,
 * so its branch is excluded until the body arrives or a peer may have it.
 */
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Chain } from './chain.ts';
import type { Pending } from './sync-messages.ts';

/** Score at which a peer has refused a body: one response without it, or two failed requests. */
export const REFUSED = 2;
/** Retry an unavailable body after this delay. */
const WITHHELD_MS = 60_000;
const MAX_REFUSALS = 256;

export interface Refusals {
  /** Records that a peer did not serve the first requested body; `score` accumulates towards `REFUSED`. */
  note(request: Pending, score: number): void;
  hasRefused(peer: string, idHex: string): boolean;
  /** Marks unavailable bodies as withheld, and clears the mark of those that may be available again. */
  review(monoMs: number, isBodyUnavailable: (node: HeaderNode) => boolean): void;
}

/** Refusal scores for one body, by peer. */
interface Refusal {
  readonly byPeer: Map<string, number>;
  /** When the body became unavailable from all peers; null: not yet. */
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
        // A newly connected peer may have it.
        refusal.sinceMs = isLost ? monoMs : null;
        chain.setWithheld(idHex, isLost);
      }
    },
  };
}
