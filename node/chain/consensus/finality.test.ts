import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type SignedAgainst, VOTE_WINDOW } from './conflicts.ts';
import { quorumOf } from './finality.ts';
import { fixedFinality } from './testing/fixed-finality.ts';
import { fakeBranch, fakeNode } from './testing/helpers.ts';
import { cycle, heights, playMiners } from './testing/play-miners.ts';

describe('finality', () => {
  it('needs more than two thirds of the admitted miners', () => {
    expect([1, 2, 3, 4, 6, 9, 10, 12, 100].map(quorumOf)).toEqual([1, 2, 3, 3, 5, 7, 7, 9, 67]);
  });

  it('is never reached with 6 of 10 authors, at any depth', () => {
    expect(heights(fakeBranch(null, cycle(6, 1000)))).toEqual([0, 0]);
  });

  it('justifies with the seventh author, and is final when seven have built on that', () => {
    // Block 1 has seven authors above it at height 8, and seven blocks that build on that quorum at height 15.
    expect(heights(fakeBranch(null, cycle(7, 7)), 1)).toEqual([0, 0]);
    expect(heights(fakeBranch(null, cycle(7, 8)), 1)).toEqual([1, 0]);
    expect(heights(fakeBranch(null, cycle(7, 14)), 1)).toEqual([7, 0]);
    expect(heights(fakeBranch(null, cycle(7, 15)), 1)).toEqual([8, 1]);
  });

  it('waits for the required depth', () => {
    expect(heights(fakeBranch(null, cycle(7, 36)), 36)).toEqual([29, 0]);
    expect(heights(fakeBranch(null, cycle(7, 37)), 36)).toEqual([30, 1]);
  });

  it('does not count an author at heights it signed against', () => {
    const trunk = fakeBranch(null, cycle(6, 20));
    const seventh = (...against: SignedAgainst[]) => fakeNode(trunk, { author: 6, against });
    expect(heights(seventh())[0]).toBe(14);
    expect(heights(seventh({ after: 0, upTo: 13 }))[0]).toBe(14);
    expect(heights(seventh({ after: 0, upTo: 14 }))[0]).toBe(0);
    expect(heights(seventh({ after: 0, upTo: 99 }))[0]).toBe(0);
    // At the fork point of its other branch, the author counts again.
    expect(heights(seventh({ after: 13, upTo: 20 }))[0]).toBe(13);
    expect(heights(seventh({ after: 13, upTo: 14 }, { after: 10, upTo: 12 }))[0]).toBe(13);
    // And above that height.
    const later = fakeBranch(seventh({ after: 0, upTo: 14 }), cycle(6, 6));
    expect(heights(later)[0]).toBe(20);
  });

  it('forgets authors whose last block is more than a window old', () => {
    const after = (blocks: number) => heights(fakeBranch(null, [6, ...cycle(6, blocks)]))[0];
    const two = (blocks: number) => heights(fakeBranch(null, [...cycle(6, 6), 6, ...cycle(6, blocks)]))[0];
    expect(after(5)).toBe(0);
    expect(two(0)).toBe(0);
    expect(two(1)).toBe(1);
    // The seventh author's only block, at the window's edge and beyond it.
    const stuck = (blocks: number) => {
      const trunk = fakeBranch(null, [...cycle(5, 10), 5]);
      const long = fakeBranch(trunk, cycle(5, blocks));
      return heights(fakeNode(long, { author: 6 }))[0];
    };
    expect(stuck(VOTE_WINDOW - 2)).toBe(10);
    expect(stuck(VOTE_WINDOW - 1)).toBe(0);
  });

  it('only grows along a branch', async () => {
    const reach = fc.record({ after: fc.nat({ max: 40 }), upTo: fc.nat({ max: 60 }) });
    const run = fc.array(
      fc.record({ author: fc.nat({ max: 9 }), against: fc.array(reach, { maxLength: 3 }) }),
      {
        maxLength: 120,
      },
    );
    await fc.assert(
      fc.property(run, (blocks) => {
        const finality = fixedFinality({ depth: 3, minerCount: 10 });
        let node = fakeNode(null);
        let before = [0, 0];
        for (const block of blocks) {
          node = fakeNode(node, block);
          const now = [finality.justifiedHeight(node), finality.finalHeight(node)];
          expect(now[0]).toBeGreaterThanOrEqual(before[0]!);
          expect(now[1]).toBeGreaterThanOrEqual(before[1]!);
          expect(now[1]).toBeLessThanOrEqual(now[0]!);
          before = now;
        }
      }),
      { numRuns: 100 },
    );
  });
});

describe('two final blocks never conflict', () => {
  it('although two justified ones may, when miners switch before the quorum is complete', () => {
    const apart = { sides: [0, 0, 0, 1], authors: [2, 0, 1, 3, 3, 3, 3] };
    // Miners 0 and 1 switch to the longer branch of 3; miner 2 completes the quorum on the branch they left.
    const moved = { sides: [1, 1, 0, 1], authors: [0, 1, 3, 2] };
    const finals = playMiners([apart, moved], 4);
    expect(finals.map(({ height }) => height)).toEqual(finals.map(() => 0));
    const left = fakeBranch(null, [2, 0, 1, 2]);
    let right = fakeBranch(null, [3, 3, 3, 3]);
    for (const [author, upTo] of [
      [0, 2],
      [1, 3],
      [3, 0],
    ] as const) {
      right = fakeNode(right, { author, against: [{ after: 0, upTo }] });
    }
    expect([heights(left, 1, 4), heights(right, 1, 4)]).toEqual([
      [1, 0],
      [4, 0],
    ]);
  });
});
