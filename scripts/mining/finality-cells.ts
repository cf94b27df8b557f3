/** Attacks on finality: shifting partitions, miners that go offline and return, and equivocating miners. */

import { ancestorAt, type HeaderNode } from '../../node/chain/consensus/header-chain.ts';
import { fixedFinality } from '../../node/chain/consensus/testing/fixed-finality.ts';
import { mean } from '../../node/platform/util/statistics.ts';
import { communityRate, equilibriumTarget } from './difficulty-cells.ts';
import { overSeeds, rngOf } from './statistics.ts';
import { createWorld, type MinerOptions, type MiningWorld, type SimMiner } from './world.ts';

const SPACING_MS = 5000;

export interface SplitOptions {
  depth: number;
  miners: number;
  /** Miners that sign on both sides of every partition and deny it. */
  equivocators: number;
  /** Honest miners fixed on the first side; null: partitions shift and heal, and miners go offline. */
  firstSide: number | null;
  blocks: number;
  seeds: number;
}

export interface SplitResult {
  /** Runs in which two conflicting blocks became final. */
  conflicts: number;
  /** Mean number of final heights per 100 blocks of a run: a rule that finalises nothing is safe but useless. */
  finalPer100: number;
}

/** Tracks the highest final block of all miners, and whether any final block conflicted with it. */
function createWitness() {
  let highest: HeaderNode | null = null;
  let conflict = false;
  return {
    highest: () => highest?.height ?? 0,
    conflict: () => conflict,
    see(node: HeaderNode): void {
      if (highest === null) highest = node;
      const [low, high] = node.height < highest.height ? [node, highest] : [highest, node];
      if (ancestorAt(high, low.height) !== low) conflict = true;
      highest = high;
    },
  };
}

/** Searches for conflicting final blocks. */
export function searchConflicts(options: SplitOptions): SplitResult {
  const { depth, miners, equivocators, firstSide, blocks, seeds } = options;
  const label = `splits ${depth} ${miners} ${equivocators} ${firstSide}`;
  const runs = overSeeds(label, seeds, (seed) => {
    const witness = createWitness();
    const { world, move } = splitWorld(options, seed, witness.see);
    let done = 0;
    while (done < blocks && !witness.conflict()) {
      if (firstSide === null) move();
      const some = firstSide === null ? 1 + Math.floor(-Math.log(1 - world.rng.next()) * 15) : 50;
      const before = world.blocks();
      world.runBlocks(some, world.scheduler.nowMs() + 100 * SPACING_MS);
      world.runFor(0);
      done += Math.max(1, world.blocks() - before);
    }
    return { conflict: witness.conflict(), final: witness.highest(), done };
  });
  return {
    conflicts: runs.filter((run) => run.conflict).length,
    finalPer100: mean(runs.map((run) => (100 * run.final) / run.done)),
  };
}

/** Assigns each miner a side; an equivocator is two miners with one author, one fixed on each side. */
function splitWorld(
  options: SplitOptions,
  seed: bigint,
  onFinal: (node: HeaderNode) => void,
): { world: MiningWorld; move: () => void } {
  const { miners, equivocators, firstSide } = options;
  const rng = rngOf(seed, 'sides');
  const honest = miners - equivocators;
  const each = communityRate(SPACING_MS) / miners;
  const powers = Array.from({ length: honest }, () => each * (0.1 + 0.9 * rng.next()));
  const specs: MinerOptions[] = powers.map((hashesPerSecond, author) => ({ author, hashesPerSecond }));
  for (let author = honest; author < miners; author++) {
    for (let twin = 0; twin < 2; twin++) specs.push({ author, hashesPerSecond: each, lies: true });
  }
  const sides = specs.map((_, i) => (i < honest ? Number(i >= (firstSide ?? honest)) : (i - honest) % 2));
  const world = createWorld({
    seed,
    spacingMs: SPACING_MS,
    finality: fixedFinality({ depth: options.depth, minerCount: miners }),
    miners: specs,
    startTarget: equilibriumTarget(communityRate(SPACING_MS), SPACING_MS),
    delayMs: (from, to) => (sides[from.index] === sides[to.index] ? 0 : null),
    onFinal: (_, node) => onFinal(node),
  });
  const settle = (miner: SimMiner, side: number): void => {
    sides[miner.index] = side;
    miner.hashesPerSecond = side > 1 ? 0 : powers[miner.index]!;
  };
  const move = (): void => {
    const heals = rng.next() < 0.15;
    const cut = rng.next();
    for (const miner of world.miners.slice(0, honest)) {
      const isAsleep = rng.next() < 0.08;
      const stays = rng.next() < 0.5 && sides[miner.index]! <= 1;
      if (isAsleep) settle(miner, 2 + miner.index);
      else if (heals) settle(miner, 0);
      else if (!stays) settle(miner, Number(rng.next() < cut));
    }
    world.exchangeTips();
    world.redraw();
  };
  return { world, move };
}
