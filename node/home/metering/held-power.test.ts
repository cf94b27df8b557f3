/** Frozen, steady and rounded powers beside right and wrong registers, as `PowerCheck` judges them. */
import { describe, expect, it } from 'vitest';
import { PowerCheck } from './power-check.ts';

const HOUR = 60;
const DAY = 24 * HOUR;

/** A flat: a fridge, a morning, an evening, and a kettle that is over before a report every 15 minutes sees it. */
function flat(minute) {
  const hour = (minute % DAY) / HOUR;
  const baseW = hour < 6 ? 70 : hour < 8 ? 600 : hour < 17 ? 180 : hour < 21 ? 1100 : 250;
  const kettleW = hour > 6 && minute % 195 >= 2 && minute % 195 < 5 ? 2000 : 0;
  return baseW + (minute % 70 < 30 ? 70 : 0) + kettleW + ((minute * 7) % 11);
}

/** Exports from 11:00 to 17:00. */
function solar(minute) {
  const sinceMinutes = (minute % DAY) - 11 * HOUR;
  const isSunny = sinceMinutes >= 0 && sinceMinutes < 6 * HOUR;
  return isSunny ? -Math.round(20 + 250 * Math.sin((Math.PI * sinceMinutes) / (6 * HOUR))) : flat(minute);
}

function nameState(mismatch) {
  if (mismatch === null) return 'fine';
  if (mismatch.isShort) return 'short';
  return mismatch.frozen ? 'frozen' : 'mismatch';
}

/** Each change of the finding, with its minute. `power`, `share` and `stepWh` turn the truth into what the device sends. */
function follow(
  everyMinutes,
  { load = flat, power = load, share = () => 1, stepWh = 1, parts, days = 3, restartAt },
) {
  let check = new PowerCheck(null, true);
  const counted = { importWh: 0, exportWh: 0 };
  const changes = [];

  for (let minute = 0; minute <= days * DAY; minute++) {
    if (minute === restartAt) check = new PowerCheck(check.mismatch, true);
    if (minute % everyMinutes === 0) {
      const show = (wh) => stepWh * Math.floor(wh / stepWh);
      const registers = { importWh: show(counted.importWh), exportWh: show(counted.exportWh) };
      const sample = { registers, hasRegister: true, powerW: power(minute), reportedW: parts?.(minute) };
      check.observe({ ...sample, maxPowerW: 45_000, atMs: minute * 60_000 });

      const state = nameState(check.mismatch);
      if (state !== (changes.at(-1)?.[0] ?? 'fine')) changes.push([state, minute]);
    }
    counted[load(minute) < 0 ? 'exportWh' : 'importWh'] += (share(minute) * Math.abs(load(minute))) / HOUR;
  }
  return changes;
}

const listStates = (...given) => follow(...given).map(([state]) => state);
const freeze =
  (powerW, from, until = Number.POSITIVE_INFINITY, load = flat) =>
  (minute) =>
    minute >= from && minute < until ? powerW : load(minute);
const round = (stepW) => (minute) => stepW * Math.round(flat(minute) / stepW);
const tenth = () => 0.1;

