import { expect, it } from 'vitest';
import { readChargingPlan } from '../../../home/metering/home-link.ts';
import { createChargingGuidance } from './charging-guidance.ts';
import { createStepDeltas } from './load-and-pv.ts';

const HOUR_MS = 3_600_000;
const START_MS = Date.UTC(2025, 7, 15);
const genesis = { params: { calendarStartMs: START_MS, stepNominalMs: HOUR_MS } } as never;
const at = (hours: number) => START_MS + hours * HOUR_MS;

it('sends decided steps ahead of time, and only changes', () => {
  const decided = [[0, 300]];
  const sent: unknown[] = [];
  const update = createChargingGuidance({
    genesis,
    agent: { flexibleWh: (step) => decided[step] ?? null },
    publish: (plan) => sent.push(readChargingPlan(Buffer.from(JSON.stringify(plan)))),
  });
  update(at(-0.5));
  update(at(0.5));
  decided.push([3700, 0]);
  update(at(0.9));
  update(at(2));
  const first = { fromMs: at(0), untilMs: at(1), chargeWh: [0, 300] };
  expect(sent).toEqual([[first], [first, { fromMs: at(1), untilMs: at(2), chargeWh: [3700, 0] }], []]);
});

it.each([
  [1, [{ chargedWh: 700, owedWh: 50 }]],
  [2, undefined],
  [0, undefined],
])('passes on a report of one device to an agent that plans %i', (count, flexible) => {
  const learnt: unknown[] = [];
  const take = createStepDeltas(genesis, (step) => learnt.push(step), count);
  take({ atMs: at(0), loadWh: 100, pvWh: 0, storedWh: 0, flexible: [{ chargedWh: 100, owedWh: 750 }] });
  take({
    atMs: at(1),
    loadWh: 1000,
    pvWh: 40,
    curtailedWh: 2,
    storedWh: 0,
    flexible: [{ chargedWh: 800, owedWh: 50 }],
  });
  expect(learnt).toEqual([{ step: 0, loadWh: 900, pvWh: 42, storedWh: 0, flexible }]);
});
