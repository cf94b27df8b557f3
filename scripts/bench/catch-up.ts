/** Measures a real node's initial sync of a long chain, and its restart afterwards. */
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import { compactRange, openDb } from '../../node/platform/storage/level-walk.ts';
import { loadFoundedChain } from './ageing-chain.ts';
import { BLOCKS_PER_DAY, createSigners, MINERS } from './ageing-community.ts';
import { createFolder, writeFolder } from './ageing-node.ts';
import { timeSignatureCheck } from './calibration.ts';
import { type Benchmark, compare, round, withScratch } from './interface.ts';
import { type LongChain, longChain } from './long-chain.ts';
import { type Peers, startPeers } from './peers.ts';
import { cpuMsOf } from './process.ts';

/** Each poll costs the node CPU time, so the pause between polls is this share of the time so far. */
const POLL_SHARE = 0.01;
/** Startup is short, and polling for its file puts no load on the node. */
const START_POLL_MS = 5;
const LIMIT_MS = 1_800_000;
const FIRST_HEADER_LIMIT_MS = 120_000;
/** The first day pays for the start and for compiling, so the second shows what each further day costs. */
const FOUNDED = { members: 100, blocks: 2 * BLOCKS_PER_DAY };

interface Spent {
  wallMs: number;
  cpuMs: number;
}

/** Prepares a non-member node in its own folder. */
function prepare(
  root: string,
  given: { genesis: string; seeds: readonly string[]; start: 'genesis' | 'snapshot' },
): void {
  const p2p = { port: 0, seeds: given.seeds, targetPeers: Math.max(1, given.seeds.length) };
  const chain = { start: given.start, keepBlocks: null };
  writeFolder(root, readFileSync(given.genesis, 'utf8'), { name: 'new', member: null, p2p, chain });
}

/** Runs the node until it reaches the height. Returns the time spent since process start. */
async function runTo(
  node: string,
  root: string,
  height: number,
  onProgress?: (height: number, cpuMs: number) => void,
): Promise<Spent> {
  const fromMs = performance.now();
  const child = spawn(process.execPath, [node, 'start', '--data-dir', root], { stdio: 'ignore' });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  try {
    for (;;) {
      if (child.exitCode !== null || performance.now() > fromMs + LIMIT_MS)
        throw new Error('the node did not catch up');
      const running = readRunningFile(root);
      const isUp = running?.pid === child.pid;
      if (isUp) {
        const info = await clientOf({ url: running!.url, token: readToken(root), timeoutMs: 60_000 }).call(
          'chain_getInfo',
        );
        const cpuMs = cpuMsOf(child.pid!);
        if (info.height >= height) return { wallMs: performance.now() - fromMs, cpuMs };
        if (info.bestHeaderHeight === 0 && performance.now() > fromMs + FIRST_HEADER_LIMIT_MS)
          throw new Error('no peer has sent the node a header');
        onProgress?.(info.height, cpuMs);
      }
      await delay(isUp ? POLL_SHARE * (performance.now() - fromMs) : START_POLL_MS);
    }
  } finally {
    child.kill('SIGTERM');
    await ended;
  }
}

export function bytesIn(folder: string): number {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(folder, name)))
    .reduce((sum, stat) => sum + (stat.isFile() ? stat.size : 0), 0);
}

/** After a fast sync, deleted records still take up to half of a store. */
async function compactStore(folder: string): Promise<void> {
  const db = await openDb(join(folder, 'data'));
  await compactRange(db, Uint8Array.of(0), Uint8Array.of(0xff, 0xff));
  await db.close();
}

/** Estimates the time to verify a chain's signatures: the lower bound for a fully validating node. */
async function timeSignatures(peers: Peers): Promise<{ name: string; spent: Spent }> {
  const count = await peers.signatures();

  const { wallMs, cpuMs } = timeSignatureCheck(5000);
  return {
    name: `verifying its ${count} signatures`,
    spent: { wallMs: wallMs * count, cpuMs: cpuMs * count },
  };
}

export async function benchCatchUp(
  { node, dist, blocks }: { node: string; dist: string; blocks: number },
  wanted: (...names: string[]) => boolean,
): Promise<Benchmark[]> {
  const benchmarks: Benchmark[] = [];

  if (wanted('cold-sync', 'bad-peers', 'snapshot-sync', 'restart', 'disk-bytes')) {
    const long = await longChain(dist, blocks);
    benchmarks.push(...(await withPeers(node, long, (setup) => measure(setup, wanted))));
  }

  if (wanted('cold-sync-100')) {
    const folder = dataFolder((await loadFoundedChain(dist, FOUNDED)).root);
    const long = { genesis: folder.genesis, store: folder.chain, signers: createSigners('account', MINERS) };
    benchmarks.push(await withPeers(node, long, measureFounded));
  }

  return benchmarks;
}

