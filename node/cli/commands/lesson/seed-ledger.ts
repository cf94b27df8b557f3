/**
 * The ledger of the EnergyPulse project, as its `internal/blockchain/client.go` computes it: a block's hash covers its
 * number, the hash before it, its time and the number of its transactions, and nothing that stands in them. That
 * project never checks a hash; here every hash and link is checked, which is the most that such a ledger can show.
 */
import { createHash } from 'node:crypto';

export interface SeedPrediction {
  readonly id: number;
  readonly meterId: string;
  /** EUR/kWh with four decimals. */
  readonly price: string;
  readonly confidence: number;
  /** RFC 3339. */
  readonly timestamp: string;
}

export interface SeedBlock {
  readonly number: number;
  readonly prevHash: string;
  readonly timestamp: string;
  readonly transactions: readonly SeedPrediction[];
  readonly hash: string;
}

const FIRST_NUMBER = 15_000_000;

const sha256 = (text: string): string => `0x${createHash('sha256').update(text).digest('hex')}`;

export function seedBlockHash(block: Omit<SeedBlock, 'hash'>): string {
  const { number, prevHash, timestamp, transactions } = block;
  return sha256(`${number}|${prevHash}|${timestamp}|${transactions.length}`);
}

/** One block per prediction, in order. */
export function seedLedger(predictions: readonly SeedPrediction[]): SeedBlock[] {
  const blocks: SeedBlock[] = [];
  for (const [i, prediction] of predictions.entries()) {
    const block = {
      number: FIRST_NUMBER + i,
      prevHash: blocks.at(-1)?.hash ?? `0x${'0'.repeat(64)}`,
      timestamp: prediction.timestamp,
      transactions: [prediction],
    };
    blocks.push({ ...block, hash: seedBlockHash(block) });
  }
  return blocks;
}

/** First block whose stored hash or link is not as computed again; null: the ledger passes. */
export function brokenSeedBlock(blocks: readonly SeedBlock[]): number | null {
  for (const [i, block] of blocks.entries()) {
    const before = blocks[i - 1];
    const linked = before === undefined || block.prevHash === before.hash;
    if (!linked || block.hash !== seedBlockHash(block)) return block.number;
  }
  return null;
}