describe.each([1, 5, 15])('with a report every %i minutes', (every) => {
  it.each([
    ['1150 W', { power: freeze(1150, HOUR) }, 10 * HOUR],
    ['1150 W from the start', { power: freeze(1150, 0) }, 10 * HOUR],
    ['a round 1000 W', { power: freeze(1000, HOUR) }, 12 * HOUR],
    ['3400 W in the evening', { power: freeze(3400, 18 * HOUR) }, 24 * HOUR],
    ['an export', { power: freeze(-2300, HOUR) }, 10 * HOUR],
    ['a 330 W that is always near the load', { power: freeze(330, HOUR) }, 12 * HOUR],
    ['a low 35 W', { power: freeze(35, HOUR) }, 10 * HOUR],
    ['1150 W beside steps of 100 Wh', { power: freeze(1150, HOUR), stepWh: 100 }, 12 * HOUR],
    ['1150 W beside whole kWh', { power: freeze(1150, HOUR), stepWh: 1000 }, 48 * HOUR],
  ])('a power that freezes at %s is blamed for good', (_, device, latestMinute) => {
    const [state, minute] = follow(every, device).at(-1);
    expect(state).toBe('frozen');
    expect(minute).toBeLessThanOrEqual(latestMinute);
  });

  it('a power that freezes at the higher of two loads is blamed when the load leaves it again', () => {
    const load = (minute) => (minute % (8 * HOUR) < 2 * HOUR ? 1150 : 150);
    expect(listStates(every, { load, power: () => 1150 })).toEqual(['short', 'fine', 'frozen']);
  });

  it('a frozen import power is blamed beside a live export power', () => {
    const parts = (minute) => [1150, Math.max(0, -solar(minute))];
    const power = (minute) => 1150 - parts(minute)[1];
    expect(listStates(every, { load: solar, power, parts })).toEqual(['short', 'frozen']);
  });

  it('a power that freezes during each export stays blamed at night, until it shows an export', () => {
    const power = (minute) => (solar(minute) < 0 && minute < 3 * DAY ? 1150 : solar(minute));
    const changes = follow(every, { load: solar, power, days: 4 });

    expect(changes.slice(-2).map(([state, minute]) => [state, Math.floor(minute / DAY)])).toEqual([
      ['frozen', 0],
      ['fine', 3],
    ]);
  });

  it.each([
    ['moves again', freeze(1150, HOUR, DAY)],
    ['is left out', (minute) => (minute < DAY ? 1150 : 0)],
  ])('the blame ends soon after the power %s', (_, power) => {
    const [state, minute] = follow(every, { power }).at(-1);
    expect([state, minute >= DAY && minute <= DAY + 45]).toEqual(['fine', true]);
  });

  it('a register that stops beside a frozen power is short until it counts', () => {
    const share = (minute) => Number(minute < DAY || minute >= DAY + 8 * HOUR);
    const changes = follow(every, { power: freeze(1150, HOUR), share }).slice(-2);

    expect(changes).toEqual([
      ['short', DAY + 3 * HOUR + every],
      ['frozen', DAY + 8 * HOUR + every],
    ]);
  });

  it('a restart delays the finding of that stop by three hours at most', () => {
    const device = {
      power: freeze(1150, HOUR),
      share: (minute) => Number(minute < DAY),
      restartAt: DAY + HOUR,
    };
    expect(follow(every, device).at(-1)).toEqual(['short', DAY + 4 * HOUR + every]);
  });

  it.each([
    ['a live power', {}],
    ['a power in steps of 100 W', { power: round(100) }],
    ['a power in steps of 250 W', { power: round(250) }],
    ['a power that is renewed every 15 minutes', { power: (minute) => flat(minute - (minute % 15)) }],
    ['a steady load', { load: () => 1200 }],
    ['a steady load and steps of 100 Wh', { load: () => 1300, stepWh: 100 }],
    ['a steady load, from the third hour', { load: () => 1200, share: (minute) => (minute < 127 ? 1 : 0.1) }],
    ['a power that freezes later', { power: freeze(1150, 19 * HOUR) }],
    ['a power that freezes later, below the register', { power: freeze(60, 19 * HOUR) }],
    ["a power that freezes later, at the register's level", { power: freeze(120, 19 * HOUR) }],
    ["a power that freezes at night, at the register's evening level", { power: freeze(120, DAY) }],
  ])('a register that counts a tenth stays short beside %s', (_, device) => {
    expect(listStates(every, { share: tenth, ...device })).toEqual(['short']);
  });

  it.each([
    ['counted a tenth', 0.1],
    ['stood still', 0],
  ])('a register that %s under a steady load is fine after its repair', (_, fault) => {
    const share = (minute) => (minute >= 127 && minute < 607 ? fault : 1);
    expect(listStates(every, { load: () => 1200, share })).toEqual(['short', 'fine']);
  });

  it.each([
    ['changes every hour', (minute) => 700 + 300 * (Math.floor((minute + 20) / HOUR) % 3), 2 * HOUR],
    ['falls to 3 W for good', (minute) => (minute < 10 * HOUR ? 700 + (minute % 7) : 3), 36 * HOUR],
  ])('a repaired register is fine under a load that %s', (_, load, withinMinutes) => {
    const changes = follow(every, { load, share: (minute) => (minute < 10 * HOUR ? 0.1 : 1) });
    expect(changes.map(([state]) => state)).toEqual(['short', 'fine']);
    expect(changes[1][1]).toBeLessThanOrEqual(10 * HOUR + withinMinutes);
  });

  it.each([
    ['a power in steps of 100 W', { power: round(100) }],
    ['a steady load', { load: () => 1200 }],
    ['a steady load and whole kWh', { load: () => 330, stepWh: 1000 }],
    [
      'a round 100 W for 55 and 145 W',
      { load: (minute) => (minute % 240 < 120 ? 55 : 145), power: () => 100 },
    ],
    ['the mean of a load that cycles', { load: (minute) => (minute % 15 < 5 ? 110 : 440), power: () => 330 }],
  ])('nothing is found in a right register beside %s', (_, device) => {
    expect(follow(every, device)).toEqual([]);
  });
});
