import { describe, expect, it } from 'vitest';
import { expiredIn, propagationMsOf } from './from-logs.ts';

const tip = (hash: string, time: number) => `${JSON.stringify({ time, event: 'tip', hash })}\n`;

describe('logs of a run', () => {
  it('give the block propagation delays', () => {
    const logs = [tip('a', 100) + tip('b', 1000), tip('a', 130) + tip('b', 990), tip('a', 150), 'no JSON\n'];
    expect(propagationMsOf(logs)).toBe((30 + 50 + 10) / 3);
    expect(propagationMsOf([tip('a', 100)])).toBeNull();
  });

  it('list each expired transaction once', () => {
    const one = (id: string) => ({ id, kind: 'contract', step: 3 });
    const line = (id: string) => `${JSON.stringify({ event: 'expired', ...one(id) })}\n`;
    expect(expiredIn([line('x') + line('y'), line('x')])).toEqual([one('x'), one('y')]);
  });
});
