import { describe, expect, it } from 'vitest';
import { createDecisionLog, MAX_DECISIONS, MAX_OTHERS } from './decisions.ts';

describe('the decision log', () => {
  it('keeps the latest ones', () => {
    const log = createDecisionLog(3, () => 5);
    for (let i = 0; i < MAX_DECISIONS; i++) log.add({ kind: 'wait', reason: `${i}` });
    expect(log.all()[0]!.reason).toBe('0');
    log.add({ kind: 'wait', reason: 'last' });
    expect(log.all()).toHaveLength(MAX_DECISIONS);
    expect(log.all()[0]!.reason).toBe('1');
    expect(log.all().at(-1)).toMatchObject({ reason: 'last', step: 3, atMs: 5 });
  });

  it('truncates long reasons and long lists', () => {
    const log = createDecisionLog(3, () => 5);
    const others = Array.from({ length: MAX_OTHERS + 1 }, (_, account) => ({ account, reason: 'y' }));
    const { reason } = log.add({ kind: 'propose', reason: 'x'.repeat(200), others });
    expect(reason).toBe('x'.repeat(200));
    expect(log.all()[0]!.others).toHaveLength(MAX_OTHERS);
    expect(log.add({ kind: 'propose', reason: 'x'.repeat(201) }).reason).toBe(`${'x'.repeat(199)}…`);
  });
});
