import { describe, expect, it } from 'vitest';
import { latestTimestampMs } from '../../node/chain/consensus/header.ts';
import { blocksAfterSleep, equilibriumTarget, spacingUnderLies } from './difficulty-cells.ts';
import { searchConflicts } from './finality-cells.ts';
import { catchUp, rosenfeld } from './fork-cells.ts';
import { deaths, insider, secretBranch } from './spacing-cells.ts';
import { createWorld } from './world.ts';

const T = 5000;
const START = 2n ** 230n;

describe('simulated miners', () => {
  const run = (seed: bigint) => {
    const world = createWorld({
      seed,
      spacingMs: T,
      miners: [
        { author: 0, hashesPerSecond: 45_000 },
        { author: 1, hashesPerSecond: 45_000 },
      ],
      startTarget: equilibriumTarget(90_000, T),
      delayMs: () => 500,
    });
    world.runBlocks(300);
    return { world, times: world.miners.map((miner) => miner.tip.timestampMs) };
  };

  it('is deterministic per seed, and differs between seeds', () => {
    expect(run(7n).times).toEqual(run(7n).times);
    expect(run(7n).times).not.toEqual(run(8n).times);
  });

  it('follows hash rates: half of the blocks each, one chain', () => {
    const { world } = run(3n);
    const [first, second] = world.miners;
    expect(first!.found + second!.found).toBe(300);
    expect(Math.abs(first!.found - 150)).toBeLessThan(60);
    expect(Math.abs(first!.tip.height - second!.tip.height)).toBeLessThanOrEqual(2);
  });

  it('holds back blocks from the future', () => {
    const world = createWorld({
      seed: 1n,
      spacingMs: T,
      miners: [
        { author: 0, hashesPerSecond: 0, skewMs: 1000, stamp: 'latest' },
        { author: 1, hashesPerSecond: 0 },
      ],
      startTarget: START,
    });
    const block = world.author(world.miners[0]!)!;
    expect(block.timestampMs).toBe(latestTimestampMs(world.scheduler.nowMs() + 1000, T));
    world.runFor(999);
    expect(world.miners[1]!.tip).toBe(world.root);
    world.runFor(1);
    expect(world.miners[1]!.tip).toBe(block);
  });
});

describe('difficulty', () => {
  const cell = { spacingMs: T, seeds: 40 };

  it('keeps the mean spacing within 5 %, with its known bias', () => {
    const mean = spacingUnderLies(cell, 0, 'clock');
    expect(mean).toBeGreaterThan(T);
    expect(mean).toBeLessThan(1.05 * T);
  });

  it('produces no burst of blocks after an eight-hour pause', () => {
    expect(blocksAfterSleep(cell)).toBeLessThan(1.2 * 60);
  });

  it('tolerates false timestamps from half the hash power', () => {
    for (const stamp of ['latest', 'earliest'] as const) {
      expect(Math.abs(spacingUnderLies(cell, 0.5, stamp) / T - 1)).toBeLessThan(0.07);
    }
  });
});

describe('forks', () => {
  it('are overtaken about as often as Rosenfeld predicts', () => {
    expect(rosenfeld(0.1, 6)).toBeCloseTo(0.000591, 6);
    expect(rosenfeld(0.3, 6)).toBeCloseTo(0.15645, 5);
    const { probability, expected } = catchUp({
      q: 0.3,
      confirmations: 6,
      spacingMs: T,
      races: 1000,
      stamp: 'clock',
    });
    expect(probability).toBeGreaterThan(0.8 * expected);
    expect(probability).toBeLessThan(2 * expected);
  });
});

describe('author spacing', () => {
  const one = { spacingMs: T, finalityDepth: 36, insiders: 1, share: 0.995 };

  it('bounds an insider by a third from genesis on', () => {
    expect(insider({ ...one, isSpaced: false }, 3).share).toBeGreaterThan(0.98);
    const bounded = insider({ ...one, isSpaced: true }, 3);
    expect(bounded.share).toBeLessThan(0.35);
    expect(bounded.finalWithin60).toBeGreaterThan(0.95);
  });

  it('keeps a chain going with one miner of ten', () => {
    const { firstTenMinutes } = deaths({ spacingMs: T, isSpaced: true, dead: 9 }, 5);
    expect(firstTenMinutes).toBeGreaterThan(5);
  });

  it('counts every block of the survivors: half of the miners reach the nominal pace again', () => {
    const { nextHour } = deaths({ spacingMs: T, isSpaced: false, dead: 5 }, 5);
    expect(nextHour / 720).toBeGreaterThan(0.93);
    expect(nextHour / 720).toBeLessThan(1.03);
  });

  it('prevents two insiders from overtaking in secret, but not three', () => {
    expect(secretBranch({ spacingMs: T, insiders: 2, power: 199 })).toBeNull();
    expect(secretBranch({ spacingMs: T, insiders: 3, power: 199 })).not.toBeNull();
  });
});

describe('finality', () => {
  const given = { depth: 12, miners: 10, blocks: 400, seeds: 10 };

  it('breaks under a fixed partition exactly when both sides reach seven authors', () => {
    expect(searchConflicts({ ...given, equivocators: 3, firstSide: 3 }).conflicts).toBe(0);
    expect(searchConflicts({ ...given, equivocators: 4, firstSide: 2 }).conflicts).toBe(0);
    expect(searchConflicts({ ...given, equivocators: 4, firstSide: 3 }).conflicts).toBe(10);
  });

  it('holds under moving partitions against three equivocators, but not six', () => {
    const moving = { ...given, equivocators: 3, firstSide: null, blocks: 1500, seeds: 20 };
    expect(searchConflicts({ ...moving, equivocators: 6 }).conflicts).toBeGreaterThan(0);
    const safe = searchConflicts(moving);
    expect(safe.conflicts).toBe(0);
    expect(safe.finalPer100).toBeGreaterThan(20);
  });
});
