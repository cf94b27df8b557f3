import { expect, it } from 'vitest';
import { createBody } from '../../chain/protocol/codec.ts';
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

it('records an order for a step that closed long ago as expired', () => {
  const entries = [];
  const params = { firstStepDelayMs: 0, stepMs: 3_600_000, orderWindowMs: 3_600_000 };
  const genesis = { timeMs: Date.now() - 1.5 * 3_600_000, params };
  const { onDecided } = recordDecisions({ startedMs: 0, note: (entry) => entries.push(entry) }, genesis);
  const payload = { side: 0, energyWh: 750, limitMicroEurPerKwh: 180_000 };

  // Step 0 closed 90 minutes ago. Step 1 closed 30 minutes ago, which a lagging market clock may not show yet.
  for (const step of [0, 1, 2])
    onDecided(7, createBody({ kind: 'order', step, account: 7, sequence: 0, payload }));

  expect(entries.filter(({ event }) => event === 'decided')).toHaveLength(3);
  expect(entries.flatMap(({ refusal }) => refusal ?? [])).toEqual([
    { kind: 'order', step: 0, code: 'TX_EXPIRED' },
  ]);
});
