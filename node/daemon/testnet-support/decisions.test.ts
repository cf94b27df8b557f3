import { expect, it } from 'vitest';
import { recordDecisions } from './decisions.ts';

it('records the talks of a step once, when its orders have closed', () => {
  const entries = [];
  const { onTalks } = recordDecisions({ startedMs: 0, note: (entry) => entries.push(entry) });
  const log = [
    { step: 0, kind: 'intent', account: null },
    { step: 1, kind: 'propose', account: 2 },
  ];

  for (const openStep of [0, 1, 1, 2, 3]) onTalks(log, openStep);
  expect(entries).toEqual([
    { event: 'talked', talks: [{ step: 0, kind: 'intent' }] },
    { event: 'talked', talks: [{ step: 1, kind: 'propose', partner: 'p-0002' }] },
  ]);
});
