import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ancestorAt, type HeaderNode } from './header-chain.ts';
import { fakeNode } from './testing/helpers.ts';
import { cycle, heights, playMiners } from './testing/play-miners.ts';

describe('finality', () => {
  it('scans no deeper than the vote window, however long nothing was justified', () => {
    // A quorum of authors mines, but one of them casts no votes.
    const stalled = (length: number) => {
      let tip = fakeNode(null);
      for (const author of cycle(7, length)) {
        tip = fakeNode(tip, { author, against: author === 0 ? [{ after: 0, upTo: length }] : [] });
      }
      heights(tip.parent!);
      let looks = 0;
      for (let node: HeaderNode | null = tip; node !== null; node = node.parent) {
        const { height } = node;
        Object.defineProperty(node, 'height', {
          get() {
            looks++;
            return height;
          },
        });
      }
      expect(heights(tip)).toEqual([0, 0]);
      return looks;
    };
    expect(stalled(7 * 220)).toBe(stalled(7 * 110));
  });
});

describe('two final blocks never conflict', () => {
  it('under shifting partitions', async () => {
    const miners = 4;
    const phase = fc.record({
      sides: fc.array(fc.nat({ max: 1 }), { minLength: miners, maxLength: miners }),
      authors: fc.array(fc.nat({ max: miners - 1 }), { minLength: 1, maxLength: 10 }),
    });
    let reached = 0;
    await fc.assert(
      fc.property(fc.array(phase, { minLength: 4, maxLength: 14 }), (phases) => {
        const finals = playMiners(phases, miners);
        const highest = finals.reduce((a, b) => (b.height > a.height ? b : a));
        if (highest.height > 0) reached++;
        for (const final of finals) expect(ancestorAt(highest, final.height)).toBe(final);
      }),
      { numRuns: 500 },
    );
    expect(reached).toBeGreaterThan(100);
  });
});
