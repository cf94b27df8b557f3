import { describe, expect, it } from 'vitest';
import { STRIP, type StripBlock, withNew, withRead } from './strip.ts';

const block = (height: number, hash = `h${height}`) => ({
  height,
  hash,
  parent: `h${height - 1}`,
  author: 'p-0001',
  timestampMs: height,
  leadingZeros: 3,
  transactionCount: 0,
  tradeCount: 0,
  tradedWh: 0,
  sizeBytes: 200,
});
const shown = (blocks: readonly StripBlock[]) =>
  blocks.map(({ hash, orphaned }) => (orphaned ? `(${hash})` : hash));

describe('the block strip', () => {
  it('fills the gap of blocks that came before the subscription or without a connection', () => {
    const before = withNew(withNew([], block(1)), block(5));
    expect(shown(withRead(before, [block(4), block(3), block(2), block(1)]))).toEqual([
      'h1',
      'h2',
      'h3',
      'h4',
      'h5',
    ]);
  });

  it('marks replaced blocks, whether the replacement was notified or fetched', () => {
    const before = [1, 2, 3].reduce((blocks, height) => withNew(blocks, block(height)), [] as StripBlock[]);
    expect(shown(withNew(before, block(2, 'x2')))).toEqual(['h1', '(h2)', '(h3)', 'x2']);
    expect(shown(withRead(before, [block(3, 'x3'), block(2, 'x2')]))).toEqual([
      'h1',
      '(h2)',
      'x2',
      '(h3)',
      'x3',
    ]);
  });

  it('restores a block that returns to the main chain', () => {
    const left = withNew(withNew([], block(2)), block(2, 'x2'));
    expect(shown(withRead(left, [block(2)]))).toEqual(['(x2)', 'h2']);
  });

  it('keeps the newest', () => {
    const read = Array.from({ length: STRIP }, (_, i) => block(100 + i));
    expect(shown(withRead([{ ...block(7), orphaned: false }], read))).toEqual(read.map(({ hash }) => hash));
  });
});
