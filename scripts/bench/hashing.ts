import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import { loadBatchHasher } from '../../node/platform/miner/native-hash.ts';
import { createSearcher } from '../../node/platform/miner/search.ts';
import { upperRankQuantile } from '../../node/platform/util/statistics.ts';

export interface HashRateBenchmark {
  readonly name: 'miner-hash-rate';
  readonly value: number;
  readonly unit: 'H/s';
  readonly yardstick: { readonly name: string; readonly value: number; readonly unit: 'H/s' };
  /** Value divided by baseline; higher is better. */
  readonly ratio: number;
  readonly hasher: string;
  /** Comparison with `openssl speed` on 64-byte messages; null if `openssl` is unavailable. */
  readonly openssl: {
    readonly name: string;
    readonly value: number;
    readonly unit: 'H/s';
    readonly ratio: number;
  } | null;
}

const ROUNDS = 5;
const ROUND_MS = 200;

/**
 * Hashes per CPU second of the nonce search with the fastest hasher, compared with one `createHash` per call. Both run
 * in alternating rounds, and the median of each is reported.
 */
export async function benchHashRate(): Promise<HashRateBenchmark> {
  const hasher = await loadBatchHasher();
  const searched = searchWork(hasher.hashInto);
  const rounds = { searched: [] as number[], single: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    rounds.searched.push(hashesPerCpuSecond(searched));
    rounds.single.push(hashesPerCpuSecond(hashOneByOne));
  }
  const value = upperRankQuantile(rounds.searched, 0.5);
  const single = upperRankQuantile(rounds.single, 0.5);
  const openssl = await opensslHashesPerSecond();
  return {
    name: 'miner-hash-rate',
    value,
    unit: 'H/s',
    yardstick: { name: 'node:crypto createHash, one 64-byte message per call', value: single, unit: 'H/s' },
    ratio: value / single,
    hasher: hasher.name,
    openssl:
      openssl === null
        ? null
        : {
            name: 'openssl speed -evp sha256 -bytes 64',
            value: openssl,
            unit: 'H/s',
            ratio: value / openssl,
          },
  };
}

const HASHES_PER_CALL = 16_384;

function searchWork(hashInto: Parameters<typeof createSearcher>[0]): () => number {
  const searcher = createSearcher(hashInto);
  const request = {
    bodyRoot: new Uint8Array(32).fill(7),
    target: new Uint8Array(32),
    nonceStart: new Uint8Array(32),
    maxHashes: HASHES_PER_CALL,
  };
  return () => searcher.search(request).hashes;
}

const message = new Uint8Array(64).fill(7);

function hashOneByOne(): number {
  for (let i = 0; i < 1024; i++) createHash('sha256').update(message).digest();
  return 1024;
}

function hashesPerCpuSecond(work: () => number): number {
  work();
  const from = process.cpuUsage();
  const until = performance.now() + ROUND_MS;
  let hashes = 0;
  while (performance.now() < until) hashes += work();
  const used = process.cpuUsage(from);
  return (hashes * 1_000_000) / (used.user + used.system);
}

async function opensslHashesPerSecond(): Promise<number | null> {
  try {
    const args = ['speed', '-evp', 'sha256', '-bytes', '64', '-seconds', '1'];
    const { stdout } = await promisify(execFile)('openssl', args, { timeout: 30_000 });
    return parseOpensslSpeed(stdout);
  } catch {
    // This baseline is optional: openssl may be missing or lack these options.
    return null;
  }
}

/** Hashes per second from the table of `openssl speed` (thousands of bytes per second of 64-byte messages). */
export function parseOpensslSpeed(stdout: string): number | null {
  const match = /^sha256\s+([\d.]+)k\s*$/im.exec(stdout);
  return match === null ? null : (Number(match[1]) * 1000) / 64;
}
