/**
 * Hands pending transactions to a full node that connects. Gossip passes a transaction on once, so a miner that was
 * down or cut off would mine its window without it. The `submit` protocol penalises no refusal.
 */

import type { Mempool } from '../../chain/core/mempool.ts';
import { decode, encode, kindOf } from '../../chain/protocol/codec.ts';
import { SubmitAnswer } from '../../chain/protocol/follow-wire.ts';
import type { Transaction } from '../../chain/protocol/types.ts';
import { MAX_BATCH, TransactionBatch } from '../../chain/protocol/wire.ts';
import type { Logger } from '../../platform/log/logger.ts';

/** These are small, and expire within a step or two. The limit cuts the last kinds, whose loss costs the least. */
const URGENT_KINDS = ['observation', 'reading', 'reveal', 'cancel', 'contract', 'sealedOrder', 'order'];
const MAX_HANDED_OVER = 4 * MAX_BATCH;
/** A peer that is still behind after this many attempts, one per tip, relies on gossip. */
const MAX_ATTEMPTS = 8;

interface HandOverParts {
  readonly mempool: Pick<Mempool, 'list'>;
  readonly log: Logger;
  /** Sends a `submit` request. */
  send(peer: string, batch: Uint8Array): Promise<Uint8Array>;
}

export function createHandOver(parts: HandOverParts): { start(peer: string): void; onTip(): void } {
  /** Attempts so far, for the peers that were behind at the last one. */
  const behind = new Map<string, number>();

  const attempt = async (peer: string, attempts: number): Promise<void> => {
    behind.delete(peer);
    try {
      const isBehind = await sendUrgent(parts, peer);
      if (isBehind && attempts < MAX_ATTEMPTS) behind.set(peer, attempts);
    } catch (err) {
      parts.log.debug({ peer, err }, 'pending transactions not handed over');
    }
  };

  return {
    start: (peer) => void attempt(peer, 1),
    onTip() {
      for (const [peer, attempts] of behind) void attempt(peer, attempts + 1);
    },
  };
}

/** Returns whether the peer is behind: its market clock follows its tip, so it refuses new steps until it has synced. */
async function sendUrgent({ mempool, send }: HandOverParts, peer: string): Promise<boolean> {
  const urgent = selectUrgent(mempool.list().map(({ transaction }) => transaction));
  const text = new TextDecoder();

  let isBehind = false;
  while (urgent.length > 0) {
    const answer = await send(peer, encode(TransactionBatch, urgent.splice(0, MAX_BATCH)));
    const results = decode(SubmitAnswer, answer);
    if (results === null) throw new Error('malformed response');
    isBehind ||= results.some(({ code }) => text.decode(code) === 'TX_WINDOW_NOT_OPEN');
  }

  return isBehind;
}

function selectUrgent(pending: readonly Transaction[]): Transaction[] {
  const ranked = URGENT_KINDS.flatMap((kind) => pending.filter(({ body }) => kindOf(body) === kind));
  return ranked.slice(0, MAX_HANDED_OVER);
}
