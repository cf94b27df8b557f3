import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CAPTURES } from '../../../home/metering/testing/captures.ts';
import { withFolder } from '../../../home/metering/testing/helpers.ts';
import { telemetryReport } from './telemetry.ts';

function write(dir: string, name: string, lines: readonly unknown[]): string {
  writeFileSync(join(dir, name), lines.map((line) => JSON.stringify(line)).join('\r\n'));
  return join(dir, name);
}

describe('inspect telemetry', () => {
  it.each(CAPTURES)('counts $name', async ({ path, map, timeZone, energy }) => {
    expect(await telemetryReport(path, { payload: map, device: 'meter', timeZone })).toMatchObject(energy);
  });

  /** Two hours of messages; `n` counts periods of five minutes. */
  it.each([
    ['a healthy meter', (n) => ({ energy: 7 + n / 10, power: 1200 }), null],
    ['a register in whole kWh', (n) => ({ energy: 7 + Math.floor(n / 10), power: 1200 }), null],
    ['unsigned power during export', (n) => ({ energy: 7, produced_energy: 3 + n / 10, power: 1200 }), null],
    ['a meter without power', (n) => ({ energy: 7 + n / 5 }), null],
    ['an idle meter', (n) => ({ energy: 0, power: 3, uptime: n }), null],
    ['a register that recovers', (n) => ({ energy: 7 + Math.max(0, n - 12) / 10, power: 1200 }), null],
    ['an invalid clamp that is not counted', (n) => ({ energy_a: 7 + n / 10, energy_b: -1 }), null],
    [
      'a stuck register',
      () => ({ energy: 7, power: 1200 }),
      'counted 0 Wh while its power added up to about 1300 Wh',
    ],
    ['a stuck export register', () => ({ energy: 7, produced_energy: 2, power: -1200 }), 'counted 0 Wh'],
    ['a register that counts tenfold', (n) => ({ energy: 7 + n, power: 1200 }), 'counted 12000 Wh'],
    ['a negative register', (n) => ({ energy_a: 7 + n / 10, energy_produced_a: -1 }), '"energy_produced_a"'],
    ['an unknown register', (n) => ({ index: { hc: n }, volts: 230 + (n % 2) }), /rise: "index.hc"$/],
    ['tiers beside a dead total', (n) => ({ energy: 0, current_tier2_summ_delivered: n }), null],
  ])('judges %s', (_, payloadAt, warning) =>
    withFolder(async (dir) => {
      const lines = Array.from({ length: 25 }, (_, n) => ({
        at: 1.7e9 + 300 * n,
        topic: 'zigbee2mqtt/meter',
        payload: payloadAt(n),
      }));
      const { warnings } = await telemetryReport(write(dir, 'a.jsonl', lines), { payload: 'zigbee2mqtt' });
      expect(warnings).toMatchObject(
        warning ? [{ code: 'METER_REGISTER', message: expect.stringMatching(warning) }] : [],
      );
    }),
  );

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
