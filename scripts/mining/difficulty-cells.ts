/** Measures the retarget in the steady state, after a pause and under false timestamps. */
import { targetAfter } from '../../node/chain/consensus/header.ts';
import type { HeaderNode } from '../../node/chain/consensus/header-chain.ts';
import { FLOOR_TARGET } from '../../node/chain/consensus/target.ts';
import { mean } from '../../node/platform/util/statistics.ts';
import { HOUR_MS } from '../../node/platform/util/time.ts';
import { overSeeds } from './statistics.ts';
import { createWorld, linkSerial, type MinerOptions, type MiningWorld, type Stamp } from './world.ts';

/** Hashes that ten miners at full power make in one spacing, by the hash unit of the presets. */
const WORK_PER_SPACING = 450_000;
const WARM_UP_BLOCKS = 200;

export interface DifficultyCell {
  spacingMs: number;
  seeds: number;
}

/** All hash power of ten miners of the presets, in hashes per second. */
export function communityRate(spacingMs: number): number {
  return (WORK_PER_SPACING * 1000) / spacingMs;
}

/** Target at which this hash rate finds a block per spacing. */
export function equilibriumTarget(hashesPerSecond: number, spacingMs: number): bigint {
  const target = 2n ** 256n / BigInt(Math.round((hashesPerSecond * spacingMs) / 1000)) - 1n;
  return target < FLOOR_TARGET ? target : FLOOR_TARGET;
}

/** A chain that has run long enough to reach steady state. */
function settledWorld(
  { spacingMs }: DifficultyCell,
  seed: bigint,
  miners?: readonly MinerOptions[],
): MiningWorld {
  const rate = communityRate(spacingMs);
  const world = createWorld({
    seed,
    spacingMs,
    miners: miners ?? [{ author: 0, hashesPerSecond: rate }],
    startTarget: equilibriumTarget(rate, spacingMs),
  });
  world.runBlocks(WARM_UP_BLOCKS);
  return world;
}

/** Blocks in the 300 s after all miners slept for 8 hours. */
export function blocksAfterSleep(cell: DifficultyCell): number {
  const counts = overSeeds(`sleep ${cell.spacingMs}`, cell.seeds, (seed) => {
    const world = settledWorld(cell, seed);
    const miner = world.miners[0]!;
    const rate = miner.hashesPerSecond;
    miner.hashesPerSecond = 0;
    world.redraw();
    world.runFor(8 * HOUR_MS);
    miner.hashesPerSecond = rate;
    world.redraw();
    const before = world.blocks();
    world.runFor(300_000);
    return world.blocks() - before;
  });
  return mean(counts);
}

/** Mean spacing in ms over 1 000 blocks while a share of the hash power uses false timestamps. */
export function spacingUnderLies(cell: DifficultyCell, share: number, stamp: Stamp): number {
  const rate = communityRate(cell.spacingMs);
  const label = `lies ${share} ${stamp} ${cell.spacingMs}`;
  const spacings = overSeeds(label, cell.seeds, (seed) => {
    const world = settledWorld(cell, seed, [
      { author: 0, hashesPerSecond: rate * (1 - share) },
      { author: 1, hashesPerSecond: rate * share, stamp },
    ]);
    const fromMs = world.scheduler.nowMs();
    world.runBlocks(1000);
    return (world.scheduler.nowMs() - fromMs) / 1000;
  });
  return mean(spacings);
}

/** A steady-state branch on which ten authors take turns. */
export function steadyBranch(spacingMs: number): HeaderNode {
  const target = equilibriumTarget(communityRate(spacingMs), spacingMs);
  let node = linkSerial(null, target, { author: 0xffff, timestampMs: 1_000_000 }, 0);
  for (let i = 1; i <= 100; i++) {
    const by = { author: i % 10, timestampMs: node.timestampMs + spacingMs };
    node = linkSerial(node, targetAfter(node, spacingMs), by, i);
  }
  return node;
}
