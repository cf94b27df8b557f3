import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CAPTURES } from '../../../metering/mqtt/testing/captures.ts';
import { withFolder } from '../../../metering/mqtt/testing/helpers.ts';
import { telemetryReport } from './telemetry.ts';

function write(dir: string, name: string, lines: readonly unknown[]): string {
  writeFileSync(join(dir, name), lines.map((line) => JSON.stringify(line)).join('\r\n'));
  return join(dir, name);
}

describe('inspect telemetry', () => {
  it.each(CAPTURES)('counts $name', async ({ path, map, timeZone, energy }) => {
    expect(await telemetryReport(path, { payload: map, device: 'meter', timeZone })).toMatchObject(energy);
  });

  it('names the refused message and the gap that it leaves', async () => {
    const { path } = CAPTURES.find(({ name }) => name === 'tasmota-spike.jsonl')!;
    const report = await telemetryReport(path, { payload: 'tasmota' });
    expect(report).toMatchObject({
      unit: 'kWh',
      periodSeconds: 60,
      outcomes: { stored: 20, implausible: 1 },
      gaps: [{ start: '2026-05-12T09:04:00Z', end: '2026-05-12T09:06:00Z' }],
    });
    expect(report.messages[5]).toMatchObject({ line: 6, outcome: 'implausible', importWh: 80 });
  });

  it("applies a user's mapping to the output of mosquitto_sub", () =>
    withFolder(async (dir) => {
      const fields = [
        { topic: '{device}/obis', path: ['1.8.0'], unit: 'kWh' },
        { topic: '{device}/obis', path: 'out.1', unit: 'Wh', quantity: 'export' },
      ];
      const lines = [1, 2, 3].map((n) => ({
        tst: `2026-05-12T11:0${n}:00.000000+0200`,
        topic: 'home/obis',
        retain: n === 1 ? 1 : 0,
        payload: { '1.8.0': `77.${n}`, out: [n, 5 * n] },
      }));
      const options = { payload: 'custom', device: 'home', mapping: write(dir, 'map.json', [fields]) };
      expect(await telemetryReport(write(dir, 'a.jsonl', lines), options)).toMatchObject({
        importWh: 100,
        exportWh: 5,
        outcomes: { retained: 1, stored: 2 },
      });
    }));

  it.each([
    [[], {}, 'no messages'],
    [[{ at: 1e9, payload: '' }], {}, /line 1.*topic/],
    [[{ at: '2026-05-12T09:00:00', topic: 'a', payload: '' }], {}, '--time-zone'],
    [[], { timeZone: 'Rome' }, '--time-zone'],
    [[], { payload: 'custom' }, '--mapping'],
  ])('refuses %j with %j', (lines, options, message) =>
    withFolder((dir) =>
      expect(
        telemetryReport(write(dir, 'a.jsonl', lines), { payload: 'tasmota', ...options }),
      ).rejects.toThrow(message),
    ),
  );
});
