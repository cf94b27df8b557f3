/** One run of `simulate network`: real cores that mine empty blocks over simulated links. */

import { spacingOf } from '../../../chain/consensus/author-spacing.ts';
import { FLOOR_TARGET, workOf } from '../../../chain/consensus/target.ts';
import { blockId } from '../../../chain/protocol/codec.ts';
import {
  type MinedBlock,
  type MinerRecord,
  measureConsensus,
  SETTLING_BLOCKS,
} from '../../../outputs/reports/chain/consensus.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { sum } from '../../../platform/util/sums.ts';
import { createSimCommunity } from '../../simulation/engine/community.ts';
import { simulatedSigner, simulatedVerifier } from '../../simulation/engine/keys.ts';
import { drawLinks } from '../../simulation/engine/network.ts';
import { createSimulation, type Simulation } from '../../simulation/engine/simulation.ts';
import { claimedWork } from '../../simulation/engine/work.ts';
import type { Observer } from '../../simulation/engine/world.ts';
import { PATIENCE_BLOCKS } from './cost.ts';
import { PROTOCOL } from './options.ts';
import { createSelfishPool, type SelfishPool } from './selfish-pool.ts';
import type { NetworkRun, NetworkSetting } from './types.ts';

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
  /** Every block in the order of its finding. */
  found: (MinedBlock & { author: number; parentHash: string })[];
  deepestReorganisation: number;
}

/** `chain` runs from height 1 to the tip. */
export type RecordedRun = Recording & { chain: ChainBlock[] };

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
      const { height, parent } = header.body;
      const hash = blockId(header).toHex();
      const block = {
        height,
        hash,
        minedMs: world.scheduler.nowMs(),
        author: index,
        parentHash: parent.toHex(),
      };
      miners[index]!.mined.push(block);
      recording.found.push(block);
    },
    onEvent(machine, event) {
      if (machine.index === POOL) pool?.react(machine, event);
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
  if (topology !== 'star' && topology !== 'selfish-hub')
    return drawLinks(miners, topology, DEGREE, createRng(deriveSeed(seed, 'links')));

  const hub = topology === 'star' ? miners - 1 : POOL;
  const all = Array.from({ length: miners }, (_, i) => i);
  return all.map((miner) => (miner === hub ? all.filter((other) => other !== hub) : [hub]));
}

/** With author spacing, the largest miners may all be waiting for their turn, and the others must keep the pace. */
function findPacingShare({ authorSpacing, miners, shares }: RunRequest): number {
  const waiting = authorSpacing ? spacingOf(miners) - 1 : 0;
  const others = sum(shares.toSorted((a, b) => b - a).slice(waiting));
  return waiting === 0 || others === 0 ? 1 : others;
}

async function startNetwork(request: RunRequest, recording: Recording): Promise<Simulation> {
  const { miners, delayMs, finalityDepth, shares, signal } = request;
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
    params: { ...market, spacingMs, finalityDepth, authorSpacing: Number(request.authorSpacing) },
    signerFromSeed: simulatedSigner,
  });

  // Over slow links each miner may be on its own, and must still be able to keep the pace.
  const headroom = Math.max(MIN_HEADROOM, miners) / findPacingShare(request);
  const hashesPerSecond = (headroom * Number(workOf(FLOOR_TARGET)) * 1000) / spacingMs;
  const pool = request.selfish > 0 ? createSelfishPool(request.topology === 'selfish-hub') : null;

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

/** Runs until the last counted block is final on every node, or the wait for that ends. */
export async function recordNetwork(request: RunRequest): Promise<RecordedRun> {
  const lastHeight = SETTLING_BLOCKS + request.blocks;
  const miners = request.shares.map((): MinerRecord => ({ mined: [], finalHeights: [] }));
  const recording: Recording = { miners, found: [], deepestReorganisation: 0 };
  const simulation = await startNetwork(request, recording);

  // The last miner is always honest.
  const getChain = () => simulation.machines.at(-1)!.core!.chain;
  const isFinal = ({ finalHeights }: MinerRecord): boolean =>
    (finalHeights.at(-1)?.height ?? 0) >= lastHeight;
  while (!miners.every(isFinal) && getChain().tip().height < lastHeight + PATIENCE_BLOCKS) {
    await simulation.run(1000 * request.blockSeconds);
    request.onHeight(Math.min(getChain().tip().height, lastHeight));
  }

  const chain = Array.from({ length: getChain().tip().height }, (_, i): ChainBlock => {
    const { height, idHex: hash, author } = getChain().mainChainAt(i + 1)!;
    return { height, hash, author };
  });
  return { ...recording, chain };
}

export function measureRun(request: RunRequest, recorded: RecordedRun): NetworkRun {
  const { blocks, shares, seed } = request;
  const { miners, deepestReorganisation, chain } = recorded;
  const findMinedMs = ({ author, hash }: ChainBlock): number =>
    miners[author]!.mined.find((block) => block.hash === hash)!.minedMs;

  const counted = chain.slice(SETTLING_BLOCKS, SETTLING_BLOCKS + blocks);
  const { staleShare, timeToFinality } = measureConsensus(counted, miners);
  const chainShares = shares.map(
    (_, miner) => counted.filter(({ author }) => author === miner).length / blocks,
  );

  return {
    seed,
    staleShare,
    deepestReorganisation,
    meanBlockMs: (findMinedMs(counted.at(-1)!) - findMinedMs(chain[SETTLING_BLOCKS - 1]!)) / blocks,
    timeToFinality,
    chainShare: chainShares[findLargestMiner(request.selfish, shares)]!,
    chainShares,
  };
}
