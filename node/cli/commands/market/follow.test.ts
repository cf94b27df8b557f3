import { expect, it } from 'vitest';
import { createOrderLog } from './follow.ts';

const OPEN = {
  id: 'ab'.repeat(32),
  step: 3,
  side: 'buy',
  energyWh: 750,
  limitMicroEurPerKwh: 180_000,
  state: 'open',
  filledWh: null,
  priceMicroEurPerKwh: null,
  note: null,
};

it('prints each change of an order once, also if a snapshot repeats it', () => {
  const log = createOrderLog();
  const tell = (...orders) => log({ fromStep: 3, steps: [{ step: 3, orders }] });
  const named = 'step 3  abababababab  ';

  expect(tell(OPEN)).toEqual([`${named}buy 0.750 kWh at 0.1800  open`]);
  expect(tell(OPEN)).toEqual([]);
  expect(tell({ ...OPEN, state: 'partly-filled', filledWh: 500, priceMicroEurPerKwh: 142_500 })).toEqual([
    `${named}buy 0.750 kWh at 0.1800  partly filled: 0.500 kWh at 0.1425`,
  ]);
  expect(tell({ ...OPEN, energyWh: null, state: 'dropped', note: 'why' })).toEqual([
    `${named}-  dropped (why)`,
  ]);
  expect(tell()).toEqual([`${named}no longer known to this node`]);
});

it('reports the orders of a step that a snapshot lacks, as after a return to a save', () => {
  const log = createOrderLog();
  log({ snapshot: true, fromStep: 0, steps: [{ step: 3, orders: [OPEN] }] });

  expect(log({ snapshot: false, fromStep: 0, steps: [] })).toEqual([]);
  expect(log({ snapshot: true, fromStep: 0, steps: [] })).toEqual([
    'step 3  abababababab  no longer known to this node',
  ]);
  expect(log({ snapshot: true, fromStep: 0, steps: [{ step: 3, orders: [] }] })).toEqual([]);
});
