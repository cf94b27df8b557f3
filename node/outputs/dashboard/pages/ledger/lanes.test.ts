import { describe, expect, it } from 'vitest';
import { lanesOf } from './lanes.ts';

const block = (hash: string, parent: string, height: number, mainChain: boolean) => ({
  hash,
  parent,
  height,
  mainChain,
});

describe('lanes', () => {
  it('keep the main chain on top and a branch on one lane', () => {
    const lanes = lanesOf([
      block('a', '-', 1, true),
      block('b', 'a', 2, true),
      block('x', 'a', 2, false),
      block('c', 'b', 3, true),
      block('y', 'x', 3, false),
    ]);
    expect(Object.fromEntries(lanes)).toEqual({ a: 0, b: 0, c: 0, x: 1, y: 1 });
  });

  it('never put two blocks of a height on one lane', () => {
    const lanes = lanesOf([
      block('a', '-', 1, true),
      block('b', 'a', 2, true),
      block('x', 'a', 2, false),
      block('z', 'a', 2, false),
    ]);
    expect(lanes.get('x')).not.toBe(lanes.get('z'));
  });
});
