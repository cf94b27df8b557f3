import { describe, expect, it } from 'vitest';
import { unique } from './edges.ts';

describe('edges', () => {
  it('count a connection once, and as gossip if either end reports it', () => {
    const found = unique([
      { a: 'n02', b: 'n01', mesh: false },
      { a: 'n01', b: 'n02', mesh: true },
      { a: 'n03', b: 'n01', mesh: false },
    ]);
    expect(found).toEqual([
      { a: 'n01', b: 'n02', mesh: true },
      { a: 'n01', b: 'n03', mesh: false },
    ]);
  });
});
