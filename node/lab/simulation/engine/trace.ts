import type { CoreEvent } from '../../../chain/core/events.ts';

/** The fingerprint of a run. */
export interface Trace {
  /** Records an event delivered to a node at a virtual time. */
  event(atMs: number, node: number, type: CoreEvent['type']): void;
  /** Records any other occurrence. */
  add(text: string): void;
  /** 16 hex digits. */
  digest(): string;
}

const TYPES: Readonly<Record<CoreEvent['type'], number>> = {
  wake: 1,
  peerUp: 2,
  peerDown: 3,
  gossip: 4,
  request: 5,
  answer: 6,
  mined: 7,
  persisted: 8,
  submit: 9,
  setMining: 10,
  damaged: 11,
  upgradeFile: 12,
  outboxSaved: 13,
  blockLoaded: 14,
  peerSilence: 15,
  saveRequest: 16,
  verdictOverdue: 17,
};

/**
 * Two 32-bit hashes, the second over the states of the first: a fingerprint for comparing runs, not a cryptographic
 * commitment. Numbers are hashed by their bits, because events are many and formatting numbers is slow.
 */
export function createTrace(): Trace {
  const time = new DataView(new ArrayBuffer(8));
  let low = 0x811c9dc5;
  let high = 0x050c5d1f;

  const mix = (word: number): void => {
    low = Math.imul(low ^ word, 0x85ebca6b);
    low ^= low >>> 13;
    high = Math.imul(high ^ low, 0xc2b2ae35);
    high ^= high >>> 16;
  };

  return {
    event(atMs, node, type) {
      time.setFloat64(0, atMs);
      mix(time.getUint32(0));
      mix(time.getUint32(4));
      mix((node << 8) | TYPES[type]);
    },
    add(text) {
      for (let i = 0; i < text.length; i++) mix(text.charCodeAt(i));
    },
    digest: () => hex(high) + hex(low),
  };
}

function hex(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0');
}
