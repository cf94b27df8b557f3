import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { scratchFile } from '../../../platform/files/testing/scratch.ts';
import { HOME_MODEL_FILE, readHomeModel } from '../model-file.ts';
import { loadCommunity } from './load.ts';
import { meterCsv, writeCommunity } from './testing/files.ts';

const ev = { from: '18:00', until: '07:00', kwhPerDay: 10, kw: 7.4 };
const waterHeater = { kwhPerDay: 4, kw: 1.2 };
const measured = { load: { file: 'a.csv', column: 'energy_kwh' } };
const load = (member: object) =>
  loadCommunity(writeCommunity([{ name: 'a', ...measured, ...member }], { 'a.csv': meterCsv([1, 2, 3]) }));

describe('cars and water heaters in a community file', () => {
  it('become devices that survive the data folder', () => {
    const { models } = load({
      ev,
      waterHeater: { ...waterHeater, litres: 200, cop: 2, inconveniencePerKwh: 0.05 },
    });
    expect(models[0]!.flexible).toMatchObject([
      {
        kind: 'car',
        fromMinute: 1080,
        untilMinute: 420,
        dailyWh: 10_000,
        powerW: 7400,
        shiftCostMicroEurPerKwh: 0,
      },
      { kind: 'water-heater', dailyWh: 4000, powerW: 1200, bufferWh: 2326, shiftCostMicroEurPerKwh: 50_000 },
    ]);
    const { dir } = scratchFile();
    writeFileSync(join(dir, HOME_MODEL_FILE), JSON.stringify(models[0]));
    expect(readHomeModel(dir, { homeModel: HOME_MODEL_FILE })).toEqual(models[0]);
  });

  it('warn that measured data may include them, and keep to the connection', () => {
    const { warnings, plan, models } = load({ ev, connectionKw: 6 });
    expect(warnings.join()).toContain('ev is added to the measured load');
    expect(warnings.join()).not.toContain('raised');
    expect([plan.homes[0]!.connectionW, models[0]!.connectionLimitW]).toEqual([6000, 6000]);
  });

  it.each([
    [{ ev: { ...ev, until: '19:00' } }, /give only 7\.4 kWh/, /at least 10$/],
    [{ waterHeater: { kwhPerDay: 10, kw: 0.5 } }, /cannot keep the water hot/, /at least 0\.81,/],
    [{ ev: { ...ev, from: '6 pm' } }, /ev\.from/, /18:00/],
  ])('refuse %j', (member, message, remedy) => {
    expect(() => load(member)).toThrow(
      expect.objectContaining({
        message: expect.stringMatching(message),
        remedy: expect.stringMatching(remedy),
      }),
    );
  });
});
