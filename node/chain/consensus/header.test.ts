import { describe, expect, it } from 'vitest';
import { earliestTimestampMs, latestTimestampMs, targetAfter } from './header.ts';
import { ancestorAt, findCommonAncestor, type HeaderNode, marketClockMs } from './header-chain.ts';
import { FLOOR_TARGET, isBelowTarget, minSpacingMs, nextTarget, workOf } from './target.ts';
import { fakeBranch, fakeNode } from './testing/helpers.ts';

const T = 2n ** 240n;
const next = (height: number, target: bigint, elapsedMs: number, spacingMs = 5000) =>
  nextTarget({ height, target, timestampMs: 1_000_000 + elapsedMs }, 1_000_000, spacingMs);

describe('the target', () => {
  it('is unchanged when the spacing is met', () => {
    expect(next(100, T, 5000)).toBe(T);
    expect(next(0, T, 5000)).toBe(T);
    expect(next(100, T, 2000, 2000)).toBe(T);
  });

  // 2^240 x ((n - 1) x 5000 + 10 000) / (n x 5000), computed independently.
  it.each([
    [0, 4, T + T / 4n],
    [9, 4, T + T / 4n],
    [10, 5, T + T / 5n],
    [11, 5, T + T / 5n],
    [58, 29, (T * 30n) / 29n],
    [59, 29, (T * 30n) / 29n],
    [60, 30, 1825741966937663807236074084101015799688400026771472923392326408002373768n],
    [61, 30, (T * 31n) / 30n],
    [1_000_000, 30, (T * 31n) / 30n],
  ])('after height %d follows with window %d', (height, _window, expected) => {
    expect(next(height, T, 10_000)).toBe(expected);
  });

  it('clamps the measured spacing to between a tenth and twelve spacings', () => {
    const least = (T * 97n) / 100n;
    const most = (T * 205n) / 150n;
    expect([next(100, T, 499), next(100, T, 500), next(100, T, 0), next(100, T, -9)]).toEqual([
      least,
      least,
      least,
      least,
    ]);
    expect(next(100, T, 501)).toBeGreaterThan(least);
    expect([next(100, T, 60_000), next(100, T, 60_001), next(100, T, 28_800_000)]).toEqual([
      most,
      most,
      most,
    ]);
    expect(next(100, T, 59_999)).toBeLessThan(most);
  });

  it('never leaves 1..floor', () => {
    expect(next(100, FLOOR_TARGET, 5001)).toBe(FLOOR_TARGET);
    expect(next(100, FLOOR_TARGET, 60_000)).toBe(FLOOR_TARGET);
    expect(next(100, FLOOR_TARGET, 4999)).toBeLessThan(FLOOR_TARGET);
    expect(next(100, FLOOR_TARGET, 500)).toBe(
      27421466445360524795132777211530095365642550079509606230047328244061458922n,
    );
    expect(next(100, 1n, 500)).toBe(1n);
    expect(next(100, 1n, 5000)).toBe(1n);
    expect(next(100, 2n, 60_000)).toBe(2n);
  });

  it("starts at the genesis target, then follows the parent's own spacing", () => {
    const genesis = fakeNode(null, { timestampMs: 1000, target: T });
    expect(targetAfter(genesis, 5000)).toBe(T);
    const first = fakeNode(genesis, { timestampMs: 11_000 });
    expect(targetAfter(first, 5000)).toBe(T + T / 4n);
  });

  it('rounds the minimum timestamp gap up', () => {
    expect(minSpacingMs(2000)).toBe(200);
    expect(minSpacingMs(2001)).toBe(201);
    expect(earliestTimestampMs(fakeNode(null, { timestampMs: 77 }), 2000)).toBe(277);
  });
});

describe('work', () => {
  it('is the expected number of hashes', () => {
    expect(workOf(FLOOR_TARGET)).toBe(4096n);
    expect(workOf(2n ** 256n - 1n)).toBe(1n);
    expect(workOf(0n)).toBe(2n ** 256n);
    expect(workOf(2n)).toBe(2n ** 256n / 3n);
  });

  it('accepts a hash equal to the target, read as big-endian', () => {
    const id = new Uint8Array(32);
    id[1] = 0x0f;
    id.fill(0xff, 2);
    expect(isBelowTarget(id, FLOOR_TARGET)).toBe(true);
    expect(isBelowTarget(id, FLOOR_TARGET - 1n)).toBe(false);
    id[1] = 0x10;
    expect(isBelowTarget(id, FLOOR_TARGET)).toBe(false);
  });

  it('adds up along a branch, genesis not counted', () => {
    const root = fakeNode(null);
    expect(root.work).toBe(0n);
    expect(fakeBranch(root, [1, 2, 3]).work).toBe(3n * 4096n);
    expect(fakeNode(root, { target: FLOOR_TARGET / 2n }).work).toBe(8192n);
  });
});

describe('time', () => {
  it('may run ahead by two spacings, at least 10 s', () => {
    expect(latestTimestampMs(100_000, 2000)).toBe(110_000);
    expect(latestTimestampMs(100_000, 5000)).toBe(110_000);
    expect(latestTimestampMs(100_000, 5001)).toBe(110_002);
    expect(latestTimestampMs(100_000, 10_000)).toBe(120_000);
  });

  it.each([
    [[100], 100],
    [[100, 300], 100],
    [[100, 300, 200], 200],
    [[100, 300, 200, 400], 200],
    [[100, 300, 200, 400, 500], 300],
    [[999, 100, 300, 200, 400, 500], 300],
    [[1, 2, 900, 901, 3, 4, 5], 5],
  ])('the market clock after %j is %d: the lower median of at most five', (timestamps, clock) => {
    let node: HeaderNode | null = null;
    for (const timestampMs of timestamps) node = fakeNode(node, { timestampMs });
    expect(marketClockMs(node!)).toBe(clock);
  });
});

describe('branches', () => {
  const root = fakeNode(null);
  const shared = fakeBranch(root, [1, 2]);
  const left = fakeBranch(shared, [3, 4, 5]);
  const right = fakeBranch(shared, [6]);

  it('meet at their last common node', () => {
    expect(findCommonAncestor(left, right)).toBe(shared);
    expect(findCommonAncestor(right, left)).toBe(shared);
    expect(findCommonAncestor(left, shared)).toBe(shared);
    expect(findCommonAncestor(left, left)).toBe(left);
    expect(findCommonAncestor(fakeNode(root, { author: 9 }), left)).toBe(root);
  });

  it('have one node per height', () => {
    expect(ancestorAt(left, 2)).toBe(shared);
    expect(ancestorAt(left, 5)).toBe(left);
    expect(ancestorAt(left, 0)).toBe(root);
    expect(ancestorAt(left, 6)).toBeNull();
  });

  it('give the same result with jump pointers as by walking', () => {
    const nodes = [root];
    for (let i = 0; i < 300; i++) nodes.push(fakeNode(nodes.at(-1)!));
    const tip = nodes.at(-1)!;
    expect(nodes.map(({ height }) => ancestorAt(tip, height))).toEqual(nodes);
    for (const fork of [0, 1, 62, 63, 64, 200, 299, 300]) {
      for (const length of [1, 63, 150]) {
        const other = fakeBranch(
          nodes[fork]!,
          Array.from({ length }, () => 7),
        );
        expect(findCommonAncestor(tip, other)).toBe(nodes[fork]);
        expect(findCommonAncestor(other, tip)).toBe(nodes[fork]);
      }
    }
  });
});
