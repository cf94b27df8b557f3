import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createSolarLog, readSolarLog, solarWh } from './solar-log.ts';

const at = (minute: number) => Date.parse('2027-06-01') + minute * 60_000;

function logPath() {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-solar-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return join(dir, 'solar.jsonl');
}

it('measures output across a crash, and reports a gap at an end or a reset as unknown', () => {
  const path = logPath();
  const before = createSolarLog(path, () => at(60));
  for (let minute = 0; minute < 60; minute++) before({ atMs: at(minute), pvWh: 5000 + 10 * minute });
  appendFileSync(path, `[${at(60)},56`);
  const after = createSolarLog(path, () => at(41 * 1440));
  after({ atMs: at(120), pvWh: 6200 });
  after({ atMs: at(135), pvWh: 0 });
  after({ atMs: at(150), pvWh: 6500 });
  const samples = readSolarLog(path);
  expect(samples).toHaveLength(7);
  expect([15, 60, 120, 150].map((end) => solarWh(samples, at(0), at(end)))).toEqual([150, null, 1200, null]);
  after({ atMs: at(41 * 1440), pvWh: 7000 });
  expect(readSolarLog(path)).toHaveLength(1);
});

it('measures a day between two midnights at which the PV inverter sleeps', () => {
  const path = logPath();
  const before = createSolarLog(path, () => at(0));
  for (const [minute, pvWh] of [[-420, 5000], [-415, 5010], [0]]) before({ atMs: at(minute), pvWh });

  const after = createSolarLog(path, () => at(1440));
  for (const [minute, pvWh] of [[120], [1020, 9010], [1440]]) after({ atMs: at(minute), pvWh });
  expect(solarWh(readSolarLog(path), at(0), at(1440))).toBe(4000);
});

it('forgets the samples of clocks that were ahead', () => {
  const path = logPath();
  let nowMs = 0;
  const record = createSolarLog(path, () => nowMs);
  for (const [minute, pvWh] of [
    [0, 100],
    [140, 200],
    [30, 300],
    [135, 900],
    [150, 1000],
  ]) {
    nowMs = at(minute);
    record({ atMs: nowMs, pvWh });
  }
  expect(solarWh(readSolarLog(path), at(0), at(150))).toBe(900);
});

const [PAST, FUTURE] = [Date.parse('2000-01-01'), Date.parse('2099-01-01')];

it.each([
  ['a device clock in the past', PAST, at(20)],
  ['a device clock in the future', FUTURE, at(20)],
  ['both clocks in the past', PAST, PAST],
  ["the node's clock in the future", at(20), FUTURE],
])('loses no sample to %s after a restart', (_, atMs, wrongNowMs) => {
  const path = logPath();
  let nowMs = at(15);
  const before = createSolarLog(path, () => nowMs);
  before({ atMs: at(0), pvWh: 100 });
  before({ atMs: at(15), pvWh: 200 });
  const after = createSolarLog(path, () => nowMs);
  nowMs = wrongNowMs;
  after({ atMs, pvWh: 250 });
  nowMs = at(30);
  after({ atMs: at(30), pvWh: 400 });
  expect(solarWh(readSolarLog(path), at(0), at(30))).toBe(300);
});
