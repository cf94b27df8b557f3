/** One run of `simulate network`: real cores that mine empty blocks over simulated links. */

import { FLOOR_TARGET, workOf } from '../../../chain/consensus/target.ts';
import { blockId } from '../../../chain/protocol/codec.ts';
import {
  type MinerRecord,
  measureConsensus,
  SETTLING_BLOCKS,
} from '../../../outputs/reports/chain/consensus.ts';
import { toHex } from '../../../platform/util/bytes.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { createSimCommunity } from '../../simulation/engine/community.ts';
import { simulatedSigner, simulatedVerifier } from '../../simulation/engine/keys.ts';
import { drawLinks } from '../../simulation/engine/network.ts';
import { createSimulation, type Simulation } from '../../simulation/engine/simulation.ts';
import { claimedWork } from '../../simulation/engine/work.ts';
import type { Observer } from '../../simulation/engine/world.ts';
import { PROTOCOL } from './options.ts';
import { createSelfishPool, type SelfishPool } from './selfish-pool.ts';
import type { NetworkRun, NetworkSetting } from './types.ts';

export const FINALITY_DEPTH = 12;

/** A run has no finality if its last counted block is not final after this many more. 100 miners need about 250. */
export const PATIENCE_BLOCKS = 1000;

/** The network's least hash rate, in blocks of the lowest difficulty per block time. It lets the difficulty fall. */
const MIN_HEADROOM = 8;

/** Links of each node in the topologies with chords. */
const DEGREE = 3;

/** The selfish miner. */
const POOL = 0;

export interface RunRequest extends NetworkSetting {
  /** One for each miner; they add up to 1. */
  shares: readonly number[];
  blocks: number;
  seed: string;
  signal: AbortSignal | undefined;
  /** Reports how many of the settling and counted blocks exist. */
  onHeight(height: number): void;
}

/** What the observer has seen so far. */
interface Recording {
  miners: MinerRecord[];
  deepestReorganisation: number;
}

interface ChainBlock {
  height: number;
  hash: string;
  author: number;
}

/** The selfish miner, or else the first of the largest. */
export function findLargestMiner(selfish: number, shares: readonly number[]): number {
  return selfish > 0 ? POOL : shares.indexOf(Math.max(...shares));
}

function createObserver(
  recording: Recording,
  lastHeight: number,
  pool: SelfishPool | null,
): Partial<Observer> {
  const { miners } = recording;
  const isCounted = ({ height }: { height: number }): boolean =>
    height > SETTLING_BLOCKS && height <= lastHeight;

  return {
    onFound({ index, world }, header) {
      const block = { height: header.body.height, hash: toHex(blockId(header)) };
      miners[index]!.mined.push({ ...block, minedMs: world.scheduler.nowMs() });
    },
    onEvent(machine, event) {
      if (machine.index === POOL && event.type === 'gossip' && event.topic === 'block')
        pool?.hear(machine, event.bytes);
    },
    onNotice({ index, world }, notice) {
      if (notice.type !== 'tip') return;
      const { disconnected, finalHeight } = notice;

      const { finalHeights } = miners[index]!;
      if (finalHeight !== finalHeights.at(-1)?.height)
        finalHeights.push({ height: finalHeight, atMs: world.scheduler.nowMs() });

      const isHonest = pool === null || index !== POOL;
      if (isHonest && disconnected.some(({ node }) => isCounted(node)))
        recording.deepestReorganisation = Math.max(recording.deepestReorganisation, disconnected.length);
    },
  };
}

/** Each miner's neighbours. The swarm's star has two hubs without a link between them, which stored plans replay. */
function listLinks({ miners, topology }: NetworkSetting, seed: bigint): number[][] {
  if (topology !== 'star') return drawLinks(miners, topology, DEGREE, createRng(deriveSeed(seed, 'links')));

  const hub = miners - 1;
  const spokes = Array.from({ length: hub }, (_, i) => i);
  return [...spokes.map(() => [hub]), spokes];
}

