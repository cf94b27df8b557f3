import { describe, expect, it } from 'vitest';
import { failureOf } from './swarm-actions.ts';
import { checkNodes } from './swarm-options.ts';

describe('the end of a swarm', () => {
  it('names the file of a failed plan, which a seed alone does not reproduce', () => {
    const kept = ['swarm-failures/liveness-4.json', 'swarm-failures/throws-7.json'];
    const failure = failureOf({ seeds: 9, overdue: ['sleep'] }, kept);
    expect(failure).toMatchObject({
      code: 'CHECK_FAILED',
      message: '2 of 9 seeds violated an invariant',
      remedy: 'reproduce a failure: wattmesh simulate replay swarm-failures/liveness-4.json',
    });
  });

  it('reports planned faults that never occurred, and passes otherwise', () => {
    expect(failureOf({ seeds: 9, overdue: ['sleep'] }, [])?.message).toContain('sleep');
    expect(failureOf({ seeds: 9, overdue: [] }, [])).toBeNull();
  });

  it('supports communities of 3 to 200 nodes', () => {
    expect([undefined, 3, 200].map(checkNodes)).toEqual([undefined, 3, 200]);
    for (const nodes of [2, 201, 3.5, Number.NaN]) expect(() => checkNodes(nodes)).toThrow('--nodes');
  });
});
