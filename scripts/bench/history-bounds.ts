/** The least work that reading a chain's history takes, given how it is stored. */
import type { HeaderNode } from '../../node/chain/consensus/header-chain.ts';
import { computeRoot, computeRoots } from '../../node/chain/protocol/batched-roots.ts';
import { decodeStored, kindOf } from '../../node/chain/protocol/codec.ts';
import { decodeLazily } from '../../node/chain/protocol/lazy-fields.ts';
import { Receipts, Trade } from '../../node/chain/protocol/receipts.ts';
import { Block } from '../../node/chain/protocol/types.ts';
import { withChainCopy } from '../../node/daemon/store/chain/chain-copy.ts';
import { hasResults } from '../../node/daemon/store/chain/index/terms.ts';
import { blockKey, receiptsKey } from '../../node/platform/storage/layout.ts';
import { sumBy } from '../../node/platform/util/sums.ts';
import { timeSignatureCheck } from './calibration.ts';
import { cpuTimeMs } from './interface.ts';

const SAMPLED_SIGNATURES = 2000;

/** One block's records. Each call reads the database and verifies a checksum. */
interface Records {
  readBlock(): Uint8Array;
  readReceipts(): Uint8Array;
}

/** The records of a chain. The lists are made in advance, because finding a record is not part of any bound. */
interface Stored {
  all: Records[];
  withResults: Records[];
  withTransactions: Records[];
  withReadings: Records[];
  signatures: number;
}

export interface Bound {
  name: string;
  /** In CPU seconds. */
  measure(stored: Stored): number;
}

/** The CPU seconds for some work on each of the blocks. */
function time(blocks: readonly Records[], work: (records: Records) => unknown): number {
  const startMs = cpuTimeMs();
  for (const records of blocks) work(records);
  return (cpuTimeMs() - startMs) / 1000;
}

const decodeResults = ({ readReceipts }: Records) => {
  const { trades, settlements } = decodeLazily(Receipts, readReceipts())!;
  return { trades, settlements };
};
const decodeBlock = ({ readBlock }: Records) => decodeStored(Block, readBlock())!;

type BoundName = 'results' | 'readings' | 'trades' | 'roots' | 'contents' | 'records' | 'signatures';

export const BOUNDS: Record<BoundName, Bound> = {
  results: {
    name: 'decoding the stored trades and settlements',
    measure: ({ withResults }) => time(withResults, decodeResults),
  },
  readings: {
    name: 'decoding the stored trades, settlements and readings',
    measure: (stored) => BOUNDS.results.measure(stored) + time(stored.withReadings, decodeBlock),
  },
  trades: {
    name: 'decoding the stored trades',
    measure: ({ withResults }) =>
      time(withResults, ({ readReceipts }) => decodeLazily(Receipts, readReceipts())!.trades),
  },
  roots: {
    name: 'decoding and hashing the stored receipts',
    measure: ({ withResults }) =>
      time(withResults, ({ readReceipts }) => computeRoot(Receipts, decodeStored(Receipts, readReceipts())!)),
  },
  contents: {
    name: 'decoding the stored transactions, trades and settlements, and hashing the trades',
    measure: ({ withResults, withTransactions }) =>
      time(withTransactions, decodeBlock) +
      time(withResults, (records) => computeRoots(Trade, decodeResults(records).trades)),
  },
  records: {
    name: 'reading every stored block and its receipts as hex',
    measure: ({ all }) =>
      time(all, ({ readBlock, readReceipts }) => readBlock().toHex() + readReceipts().toHex()),
  },
  signatures: {
    name: 'verifying the signatures',
    measure: ({ signatures }) => (signatures * timeSignatureCheck(SAMPLED_SIGNATURES).cpuMs) / 1000,
  },
};

/** Measures bounds on a copy of a stopped node's chain, in CPU seconds. */
export function measureBounds(root: string, bounds: readonly Bound[]): Promise<number[]> {
  return withChainCopy(root, async ({ core: { chain }, store: { raw } }) => {
    const open = ({ height, id }: HeaderNode): Records => ({
      readBlock: () => raw.getSync(blockKey(height, id))!,
      readReceipts: () => raw.getSync(receiptsKey(id))!,
    });

    const stored: Stored = {
      all: [],
      withResults: [],
      withTransactions: [],
      withReadings: [],
      signatures: 0,
    };
    for (let height = 1; height <= chain.tip().height; height++) {
      const records = open(chain.mainChainAt(height)!);
      const { transactions } = decodeBlock(records);

      stored.all.push(records);
      if (hasResults(decodeStored(Receipts, records.readReceipts())!)) stored.withResults.push(records);
      if (transactions.length > 0) stored.withTransactions.push(records);
      if (transactions.some(({ body }) => kindOf(body) === 'reading')) stored.withReadings.push(records);
      // The header has a signature too.
      stored.signatures += 1 + sumBy(transactions, ({ signatures }) => signatures.length);
    }

    return bounds.map((bound) => bound.measure(stored));
  });
}
