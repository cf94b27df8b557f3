import { expect, it } from 'vitest';
import { configWarnings, presetOf } from './configured.ts';
import { chooseStart, darknessWarnings } from './run-start.ts';

const DEMO = { preset: 'demo', config: null };
const configure = (settings: object, startHour?: number) =>
  presetOf({ preset: 'polito-2025', config: JSON.stringify(settings), startHour });

it("warms up presets, but not the Prosumers project's set-up or a community file", () => {
  const runs = [
    DEMO,
    { ...DEMO, preset: 'polito-2025' },
    { ...DEMO, config: '{}' },
    { ...DEMO, community: {} },
  ];

  expect(runs.map((run) => chooseStart({}, run).warmUpDays)).toEqual([1, 0, 0, 0]);
  expect(chooseStart({ warmUpDays: 0 }, DEMO).warmUpDays).toBe(0);
  expect(() => chooseStart({ startHour: 0 }, runs[3]!)).toThrow('does not apply to a community file');
});

it.each([
  { warmUpDays: 8 },
  { warmUpDays: 0.5 },
  { startHour: 24 },
  { startHour: -1 },
  { startHour: Number.NaN },
])('refuses %o', (start) => {
  expect(() => chooseStart(start, DEMO)).toThrow(/^invalid --/);
});

it.each([
  [{ start_hour: 11 }, undefined, '2025-08-15T09:00Z'],
  [{ start_hour: 11 }, 0, '2025-08-14T22:00Z'],
  [{ date: '2025-10-26' }, 11, '2025-10-26T10:00Z'],
  // The clocks skip this hour.
  [{ date: '2025-03-30' }, 2, '2025-03-30T01:00Z'],
])('starts %o with --start-hour %s at %s', (settings, startHour, expected) => {
  expect(configure(settings, startHour).params.calendarStartMs).toBe(Date.parse(expected));
});

it.each([
  [{ ...DEMO, date: '2025-01-15' }, '2025-01-15T09:00+01:00'],
  [{ ...DEMO, date: '2025-03-30' }, '2025-03-30T09:00+02:00'],
  [{ ...DEMO, date: '2024-02-29', startHour: 0 }, '2024-02-29T00:00+01:00'],
  [{ ...DEMO, date: '2025-01-15', config: '{"date":"2024-06-01","start_hour":7}' }, '2025-01-15T07:00+01:00'],
])('moves the calendar of %o to %s', (run, expected) => {
  expect(presetOf(run).params.calendarStartMs).toBe(Date.parse(expected));
});

it.each(['2025-02-29', '15/01/2025', '', '1995-12-31', '2100-01-01'])('refuses the date "%s"', (date) => {
  expect(() => chooseStart({ date }, DEMO)).toThrow(/date/);
});

it('takes a date beside a community file only as the day in a price file', () => {
  const run = { ...DEMO, community: {} };

  expect(() => chooseStart({ date: '2025-01-15' }, run)).toThrow('does not move a community file');
  expect(chooseStart({ date: '2025-01-15', prices: 'prices.csv' }, run).date).toBeUndefined();
});

it('warns of a run without sun', () => {
  const twoHours = { hours: 2, step_minutes: 5 };

  expect(darknessWarnings(configure(twoHours))).toEqual([expect.stringContaining('no sun')]);
  expect(darknessWarnings(configure(twoHours, 11))).toEqual([]);
});

it.each([
  [2, undefined, 1],
  [3, undefined, 0],
  [4, 4, 0],
  [5, 5, 0],
  [6, 5, 1],
])('runs difficulty %d', (difficulty, zeros, warnings) => {
  const settings = { blockchain: { difficulty } };
  const { minHashZeros, params } = configure(settings);

  expect(minHashZeros).toBe(zeros);
  expect(configWarnings(JSON.stringify(settings))).toHaveLength(warnings);
  // Ten miners of hash power 0.5 find a block within the spacing of 5 s.
  expect(10 * 0.5 * params.hashUnit * 5).toBeGreaterThan(16 ** (zeros ?? 3));
});

it('names the given settings that a run does not use', () => {
  const config = '{"hours": 3, "community": {"pv_losses": 20}, "price_forecaster": {"price_type": "NORD"}}';

  expect(configWarnings(config).join()).toMatch(/^unused settings: community\.pv_losses .*price_type/);
  expect(configWarnings(config, { prices: 'prices.csv' }).join()).not.toContain('price_type');
});
