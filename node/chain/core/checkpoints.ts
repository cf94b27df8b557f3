/** The recovery checkpoints that this node's operator has accepted, by block id. */

import { decodeSignal } from '../protocol/miner-signal.ts';
import type { SignedHeader } from '../protocol/types.ts';

export interface Checkpoints {
  /** Accepts a checkpoint. The caller has verified the regulator's signatures. */
  accept(id: Uint8Array): void;
  has(id: Uint8Array): boolean;
  /** Accepts the checkpoint of a stored recovery header again after a restart. */
  restore(signed: SignedHeader): void;
  /**
   * Whether a header may enter the chain. A recovery header needs an accepted checkpoint; any other checkpoint becomes
   * `awaited`.
   */
  admit(signed: SignedHeader): boolean;
  /** Hex id of the last checkpoint that a peer built on and that is not accepted here. */
  awaited(): string | null;
}

function readCheckpoint({ header }: SignedHeader): string | null {
  const signal = decodeSignal(header.body);
  return signal?.kind === 'recovery' ? signal.checkpoint.toHex() : null;
}

export function createCheckpoints(): Checkpoints {
  const accepted = new Set<string>();
  let refused: string | null = null;

  return {
    accept: (id) => void accepted.add(id.toHex()),
    has: (id) => accepted.has(id.toHex()),
    restore(signed) {
      const idHex = readCheckpoint(signed);
      if (idHex !== null) accepted.add(idHex);
    },
    admit(signed) {
      const idHex = readCheckpoint(signed);
      if (idHex === null || accepted.has(idHex)) return true;
      refused = idHex;
      return false;
    },
    awaited: () => (refused === null || accepted.has(refused) ? null : refused),
  };
}
