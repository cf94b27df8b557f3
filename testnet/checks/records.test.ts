import { describe, expect, it } from 'vitest';
import { listExpired, measurePropagationMs } from './records.ts';

describe('records of a run', () => {
  it('give the block propagation delays', () => {
    const saw = (times: Record<string, number>) => ({
      tips: Object.entries(times).map(([hash, atMs]) => ({ hash, atMs })),
    });
    const nodes = [saw({ a: 100, b: 1000 }), saw({ a: 130, b: 990 }), saw({ a: 150 }), saw({})];
    expect(measurePropagationMs(nodes)).toBe((30 + 50 + 10) / 3);
    expect(measurePropagationMs([saw({ a: 100 })])).toBeNull();
  });

  it('list each expired transaction once', () => {
    const one = (id: string) => ({ id, kind: 'contract', step: 3 });
    const nodes = [{ expired: [one('x'), one('y')] }, { expired: [one('x')] }];
    expect(listExpired(nodes)).toEqual([one('x'), one('y')]);
  });
});
