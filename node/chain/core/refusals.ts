/**
 * Tracks bodies that peers fail to serve. An unavailable body must not keep this node from the best available branch,
 * so its branch is excluded until the body arrives or a peer may have it.
 */
import type { HeaderNode } from '../consensus/header-chain.ts';
import type { Chain } from './chain.ts';
import type { Pending } from './sync-messages.ts';

/** Score at which a peer has refused a body: one response without it, or two failed requests. */
export const REFUSED = 2;
/**
 * The first delay before all peers are asked again; it then doubles. It is short, since the line may have lost the
 * answers.
 */
const FIRST_RETRY_MS = 15_000;
const LONGEST_RETRY_MS = 60_000;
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
  isWithheld: boolean;
  /** When the scores are forgotten; null until the body is unavailable from all peers. */
  retryAtMs: number | null;
  delayMs: number;
}

function createRefusal(): Refusal {
  return { byPeer: new Map(), isWithheld: false, retryAtMs: null, delayMs: FIRST_RETRY_MS };
}

function prepareRetry(refusal: Refusal): void {
  refusal.byPeer.clear();
  refusal.retryAtMs = null;
  refusal.delayMs = Math.min(2 * refusal.delayMs, LONGEST_RETRY_MS);
}

export function createRefusals(chain: Chain): Refusals {
  const refusals = new Map<string, Refusal>();
  const forgive = (idHex: string): void => {
    if (refusals.get(idHex)?.isWithheld) chain.setWithheld(idHex, false);
    refusals.delete(idHex);
  };

  return {
    note({ peer, protocol, ids: [idHex] }, score) {
      if (protocol !== 'blocks' || idHex === undefined) return;
      const refusal = refusals.get(idHex) ?? createRefusal();
      refusal.byPeer.set(peer, (refusal.byPeer.get(peer) ?? 0) + score);
      refusals.set(idHex, refusal);
      if (refusals.size > MAX_REFUSALS) forgive(refusals.keys().next().value!);
    },
    hasRefused: (peer, idHex) => (refusals.get(idHex)?.byPeer.get(peer) ?? 0) >= REFUSED,
    review(monoMs, isBodyUnavailable) {
      for (const [idHex, refusal] of refusals) {
        const node = chain.node(idHex);
        if (node === undefined || chain.block(idHex) !== undefined) {
          forgive(idHex);
          continue;
        }

        if (refusal.retryAtMs !== null && monoMs >= refusal.retryAtMs) prepareRetry(refusal);
        const isLost = isBodyUnavailable(node);
        if (isLost) refusal.retryAtMs ??= monoMs + refusal.delayMs;

        // A newly connected peer may have it.
        if (isLost !== refusal.isWithheld) chain.setWithheld(idHex, isLost);
        refusal.isWithheld = isLost;
      }
    },
  };
}
