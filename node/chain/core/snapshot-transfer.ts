import type { HeaderNode } from '../consensus/header-chain.ts';

/** A snapshot download in progress. */
export interface Transfer {
  target: HeaderNode | null;
  parts: Uint8Array[];
  receivedBytes: number;
  /** Size of the whole state; 0: not yet reported. */
  sizeBytes: number;
  /** Peers that supplied parts. */
  sources: Set<string>;
  /** Peers that failed to serve this target. */
  refused: Set<string>;
  /** Set after an inconsistent download: all parts must then come from one peer, which can be held responsible. */
  needsSingleSource: boolean;
  giveUpMs: number;
  /** The best header's height when `giveUpMs` was last extended for it. */
  headerHeight: number;
}

export function createTransfer(): Transfer {
  return {
    target: null,
    headerHeight: -1,
    ...{ parts: [], receivedBytes: 0, sizeBytes: 0 },
    ...{
      sources: new Set(),
      refused: new Set(),
      needsSingleSource: false,
      giveUpMs: Number.POSITIVE_INFINITY,
    },
  };
}

/** The next snapshot request, and the peers eligible for it. */
export interface SnapshotRequestPlan {
  bytes: Uint8Array;
  mayGive(peer: string): boolean;
}