async function startNetwork(request: RunRequest, recording: Recording): Promise<Simulation> {
  const { miners, delayMs, shares, signal } = request;
  const seed = BigInt(request.seed);
  const spacingMs = Math.round(1000 * request.blockSeconds);

  // No step opens within a run, so the market's rules, which the community draws from the seed, have no effect.
  const stepMs = 6 * spacingMs;
  const market = {
    stepMs,
    orderWindowMs: 2 * stepMs,
    readingWindowMs: stepMs,
    firstStepDelayMs: 2 ** 32 - 1,
  };
  const { document, members } = createSimCommunity({
    seed,
    members: miners,
    miners,
    version: PROTOCOL,
    params: { ...market, spacingMs, finalityDepth: FINALITY_DEPTH },
    signerFromSeed: simulatedSigner,
  });

  // Over slow links each miner may be on its own, and must still be able to keep the pace.
  const hashesPerSecond = (Math.max(MIN_HEADROOM, miners) * Number(workOf(FLOOR_TARGET)) * 1000) / spacingMs;
  const pool = request.selfish > 0 ? createSelfishPool() : null;

  const simulation = await createSimulation({
    seed,
    document,
    verifier: simulatedVerifier,
    nodes: members.map(({ account, meter }, member) => ({
      miner: { member, signer: account, nextSigner: meter },
      hashesPerSecond: shares[member]! * hashesPerSecond,
      adversary: member === POOL && pool !== null ? pool : undefined,
    })),
    links: listLinks(request, seed),
    conditions: { delayMs: [delayMs, delayMs], loss: 0, duplication: 0, reordering: 0, bytesPerMs: null },
    work: claimedWork,
    hashesAtOnce: true,
    // The nodes share each block's execution.
    repeatOneIn: 2 ** 30,
    observer: createObserver(recording, SETTLING_BLOCKS + request.blocks, pool),
    signal,
  });

  // The links are the only delay.
  for (const machine of simulation.machines) machine.diskMs = 0;
  return simulation;
}

/** Runs until the last counted block is final on every node, or the wait for that ends. `chain` begins at height 1. */
export async function recordNetwork(request: RunRequest): Promise<Recording & { chain: ChainBlock[] }> {
  const lastHeight = SETTLING_BLOCKS + request.blocks;
  const miners = request.shares.map((): MinerRecord => ({ mined: [], finalHeights: [] }));
  const recording: Recording = { miners, deepestReorganisation: 0 };
  const simulation = await startNetwork(request, recording);

  // The last miner is always honest.
  const getChain = () => simulation.machines.at(-1)!.core!.chain;
  const isFinal = ({ finalHeights }: MinerRecord): boolean =>
    (finalHeights.at(-1)?.height ?? 0) >= lastHeight;
  while (!miners.every(isFinal) && getChain().tip().height < lastHeight + PATIENCE_BLOCKS) {
    await simulation.run(1000 * request.blockSeconds);
    request.onHeight(Math.min(getChain().tip().height, lastHeight));
  }

  const chain = Array.from({ length: lastHeight }, (_, i): ChainBlock => {
    const { height, idHex: hash, author } = getChain().mainChainAt(i + 1)!;
    return { height, hash, author };
  });
  return { ...recording, chain };
}

export async function runNetwork(request: RunRequest): Promise<NetworkRun> {
  const { blocks, shares, seed } = request;
  const { miners, deepestReorganisation, chain } = await recordNetwork(request);
  const findMinedMs = ({ author, hash }: ChainBlock): number =>
    miners[author]!.mined.find((block) => block.hash === hash)!.minedMs;

  const counted = chain.slice(SETTLING_BLOCKS);
  const { staleShare, timeToFinality } = measureConsensus(counted, miners);
  const largest = findLargestMiner(request.selfish, shares);

  return {
    seed,
    staleShare,
    deepestReorganisation,
    meanBlockMs: (findMinedMs(chain.at(-1)!) - findMinedMs(chain[SETTLING_BLOCKS - 1]!)) / blocks,
    timeToFinality,
    chainShare: counted.filter(({ author }) => author === largest).length / blocks,
  };
}
