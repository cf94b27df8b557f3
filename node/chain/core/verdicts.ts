/** What the core decides about a peer's block or transaction, and why. */
import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';

export interface Judgement {
  /** `accept` relays a gossip message, `ignore` does not, and `reject` also penalises its sender. */
  readonly verdict: 'accept' | 'ignore' | 'reject';
  /** A metric's label, so never a peer's text. docs/guides/debugging.md explains each. */
  readonly reason:
    | ErrorCode
    | 'new'
    | 'known'
    | 'malformed'
    | 'orphan'
    | 'future'
    | 'stale'
    | 'deep'
    | 'known-header'
    | 'second-block'
    | 'incomplete'
    | 'unchecked'
    | 'behind'
    | 'check-failed';
}

export const ACCEPT: Judgement = { verdict: 'accept', reason: 'new' };
export const ignore = (reason: Judgement['reason']): Judgement => ({ verdict: 'ignore', reason });
export const reject = (reason: Judgement['reason']): Judgement => ({ verdict: 'reject', reason });

/** The verdict on an announcement waits for the block's missing transactions. */
export const DEFERRED = { verdict: 'defer', reason: 'incomplete' } as const;

/** A block or transaction from a peer, for the debug log. */
export type Arrival = (Judgement | typeof DEFERRED) & {
  readonly kind: 'block' | 'transaction';
  readonly id: string;
  readonly height?: number;
  readonly peer: string;
  /** How it arrived. `retry` means that a block from the future has become due. */
  readonly via: 'gossip' | 'sync' | 'follow' | 'retry';
};
