/** Measures author spacing against an insider with nearly all hash power, failed miners, and secret branches. */
import { computeAdmittedSpacing, mayAuthor } from '../../node/chain/consensus/author-spacing.ts';
import { earliestTimestampMs, latestTimestampMs, targetAfter } from '../../node/chain/consensus/header.ts';
import type { HeaderNode } from '../../node/chain/consensus/header-chain.ts';
import { workOf } from '../../node/chain/consensus/target.ts';
import { fixedFinality } from '../../node/chain/consensus/testing/fixed-finality.ts';
import { meanBy } from '../../node/platform/util/statistics.ts';
import { HOUR_MS } from '../../node/platform/util/time.ts';
import { communityRate, equilibriumTarget, steadyBranch } from './difficulty-cells.ts';
import { overSeeds } from './statistics.ts';
import { createWorld, linkSerial, type MiningWorld } from './world.ts';

const MINERS = 10;
const LINK_MS = 50;

export interface CommunityOptions {
  spacingMs: number;
  finalityDepth: number;
  isSpaced: boolean;
  /** Number of registered miners that together have `share` of the hash rate; the rest are equal and capped. */
  insiders: number;
  share: number;
}

function community(options: CommunityOptions, seed: bigint): MiningWorld {
  const { spacingMs, finalityDepth, isSpaced, insiders, share } = options;
  const each = communityRate(spacingMs) / MINERS;
  const honest = MINERS - insiders;
  const insiderRate = insiders === 0 ? 0 : (each * honest * share) / (1 - share) / insiders;
  return createWorld({
    seed,
    spacingMs,
    authorSpacing: isSpaced ? computeAdmittedSpacing(MINERS, spacingMs) : null,
    finality: fixedFinality({ depth: finalityDepth, minerCount: MINERS }),
    miners: Array.from({ length: MINERS }, (_, author) =>
      author < insiders ? { author, hashesPerSecond: insiderRate } : { author, hashesPerSecond: each },
    ),
    startTarget: equilibriumTarget(communityRate(spacingMs), spacingMs),
    delayMs: () => LINK_MS,
  });
}

export interface InsiderResult {
  /** Insiders' share of the blocks of the main chain. */
  share: number;
  /** Share of the blocks at which the final block was at most 60 deep. */
  finalWithin60: number;
}

/** 600 blocks after 400 in which difficulty and authors settle. */
export function insider(options: CommunityOptions, seeds: number): InsiderResult {
  const { spacingMs, isSpaced, insiders } = options;
  const label = `insider ${spacingMs} ${isSpaced} ${insiders}`;
  const runs = overSeeds(label, seeds, (seed) => {
    const world = community(options, seed);
    world.runBlocks(400);
    const watcher = world.miners[MINERS - 1]!;
    const from = watcher.tip;
    let within = 0;
    for (let i = 0; i < 600; i++) {
      world.runBlocks(1, world.scheduler.nowMs() + HOUR_MS);
      const behind = watcher.tip.height - watcher.final.height;
      if (behind <= 60) within++;
    }
    const blocks = watcher.tip.height - from.height;
    let own = 0;
    for (let node = watcher.tip; node.height > from.height; node = node.parent!)
      if (node.author < insiders) own++;
    return {
      share: own / blocks,
      within: within / 600,
    };
  });
  return {
    share: meanBy(runs, (run) => run.share),
    finalWithin60: meanBy(runs, (run) => run.within),
  };
}

export interface DeathResult {
  /** Blocks in the first ten minutes after the deaths, and in the hour after these. */
  firstTenMinutes: number;
  nextHour: number;
}

const TEN_MINUTES_MS = 600_000;
const LIMIT_MS = TEN_MINUTES_MS + HOUR_MS;

/** `dead` of ten equal miners stop at once. */
export function deaths(
  given: { spacingMs: number; isSpaced: boolean; dead: number },
  seeds: number,
): DeathResult {
  const { spacingMs, isSpaced, dead } = given;
  const runs = overSeeds(`deaths ${dead} ${spacingMs} ${isSpaced}`, seeds, (seed) => {
    const options = {
      spacingMs,
      isSpaced,
      finalityDepth: 36,
      insiders: 0,
      share: 0,
    };
    const world = community(options, seed);
    world.runBlocks(200);
    for (const miner of world.miners.slice(MINERS - dead)) miner.hashesPerSecond = 0;
    world.redraw();
    const fromMs = world.scheduler.nowMs();
    const times: number[] = [fromMs];
    // The miner of the last block adopts it at once; the others follow one link delay later.
    const highest = () => Math.max(...world.miners.map((miner) => miner.tip.height));
    let height = highest();
    while (times[times.length - 1]! - fromMs < LIMIT_MS) {
      const before = world.blocks();
      world.runBlocks(1, fromMs + LIMIT_MS);
      if (world.blocks() === before) break;
      const now = highest();
      if (now > height) times.push(world.scheduler.nowMs());
      height = now;
    }
    return countBlocks(times);
  });
  return {
    firstTenMinutes: meanBy(runs, (run) => run.first),
    nextHour: meanBy(runs, (run) => run.hour),
  };
}

function countBlocks(times: readonly number[]) {
  const fromMs = times[0]!;
  const between = (a: number, b: number) => times.filter((at) => at > fromMs + a && at <= fromMs + b).length;
  return {
    first: between(0, TEN_MINUTES_MS),
    hour: between(TEN_MINUTES_MS, TEN_MINUTES_MS + HOUR_MS),
  };
}

/** Minimum depth at which a branch takeover counts. */
const CONFIRMED = 12;

/**
 * A colluding minority mines a secret branch at `power` times the honest hash rate, ignoring the cap. Each block is as
 * early as author spacing and the future limit allow, using the waiver where needed. Returns when the branch has more
 * work than the honest one, which grows by one block per spacing; null if not within 720 honest blocks.
 */
export function secretBranch(given: {
  spacingMs: number;
  insiders: number;
  power: number;
}): { afterSpacings: number; honestDepth: number } | null {
  const { spacingMs, insiders, power } = given;
  const trunk = steadyBranch(spacingMs);
  const futureMs = latestTimestampMs(0, spacingMs);
  const honestWork = Number(workOf(trunk.target));
  let tip = trunk;
  let nowMs = trunk.timestampMs;
  for (let serial = 1; ; serial++) {
    const { author, timestampMs } = nextSecret(tip, spacingMs, insiders);
    const target = targetAfter(tip, spacingMs);
    const hashing = (Number(workOf(target)) / honestWork / power) * spacingMs;
    nowMs = Math.max(nowMs + hashing, timestampMs - futureMs);
    tip = linkSerial(tip, target, { author, timestampMs }, 100_000 + serial);
    const passed = (nowMs - trunk.timestampMs) / spacingMs;
    if (passed > 720) return null;
    if (passed >= CONFIRMED && Number(tip.work - trunk.work) > honestWork * passed) {
      return { afterSpacings: passed, honestDepth: Math.ceil(passed) };
    }
  }
}

/** The insider that may author the next block soonest, and its timestamp. */
function nextSecret(tip: HeaderNode, spacingMs: number, insiders: number) {
  const spacing = computeAdmittedSpacing(MINERS, spacingMs);
  const soon = earliestTimestampMs(tip, spacingMs);
  for (let timestampMs = soon; ; timestampMs += spacingMs / 2) {
    for (let author = 0; author < insiders; author++) {
      if (mayAuthor(tip, { author, timestampMs }, spacing)) return { author, timestampMs };
    }
  }
}
