import { describe, expect, it } from 'vitest';
import { PowerCheck } from './power-check.ts';

const HOUR = 60;

/** Feeds a sample every five minutes. `shown` turns the true registers and power at a minute into the device's. */
function follow(minutes, powerAt, shown = () => ({})) {
  const check = new PowerCheck(null, true);
  const truth = [{ importWh: 0, exportWh: 0 }];
  const changes = [];

  for (let minute = 0; minute <= minutes; minute++) {
    const powerW = powerAt(minute);
    const { importWh, exportWh } = truth[minute];
    truth.push({
      importWh: importWh + Math.max(0, powerW) / 60,
      exportWh: exportWh - Math.min(0, powerW) / 60,
    });
    if (minute % 5 !== 0) continue;

    const sent = { ...truth[minute], powerW, hasRegister: true, ...shown(minute, truth, powerW) };
    const registers = { importWh: Math.floor(sent.importWh), exportWh: Math.floor(sent.exportWh) };
    check.observe({ ...sent, registers, maxPowerW: 45_000, atMs: minute * 60_000 });

    const state = check.mismatch === null ? 'fine' : check.mismatch.isShort ? 'short' : 'mismatch';
    if (state !== (changes.at(-1)?.[0] ?? 'fine')) changes.push([state, minute]);
  }
  return changes;
}

const steady = (powerW) => () => powerW;
/** Exports from 8:00 to 16:00. */
const solar = (minute) =>
  minute % (24 * HOUR) >= 8 * HOUR && minute % (24 * HOUR) < 16 * HOUR ? -2400 : 600;
const bursts = (minute) => (minute % 170 >= 125 ? 3000 : 60);
const scale = ({ importWh, exportWh }, convert) => ({
  importWh: convert(importWh),
  exportWh: convert(exportWh),
});
const stuck = (_, truth) => truth[0];

describe('a register', () => {
  it.each([
    [1200, 65],
    [-1200, 65],
    [600, 110],
    [60, 1100],
  ])('that stands still at %i W is short after more than an hour and 1.1 kWh', (powerW, minute) => {
    expect(follow(24 * HOUR, steady(powerW), stuck)).toEqual([['short', minute]]);
  });

  it('that is no longer sent is short after three hours', () => {
    const unsent = (minute, truth) => ({ ...truth[0], hasRegister: minute === 0 });
    expect(follow(4 * HOUR, steady(1200), unsent)).toEqual([['short', 185]]);
  });

  it.each([
    [0.26, []],
    [0.24, ['short']],
    [0.001, ['short']],
  ])('that counts %f of the energy gives %j', (share, changes) => {
    const shown = (minute, truth) => scale(truth[minute], (wh) => wh * share + 1e-6);
    expect(follow(24 * HOUR, steady(1200), shown).map(([state]) => state)).toEqual(changes);
  });

  it.each([
    ['makes up for the loss', (minute) => (minute < 180 ? 0 : minute)],
    ['goes on where it stopped', (minute) => Math.max(0, minute - 175)],
  ])('that %s is fine a quarter of an hour later', (_, countedAt) => {
    expect(follow(6 * HOUR, steady(1200), (minute, truth) => truth[countedAt(minute)])).toEqual([
      ['short', 65],
      ['fine', 195],
    ]);
  });

  it('that only jumps every three hours stays short', () => {
    const shown = (minute, truth) => truth[minute - (minute % 180)];
    expect(follow(24 * HOUR, steady(1200), shown)).toEqual([['short', 65]]);
  });

  it.each([
    ['exportWh', 550],
    ['importWh', 110],
  ])('stays short while only the other one counts, until %s is repaired', (register, from) => {
    const repairedAt = (register === 'exportWh' ? 60 : 66) * HOUR;
    const shown = (minute) => (minute < repairedAt ? { [register]: 0 } : {});

    const changes = follow(72 * HOUR, solar, shown);
    expect(changes.map(([state]) => state)).toEqual(['short', 'fine']);
    expect(changes[0][1]).toBeLessThanOrEqual(from);
    expect(changes[1][1]).toBe(repairedAt + 15);
  });

  it('that stopped in the sun is fine soon after a repair at night', () => {
    const shown = (minute, truth) =>
      minute < 9 * HOUR
        ? {}
        : {
            exportWh: truth[9 * HOUR].exportWh,
            importWh: truth[9 * HOUR].importWh + 10 * Math.max(0, minute - 20 * HOUR),
          };

    expect(follow(24 * HOUR, solar, shown)).toEqual([
      ['short', 605],
      ['fine', 1220],
    ]);
  });
});

describe('no shortfall is found', () => {
  it.each([
    ['an idle home whose sensor shows 40 W', steady(40), stuck],
    ['a battery that swings around zero', (minute) => (minute % 20 < 10 ? 300 : -300), stuck],
    ['whole kWh', solar, (minute, truth) => scale(truth[minute], (wh) => wh - (wh % 1000))],
    ['a register that is renewed hourly', bursts, (minute, truth) => truth[minute - (minute % 60)]],
    [
      'an hourly export beside a prompt import',
      solar,
      (m, truth) => ({ exportWh: truth[m - (m % 60)].exportWh }),
    ],
    ['a power without a sign', solar, (_, __, powerW) => ({ powerW: Math.abs(powerW) })],
  ])('in %s', (_, powerAt, shown) => {
    expect(follow(72 * HOUR, powerAt, shown)).toEqual([]);
  });

  it.each([
    ['kW that are read as W', (powerW) => Math.trunc(powerW / 1000)],
    ['W that are read as kW', (powerW) => powerW * 1000],
  ])('in a right register beside %s, but a lasting mismatch', (_, convert) => {
    const changes = follow(72 * HOUR, solar, (_, __, powerW) => ({ powerW: convert(powerW) }));
    expect(changes.map(([state]) => state)).toEqual(['mismatch']);
  });
});
