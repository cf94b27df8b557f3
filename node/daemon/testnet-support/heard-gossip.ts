/** Records whose messages reached a testnet's node by gossip. */

import type { Core } from '../../chain/core/node.ts';
import { BlockAnnouncement } from '../../chain/protocol/announcement.ts';
import { blockId, decode, kindOf } from '../../chain/protocol/codec.ts';
import { KINDS } from '../../chain/protocol/kinds.ts';
import { TransactionBatch } from '../../chain/protocol/wire.ts';
import { chainClock, repeatEvery } from '../../platform/time/clock.ts';
import type { Journal } from './journal.ts';

/** The most authors and senders to keep in a step, because a peer may invent them. */
const MAX_SENDERS = 4096;

interface GossipWatch {
  onGossip(topic: string, bytes: Uint8Array): void;
  stop(): void;
}

/**
 * Notes once per step whose blocks and transactions arrived, from the time when the node has joined the network.
 * `onBlock` gets the hash of each block as it arrives.
 */
export function watchGossip(journal: Journal, { chain }: Core, onBlock: (hash: string) => void): GossipWatch {
  const authors = new Set<number>();
  const senders = new Set<number>();
  let fromMs: number | null = null;

  const stop = repeatEvery(chain.rules.genesis.params.stepMs, () => {
    const untilMs = chainClock.wallMs();
    if (fromMs !== null)
      journal.note({
        event: 'heard',
        gossip: { fromMs, untilMs, authors: [...authors], senders: [...senders] },
      });

    authors.clear();
    senders.clear();
    if (chain.tip().height > 0 && chain.tip().timestampMs > journal.startedMs) fromMs = untilMs;
  });

  const onGossip = (topic: string, bytes: Uint8Array): void => {
    const block = topic === 'block' ? decode(BlockAnnouncement, bytes) : null;
    if (block !== null) onBlock(blockId(block.signedHeader.header).toHex());
    if (authors.size + senders.size >= MAX_SENDERS) return;

    if (block !== null) authors.add(block.signedHeader.header.body.author);

    for (const { body } of (topic === 'tx' && decode(TransactionBatch, bytes)) || []) {
      if (['member', 'meter', 'parties'].includes(KINDS[kindOf(body)].signer)) senders.add(body.account);
    }
  };

  return { onGossip, stop };
}
