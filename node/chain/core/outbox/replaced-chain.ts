/** Checks settled entries again after a start, because `data resync` may have replaced the chain that settled them. */

import { latestTimestampMs } from '../../consensus/header.ts';
import { kindOf } from '../../protocol/codec.ts';
import { isDecree } from '../../protocol/kinds.ts';
import { ifReadable } from '../header-archive.ts';
import { type Entry, type OutboxMachine, updateEntry } from './machine.ts';

export function markUnconfirmed({ entries, unconfirmed }: OutboxMachine): void {
  const settled = [...entries.values()].filter(({ isSettled, block }) => isSettled && block !== null);
  for (const entry of settled.sort((a, b) => a.block!.height - b.block!.height)) unconfirmed.add(entry);
}

/** Unsettles the entries whose block is not on this chain, so that `followChain` derives their fates anew. */
export function reopenAbandoned(machine: OutboxMachine): void {
  const { chain } = machine.core;
  const { unconfirmed, entries } = machine;
  const tip = chain.tip();

  // A node that downloads its chain again may still reach a higher block. But it cannot once its tip is newer than all
  // the blocks from before this start, or once it has passed a lower final one by.
  let isReachable =
    tip.timestampMs <= latestTimestampMs(machine.startedMs!, chain.rules.genesis.params.spacingMs);

  for (const entry of unconfirmed) {
    if (!entry.isSettled || entries.get(entry.idHex) !== entry) {
      unconfirmed.delete(entry);
      continue;
    }

    const { height, idHex } = entry.block!;
    if (height > tip.height && isReachable) return;

    // A header that is pruned, or below a checkpoint, says nothing against the entry.
    const onMain = ifReadable(() => chain.mainChainAt(height));
    const isAbandoned = onMain !== undefined && onMain?.idHex !== idHex;
    if (isAbandoned) {
      // A dropped entry rests on the tip of its time, which an ordinary reorganisation may have replaced.
      if (entry.status === 'final') isReachable = false;
      reopen(machine, entry);
    }

    if (isAbandoned || height <= chain.finalOnDisk().height) unconfirmed.delete(entry);
  }
}

function reopen(machine: OutboxMachine, entry: Entry): void {
  // This chain may include it in any block of its window, also in one that was searched while it was settled.
  entry.acceptedHeight = 0;
  machine.scanned = null;

  // The sender of a dropped write may have repeated it. Without a block, it is searched for but never offered again.
  if (entry.status !== 'final') return updateEntry(machine, entry, { isSettled: false, block: null });

  // Folders of 0.13.0 do not say whether a client asked for a final decree, and a lost payment must not go unreported.
  entry.hasClient ||= isDecree(kindOf(entry.transaction.body));

  // From here on, it is like any transaction whose block was orphaned. That is the news, so this change sends no notice.
  entry.status = 'included';
  updateEntry(machine, entry, { isSettled: false });
}
