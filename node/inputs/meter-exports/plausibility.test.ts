import { expect, it } from 'vitest';
import { HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { checkPlausibility } from './plausibility.ts';
import { seriesOf } from './series.ts';

const START_MS = Date.UTC(2025, 5, 1, 22);

/** A week of quarter-hours from local midnight. */
const week = (wh, shiftMs = 0) =>
  seriesOf(
    Array.from({ length: 672 }, (_, i) => {
      const startMs = START_MS + shiftMs + i * QUARTER_MS;
      return { startMs, endMs: startMs + QUARTER_MS, wh: wh(i) };
    }),
  );
const noise = (i, seed) => Math.abs(Math.sin(i * 12.9898 + seed * 78.233) * 43_758.5453) % 1;
const home = (seed) => (i) => 40 + 200 * noise(i, seed);
const clear = (i) => 900 * Math.max(0, Math.sin((((i % 96) - 26) / 54) * Math.PI));
const cloudy = (i) => clear(i) * (0.4 + 0.6 * noise(i, 0));
const check = (...members) =>
  checkPlausibility(
    members.map(({ connectionW, hasBattery, ...flows }, i) => ({
      name: 'abcdef'[i],
      connectionW,
      hasBattery,
      flows,
    })),
    'Europe/Rome',
  ).map(({ kind, severity, members: names, message }) => `${kind} ${severity} ${names.join('')}: ${message}`);

it('finds nothing in ordinary homes', () => {
  const east = (i) => cloudy(i) * (1.5 - (i % 96) / 96);
  expect(
    check(
      { import: week(home(1)), export: week(cloudy), connectionW: 3000 },
      { import: week(home(2)), export: week(east) },
      { load: week(home(3)), pv: week(cloudy) },
    ),
  ).toEqual([]);
  expect(check({ export: week(home(1)), hasBattery: true })).toEqual([]);
});

it('takes no battery that fills in the morning for a wrong clock', () => {
  const feedIn = (sun, from, until) => week((i) => (i % 96 >= from && i % 96 < until ? sun(i) : 0));
  const hazy = (seed) => (i) => clear(i) * (0.7 + 0.3 * noise(i, seed));
  const small = { export: feedIn(hazy(1), 36, 70) };

  // Larger roofs show that the sun is up for all of the battery's day.
  const large = [3, 4, 5, 6].map((seed) => ({ export: week(hazy(seed)) }));
  expect(check(small, ...large, { export: feedIn(hazy(2), 44, 76) })).toEqual([]);

  // Some clouds pass both roofs at once.
  const nearby = (i) => hazy(1)(i) + 2 * hazy(2)(i);
  expect(check(small, { export: feedIn(nearby, 44, 76) })).toEqual([]);
});

it.each([
  [[{ import: week(() => 1000), connectionW: 3000 }], /^beyond-connection error a: .*4\.0 kW/],
  [[{ import: week((i) => 1000 * home(1)(i)) }], /^beyond-connection warning a/],
  [[{ pv: week((i) => clear(i + 48)) }], /^night-generation warning a/],
  [[{ import: week(cloudy) }], /^solar-import warning a/],
  [
    [{ import: week(home(1)) }, { import: week((i) => (i < 9 ? 0 : Math.round(home(1)(i)))) }],
    /^same-meter error ab/,
  ],
  [
    [{ pv: week((i) => cloudy(i - 1)) }, { pv: week(cloudy) }, { pv: week(cloudy) }],
    /^shifted warning ab: .*15 minutes later/,
  ],
  [
    [{ pv: week(clear) }, { pv: week((i) => clear(i + 4) * (0.9 + 0.1 * noise(i, 5))) }],
    /^shifted warning ba: .*60 minutes earlier/,
  ],
  [
    [{ import: week(home(1)) }, { import: week(home(2), QUARTER_MS) }],
    /^shifted warning b: .*15 minutes later/,
  ],
  [
    [{ import: week(home(1)) }, { import: week(home(2), -HOUR_MS) }],
    /^shifted warning b: .*60 minutes earlier/,
  ],
])('finds fault %#', (members, finding) => {
  expect(check(...members)).toEqual([expect.stringMatching(finding)]);
});
