/** State of a snapshot download. */
import type { HeaderNode } from '../consensus/header-chain.ts';

/** A state on its way. */
export interface Transfer {
  target: HeaderNode | null;
  parts: Uint8Array[];
  receivedBytes: number;
  /** Of the whole state; 0: nobody has said. */
  sizeBytes: number;
  /** Who gave parts. */
  sources: Set<string>;
  /** Who has nothing to give of this target. */
  refused: Set<string>;
  /** Parts of several peers made a wrong state once: from now on all are of one, who answers for them. */
  isStrict: boolean;
  giveUpMs: number;
}

export function createTransfer(): Transfer {
  return {
    target: null,
    ...{ parts: [], receivedBytes: 0, sizeBytes: 0 },
    ...{ sources: new Set(), refused: new Set(), isStrict: false, giveUpMs: Number.POSITIVE_INFINITY },
  };
}

/** What peers are to be asked for now; null: nothing yet. */
export interface SnapshotRequestPlan {
  bytes: Uint8Array;
  mayGive(peer: string): boolean;
}
