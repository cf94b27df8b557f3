import { expect, it } from 'vitest';
import { createSensorCheck } from './sensor-check.ts';

const HOURS = 48;

/** Two summer days: 500 W of load, 3 kW of sun for six hours, and a battery that moves 9 kWh into the evening. */
function runHome(show, { meterDelay = 0, curtailedShare = 0 } = {}) {
  const learnt = [];
  const check = createSensorCheck({ connectionW: 6000, pvWp: 4000 }, 3_600_000, (step) => learnt.push(step));
  const flowsIn = (step) => {
    const hour = step % 24;
    const pvWh = hour >= 9 && hour < 15 ? 3000 : 0;
    const storedChangeWh = pvWh > 0 ? 1500 : hour >= 18 ? -1500 : 0;
    return { loadWh: 500, pvWh, storedChangeWh, curtailedWh: curtailedShare * pvWh };
  };

  const warned = [];
  for (let step = 0; step < HOURS; step++) {
    const { loadWh, pvWh, ...other } = { ...flowsIn(step), ...show(flowsIn(step), step) };
    check.onReported({ step, loadWh, pvWh, storedWh: 0 }, other);

    const real = flowsIn(step - meterDelay);
    const metered = { loadWh: real.loadWh + real.storedChangeWh, pvWh: real.pvWh - real.curtailedWh };
    check.onMetered({ ...metered, step: step - meterDelay, storedWh: null });
    if (check.warnings().length > 0) warned.push(step);
  }
  return { learnt, warned };
}

it.each([
  ['a frozen load', () => ({ loadWh: 0 })],
  ['load in Wh', () => ({ loadWh: 500_000 })],
  ['frozen PV', () => ({ pvWh: 0 })],
  ['PV in Wh', ({ pvWh }) => ({ pvWh: 1000 * pvWh })],
])("warns of %s, and learns the meter's balance", (_, show) => {
  const { learnt, warned } = runHome(show);

  expect(warned.filter((step) => step >= 24)).toHaveLength(24);
  expect(Math.abs(learnt[36].loadWh - learnt[36].pvWh + 2500)).toBeLessThan(100);
  expect(Math.max(...learnt.map(({ loadWh }) => loadWh))).toBeLessThan(600);
});

it('warns of a frozen charge, whose errors cancel over a day', () => {
  expect(runHome(() => ({ storedChangeWh: 0 })).warned).toContain(HOURS - 1);
});

it.each([
  ['curtailed PV', () => ({}), { curtailedShare: 0.5 }],
  ['load in whole kWh', (_, step) => ({ loadWh: 1000 * (step % 2) })],
  ['standby use and PV measured before the inverter', ({ pvWh }) => ({ loadWh: 420, pvWh: 1.05 * pvWh })],
  ['one jump of a counter', (_, step) => (step === 5 ? { loadWh: 9e6 } : {})],
])('accepts %s', (_, show, options) => {
  const { learnt, warned } = runHome(show, options);

  expect(warned).toEqual([]);
  expect(learnt[5].loadWh).toBeLessThanOrEqual(1000);
});

it('stops warning within a day of the repair', () => {
  const { warned } = runHome((_, step) => (step < 10 ? { loadWh: 500_000 } : {}));
  expect(warned.at(-1)).toBeLessThan(10 + 24);
});

it('keeps learning, in order, while the meter lags', () => {
  const { learnt } = runHome(() => ({ loadWh: 0 }), { meterDelay: 2 });

  expect(learnt.map(({ step }) => step)).toEqual([...Array(HOURS - 1).keys()]);
  expect(learnt[30].loadWh).toBe(500);
});
