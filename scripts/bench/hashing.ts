import { createHash } from 'node:crypto';
import { loadBatchHasher } from '../../node/platform/miner/native-hash.ts';
import { createSearcher } from '../../node/platform/miner/search.ts';
import { upperRankQuantile } from '../../node/platform/util/statistics.ts';
import { type Benchmark, cpuTimeMs, round } from './interface.ts';

const ROUNDS = 5;
const ROUND_MS = 200;

/**
 * Hashes per CPU second of the nonce search with the fastest hasher, compared with one `createHash` per call. Both run
 * in alternating rounds, and the median of each is reported.
 */
export async function benchHashRate(): Promise<Benchmark> {
  const hasher = await loadBatchHasher();
  const searched = searchWork(hasher.hashInto);
  const rounds = { searched: [] as number[], single: [] as number[] };
  for (let round = 0; round < ROUNDS; round++) {
    rounds.searched.push(hashesPerCpuSecond(searched));
    rounds.single.push(hashesPerCpuSecond(hashOneByOne));
  }
  const value = upperRankQuantile(rounds.searched, 0.5);
  const single = upperRankQuantile(rounds.single, 0.5);
  return {
    name: 'miner-hash-rate',
    value: round(value),
    unit: 'H/s',
    yardstick: { name: 'node:crypto createHash, one 64-byte message per call', value: single, unit: 'H/s' },
    ratio: round(value / single),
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
  const fromMs = cpuTimeMs();
  const until = performance.now() + ROUND_MS;
  let hashes = 0;
  while (performance.now() < until) hashes += work();
  return (hashes * 1000) / (cpuTimeMs() - fromMs);
}
