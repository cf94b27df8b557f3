import { expect, it } from 'vitest';
import { listDisturbances } from './disturbances.ts';

const at = (event, atMs) => ({ event, atMs });
const disturbed = (cause, fromMs, untilMs = null) => ({ event: 'disturbed', cause, fromMs, untilMs });

it('counts a node as down from its last sign of life until it has recovered', () => {
  const first = [at('started', 0), at('recovered', 5), at('alive', 10)];
  expect(listDisturbances(first)).toEqual([]);

  const restarted = [...first, at('started', 30), at('started', 40)];
  expect(listDisturbances(restarted)).toEqual([{ cause: 'down', fromMs: 10, untilMs: null }]);
  expect(listDisturbances([...restarted, at('recovered', 60), disturbed('links', 70)])).toEqual([
    { cause: 'down', fromMs: 10, untilMs: 60 },
    { cause: 'links', fromMs: 70, untilMs: null },
  ]);
});

it('merges only the delays of a meter that overlap', () => {
  const entries = [disturbed('meter', 0, 10), disturbed('meter', 2, 11), disturbed('meter', 20, 30)];
  expect(listDisturbances(entries).map(({ fromMs, untilMs }) => [fromMs, untilMs])).toEqual([
    [0, 11],
    [20, 30],
  ]);
});