/** Serves a chain from ten peers while `use` runs. */
function withPeers<T>(node: string, long: LongChain, use: (setup: Setup) => Promise<T>): Promise<T> {
  return withScratch(async (dir) => {
    const peers = await startPeers(long, dir);
    return use({ node, dir, genesis: long.genesis, peers }).finally(peers.stop);
  });
}

interface Setup {
  node: string;
  dir: string;
  genesis: string;
  peers: Peers;
}

/** Times the sync of a founded community's chain, and states what a block costs once the node is warm. */
async function measureFounded({ node, dir, genesis, peers }: Setup): Promise<Benchmark> {
  const root = join(dir, 'whole');
  createFolder(root, readFileSync(genesis, 'utf8'), { member: MINERS, seeds: peers.honestAddresses });

  let firstDay = { height: 0, cpuMs: 0 };
  const spent = await runTo(node, root, peers.height, (height, cpuMs) => {
    if (height <= BLOCKS_PER_DAY) firstDay = { height, cpuMs };
  });
  const blockMs = (spent.cpuMs - firstDay.cpuMs) / (peers.height - firstDay.height);

  const what = `${peers.height} blocks of ${FOUNDED.members} homes, ${round(blockMs, 2)} CPU ms a block after the first day`;
  return timed('cold-sync-100', spent, what, await timeSignatures(peers));
}

const PAIRS = 3;

/** Alternates syncs with and without the stalling and lying peers, and compares their totals. */
async function badPeers({ node, dir, genesis, peers }: Setup): Promise<Benchmark> {
  const [all, honest] = [peers.addresses, peers.honestAddresses].map((seeds) => ({
    seeds,
    wallMs: 0,
    cpuMs: 0,
  }));
  for (let pair = 0; pair < PAIRS; pair++) {
    for (const side of [honest!, all!]) {
      const root = join(dir, 'paired');
      prepare(root, { genesis, seeds: side.seeds, start: 'genesis' });
      const { wallMs, cpuMs } = await runTo(node, root, peers.height);
      side.wallMs += wallMs / PAIRS;
      side.cpuMs += cpuMs / PAIRS;
      rmSync(root, { recursive: true });
    }
  }
  const what = `${peers.height} blocks, 3 of 10 peers stalling or lying, mean of ${PAIRS}`;
  return timed('bad-peers', all!, what, { name: 'the 7 honest peers alone', spent: honest! });
}

async function measure(
  { node, dir, genesis, peers }: Setup,
  wanted: (...names: string[]) => boolean,
): Promise<Benchmark[]> {
  const { height, addresses: seeds } = peers;
  const whole = join(dir, 'whole');
  const short = join(dir, 'short');
  prepare(whole, { genesis, seeds, start: 'genesis' });
  const cold = await runTo(node, whole, height);
  const what = `${height} blocks, 3 of 10 peers stalling or lying`;
  const benchmarks = [timed('cold-sync', cold, what, await timeSignatures(peers))];
  if (wanted('bad-peers')) benchmarks.push(await badPeers({ node, dir, genesis, peers }));
  if (wanted('snapshot-sync')) {
    prepare(short, { genesis, seeds, start: 'snapshot' });
    const spent = await runTo(node, short, height);
    benchmarks.push(
      timed('snapshot-sync', spent, `snapshot sync to height ${height}`, { name: 'cold-sync', spent: cold }),
    );
  }
  if (wanted('restart')) {
    const spent = await runTo(node, whole, height);
    benchmarks.push(
      timed('restart', spent, `until it responds at height ${height}`, { name: 'cold-sync', spent: cold }),
    );
  }
  if (wanted('disk-bytes')) {
    await compactStore(join(whole, 'chain'));
    const [stored, encoded] = [bytesIn(join(whole, 'chain')), await peers.blockBytes()].map(
      (bytes) => bytes / height,
    );
    benchmarks.push({
      name: 'disk-bytes',
      value: round(stored!),
      unit: 'bytes of LevelDB per block, after a compaction',
      yardstick: { name: 'the encoded block', value: round(encoded!), unit: 'bytes' },
      ratio: round(stored! / encoded!),
    });
  }
  return benchmarks;
}

/** The targets apply to wall time; the CPU time shows how much of it was spent waiting. */
function timed(
  name: string,
  spent: Spent,
  what: string,
  yardstick: { name: string; spent: Spent },
): Benchmark {
  const unit = ({ cpuMs }: Spent) => `s with ${round(cpuMs / 1000)} s of CPU time`;
  return compare({
    name,
    value: spent.wallMs / 1000,
    unit: `${unit(spent)}: ${what}`,
    yardstick: { name: yardstick.name, value: yardstick.spent.wallMs / 1000, unit: unit(yardstick.spent) },
  });
}
