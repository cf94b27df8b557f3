import { describe, expect, it } from 'vitest';
import { measurePropagationMs } from './records.ts';
import { listSent } from './sent.ts';

describe('records of a run', () => {
  it('give the block propagation delays', () => {
    const saw = (times: Record<string, number>) => ({
      tips: Object.entries(times).map(([hash, atMs]) => ({ hash, atMs })),
    });
    const nodes = [saw({ a: 100, b: 1000 }), saw({ a: 130, b: 990 }), saw({ a: 150 }), saw({})];
    expect(measurePropagationMs(nodes)).toBe((30 + 50 + 10) / 3);
    expect(measurePropagationMs([saw({ a: 100 })])).toBeNull();
  });

  it('list each expired transaction once, as the first node had it', () => {
    const one = (id, receivedMs) => ({ id, kind: 'contract', step: 3, receivedMs });
    const nodes = [
      { node: 'n01', activity: null, expired: [one('x', 20), one('y', 30)] },
      { node: 'n02', activity: null, expired: [one('x', 10)] },
    ];
    expect(listSent({ nodes, absent: [], fromStep: 0 })).toMatchObject([
      { id: 'x', sender: 'n02', acceptedMs: 10 },
      { id: 'y', sender: 'n01', acceptedMs: 30 },
    ]);
  });
});
