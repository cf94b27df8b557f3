/** Compact block announcements for gossip: transactions that peers already hold are not sent again. */
import { ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { compareTransactions, transactionId } from './codec.ts';
import {
  type Block,
  Bytes32,
  MAX_TRANSACTIONS,
  SignedHeader,
  type Transaction,
  Transactions,
} from './types.ts';

/** The block's transactions are the union of both lists, in canonical block order. */
export const BlockAnnouncement = new ContainerType(
  {
    signedHeader: SignedHeader,
    /** Ids of transactions that peers should already have received. */
    knownIds: new ListCompositeType(Bytes32, MAX_TRANSACTIONS),
    /** The remaining transactions, in full. */
    transactions: Transactions,
  },
  { typeName: 'BlockAnnouncement' },
);
export type BlockAnnouncement = ValueOf<typeof BlockAnnouncement>;

/** Announcements are immutable, so nodes in one process that share an announcement also share its block. */
const blocks = new WeakMap<BlockAnnouncement, Block>();

/** `isKnownToPeers`: whether peers should already hold a transaction; by default all are sent in full. */
export function announce(
  block: Block,
  isKnownToPeers: (transaction: Transaction) => boolean = () => false,
): BlockAnnouncement {
  const knownIds: Uint8Array[] = [];
  const transactions: Transaction[] = [];
  for (const transaction of block.transactions) {
    if (isKnownToPeers(transaction)) knownIds.push(transactionId(transaction));
    else transactions.push(transaction);
  }

  const announcement = { signedHeader: block.signedHeader, knownIds, transactions };
  blocks.set(announcement, block);
  return announcement;
}

/**
 * Reconstructs an announced block without checking its transactions against the header. Null if `find`, a lookup by hex
 * id, misses a transaction.
 */
export function reconstructBlock(
  announcement: BlockAnnouncement,
  find: (idHex: string) => Transaction | undefined,
): Block | null {
  const { signedHeader, knownIds, transactions } = announcement;
  const all = [...transactions];
  for (const id of knownIds) {
    const found = find(id.toHex());
    if (found === undefined) return null;
    all.push(found);
  }

  let block = blocks.get(announcement);
  if (block === undefined) {
    block = { signedHeader, transactions: all.sort(compareTransactions) };
    blocks.set(announcement, block);
  }
  return block;
}
