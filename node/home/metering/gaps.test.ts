import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { DEFAULT_MAX_POWER_W, observe, openCounter } from './counter.ts';
import { openRegisters, updateRegisters } from './registers.ts';

const LIMITS = { maxPowerW: DEFAULT_MAX_POWER_W, burstMs: 1000 };
const START_MS = Date.UTC(2026, 7, 15);

/** Counts reports of [Wh, hour measured, hour received], beside another counter that runs. */
function countWh(reports) {
  const [first, ...later] = reports.map(([valueWh, measured, received = measured]) => ({
    valueWh,
    clockMs: measured === null ? null : START_MS + measured * HOUR_MS,
    receivedMs: START_MS + received * HOUR_MS,
  }));

  const limits = { ...LIMITS, trustsZero: true };
  return later.reduce((counter, point) => observe(counter, point, limits).counter, openCounter(first)).series
    .totalWh;
}

it.each([0, 1])('counts three silent days after a queued report of %i Wh', (wh) => {
  const reports = [
    [wh, 0],
    [wh, 0.25, 72],
    [wh + 15_000, 72],
    [wh + 15_100, 72.25],
  ];
  expect([countWh(reports), countWh(reports.slice(1))]).toEqual([15_100, 15_100]);
});

it.each([
  ['with timestamps', (hour) => [0, hour]],
  ['without timestamps', (hour) => [0, null, hour]],
  ['from a clock that was never set', (hour) => [0, hour - START_MS / HOUR_MS, hour]],
  ['around a silence', (hour) => [0, hour < 720 ? hour / 10 : hour]],
])('does not count the lifetime total after a month of false zeros %s', (_, buildZero) => {
  const zeros = Array.from({ length: 721 }, (_zero, hour) => buildZero(hour));
  expect(countWh([...zeros, [200_000, 720.1], [200_040, 720.2]])).toBe(40);
});

const outage = fc.record({
  queued: fc.nat(4),
  silentMinutes: fc.oneof(fc.nat(120), fc.nat(60 * 24 * 60)),
  importW: fc.nat(9000),
  exportW: fc.oneof(fc.constant(0), fc.nat(9000)),
  /** A restart of the node, between the queue and the current reports. */
  downMinutes: fc.oneof(fc.constant(0), fc.nat(600)),
});

it('loses no energy through gaps, queued reports, restarts and registers that start at zero', async () => {
  const startWh = fc.constantFrom(0, 1, 4_210_000);

  const property = fc.property(
    startWh,
    startWh,
    fc.boolean(),
    fc.array(outage, { maxLength: 4 }),
    (importWh, exportWh, hasClock, outages) => {
      const meter = { import: importWh, export: exportWh };
      let nowMs = START_MS;
      let stored = JSON.stringify(openRegisters({ importWh, exportWh }));

      function measure(minutes, importW = 600, exportW = 0) {
        nowMs += minutes * MINUTE_MS;
        meter.import += Math.floor((importW * minutes) / 60);
        meter.export += Math.floor((exportW * minutes) / 60);

        const samples = Object.entries(meter).map(([quantity, value]) => ({
          channel: quantity,
          quantity,
          value,
          input: 0,
        }));
        return { samples, clockMs: hasClock ? nowMs : null, isRedelivery: false };
      }

      function deliver(report) {
        stored = JSON.stringify(
          updateRegisters(JSON.parse(stored), { ...report, receivedMs: nowMs }, LIMITS).state,
        );
      }

      deliver(measure(0));
      deliver(measure(5));
      for (const { queued, silentMinutes, importW, exportW, downMinutes } of outages) {
        const queue = Array.from({ length: queued }, () => measure(5));
        measure(silentMinutes, importW, exportW);
        queue.forEach(deliver);

        // Without timestamps, only a jump within 15 minutes of the queue can be told from a fault.
        deliver(measure(hasClock ? downMinutes : downMinutes % 15));
        deliver(measure(5));
      }

      expect(JSON.parse(stored)).toMatchObject({ importWh: meter.import, exportWh: meter.export });
    },
  );
  await fc.assert(property, { numRuns: 200 });
});
