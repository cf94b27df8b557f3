import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeConflicts, NO_CONFLICTS, type SignedAgainst, VOTE_WINDOW, votesFor } from './conflicts.ts';
import type { HeaderNode } from './header-chain.ts';

const HEIGHT = 1000;
const blockAt = (height: number, against: readonly SignedAgainst[]) => {
  const body = { conflicts: encodeConflicts(height, against) };
  return { height, signed: { header: { body } } } as unknown as HeaderNode;
};
/** The heights in the vote window for which the block casts no vote. */
const silentAt = (...against: SignedAgainst[]) => {
  const block = blockAt(HEIGHT, against);
  const heights = [...Array(HEIGHT).keys()].slice(HEIGHT - VOTE_WINDOW);
  return heights.filter((height) => !votesFor(block, height));
};

describe('conflicts', () => {
  it('withhold votes for exactly the heights between the fork and the other block', () => {
    expect(silentAt()).toEqual([]);
    expect(silentAt({ after: 990, upTo: 993 })).toEqual([991, 992, 993]);
    expect(silentAt({ after: 990, upTo: 991 }, { after: 995, upTo: 996 })).toEqual([991, 996]);
    expect(silentAt({ after: 998, upTo: 1300 })).toEqual([999]);
    expect(silentAt({ after: 100, upTo: 281 })).toEqual([280, 281]);
    expect(silentAt({ after: 100, upTo: 279 })).toEqual([]);
  });

  it('cover the previous 720 blocks; other heights get no vote', () => {
    expect(VOTE_WINDOW).toBe(720);
    const block = blockAt(HEIGHT, []);
    expect([279, 280, 999, 1000, 1001].map((height) => votesFor(block, height))).toEqual([
      ...[false, true, true, false, false],
    ]);
    expect(encodeConflicts(HEIGHT, [])).toEqual(NO_CONFLICTS);
    expect(encodeConflicts(HEIGHT, [{ after: 0, upTo: HEIGHT }])).toEqual(NO_CONFLICTS.map(() => 255));
  });

  it('combine over several branches as a union', async () => {
    const reach = fc
      .record({ after: fc.nat({ max: 1100 }), length: fc.integer({ min: 1, max: 900 }) })
      .map(({ after, length }) => ({ after, upTo: after + length }));
    await fc.assert(
      fc.property(
        fc.array(reach, { maxLength: 4 }),
        fc.integer({ min: 280, max: 999 }),
        (against, height) => {
          const isAgainst = against.some(({ after, upTo }) => height > after && height <= upTo);
          expect(votesFor(blockAt(HEIGHT, against), height)).toBe(!isAgainst);
        },
      ),
    );
  });
});
