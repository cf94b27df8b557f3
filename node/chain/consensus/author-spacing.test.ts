import { describe, expect, it } from 'vitest';
import { computeAdmittedSpacing, mayAuthor, spacingOf } from './author-spacing.ts';
import { latestTimestampMs } from './header.ts';
import { fakeBranch, fakeNode } from './testing/helpers.ts';

describe('author spacing by admitted miners', () => {
  it('is a third of them, at least 1', () => {
    expect([1, 3, 5, 6, 8, 9, 10, 12, 100].map(spacingOf)).toEqual([1, 1, 1, 2, 2, 3, 3, 4, 33]);
    expect(computeAdmittedSpacing(10, 5000).spacing).toBe(3);
  });

  it('is waived after the allowed clock drift plus six spacings', () => {
    for (const spacingMs of [2000, 4999, 5000, 5001, 10_000]) {
      const { waiverMs } = computeAdmittedSpacing(10, spacingMs);
      expect(waiverMs - latestTimestampMs(0, spacingMs)).toBe(6 * spacingMs);
    }
  });

  it('applies to a long-time sole author, and is waived after a pause', () => {
    const alone = fakeBranch(
      null,
      Array.from({ length: 80 }, () => 4),
    );
    const form = computeAdmittedSpacing(10, 2000);
    const at = (author: number, ms: number) =>
      mayAuthor(alone, { author, timestampMs: alone.timestampMs + ms }, form);
    expect([at(4, 2000), at(4, 21_999), at(4, 22_000), at(5, 200)]).toEqual([false, false, true, true]);
  });

  it('does not count the genesis as a block of its author', () => {
    const genesis = fakeNode(null);
    const block = { author: genesis.author, timestampMs: genesis.timestampMs + 200 };
    expect(mayAuthor(genesis, block, computeAdmittedSpacing(10, 2000))).toBe(true);
  });

  it('lets an author mine again after two blocks by others, with ten miners', () => {
    const form = computeAdmittedSpacing(10, 2000);
    const returns = (authors: readonly number[]) => {
      const tip = fakeBranch(null, authors);
      return mayAuthor(tip, { author: 1, timestampMs: tip.timestampMs + 200 }, form);
    };
    expect([returns([1]), returns([1, 2]), returns([1, 2, 3]), returns([])]).toEqual([
      false,
      false,
      true,
      true,
    ]);
  });
});
