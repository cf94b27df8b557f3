/** Ten days of hourly values beside their register. All values are invented. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fillFromRegister } from './register-gaps.ts';
import { intervalsOf, periodOf, seriesOf, totalWh } from './series.ts';
import { findMismatch } from './sum-check.ts';

const [HOUR, HOURS] = [3_600_000, 240];
const use = (hour) => 201 + (((hour + 24) * 37) % 11) * 40 + (Math.floor(hour / 24 + 1) % 4) * 60;
const range = (length) => Array.from({ length }, (_, i) => i);

/** The true reading at the start of an hour, from a day before the first row. */
function countWith(flow) {
  const readings = [5_000_000];
  for (const i of range(HOURS + 48)) readings.push(readings[i] + flow(i - 24));
  return (hour) => readings[hour + 24];
}

const findDay = (hour) => hour - (hour % 24);
const WAYS = {
  exact: (count, hour) => count(hour + 1),
  'an hour ahead': (count, hour) => count(hour + 2),
  'in whole kWh': (count, hour) => 1000 * Math.floor(count(hour + 1) / 1000),
  "at the day's start": (count, hour) => count(findDay(hour)),
  "at the day's end": (count, hour) => count(findDay(hour) + 24),
  'at noon': (count, hour) => count(findDay(hour) + 12),
  'of a new meter': (count, hour) => count(hour + 1) + (hour < 200 ? 0 : 900_000),
  'that rolls over': (count, hour) => count(hour + 1) - (hour < 200 ? 0 : 5_000_000),
};

/** `value` may omit a row with NaN, and `read` a reading. */
function check(value, read, factor = undefined) {
  const rows = range(HOURS).map((hour) => ({
    startMs: hour * HOUR,
    endMs: (hour + 1) * HOUR,
    wh: value(hour),
  }));
  const series = seriesOf(rows.filter(({ wh }) => !Number.isNaN(wh)));
  const readings = rows
    .map(({ endMs }, hour) => ({ atMs: endMs, wh: read(hour) }))
    .filter(({ wh }) => !Number.isNaN(wh));

  const files = [{ series, form: 'stated', register: { kind: 'beside', factor, readings } }];
  const filled = fillFromRegister(series, files, 45_000);
  return {
    mismatch: findMismatch(filled.series, filled.register, periodOf(series)),
    addedWh: totalWh(filled.series) - totalWh(series),
    gaps: filled.counted.map(({ startMs, endMs }) => [startMs / HOUR, endMs / HOUR]),
    rows: intervalsOf(filled.series),
  };
}

const count = countWith(use);
const exact = (hour) => count(hour + 1);
const SOUND = { mismatch: undefined, addedWh: 0, gaps: [] };
const lose =
  (from, until, blank = 0) =>
  (hour) =>
    hour >= from && hour < until ? blank : use(hour);

it('passes sound values, however their register is written', async () => {
  const hours = fc.array(fc.oneof(fc.constant(0), fc.nat(900), fc.nat(11_000)), {
    minLength: 288,
    maxLength: 288,
  });

  await fc.assert(
    fc.property(hours, fc.constantFrom(...Object.values(WAYS)), (whs, way) => {
      const own = countWith((hour) => whs[hour + 24]);
      expect(
        check(
          (hour) => whs[hour + 24],
          (hour) => way(own, hour),
        ),
      ).toMatchObject(SOUND);
    }),
    { numRuns: 40 },
  );
});

it.each(Object.keys(WAYS))(
  'beside a register %s, adds what zeros lack and nothing to other values',
  (name) => {
    const read = (hour) => WAYS[name](count, hour);
    const { mismatch, addedWh } = check(lose(100, 130), read);

    expect(mismatch).toBeUndefined();
    expect(Math.abs(addedWh - (count(130) - count(100)))).toBeLessThanOrEqual(
      name === 'in whole kWh' ? 1000 : 0,
    );
    for (const share of [0.1, 4])
      expect(check((hour) => Math.round(share * use(hour)), read)).toMatchObject({
        mismatch: expect.anything(),
        addedWh: 0,
      });
  },
);

it.each([
  [1990, false],
  [2100, true],
  [-1990, false],
  [-2100, true],
])('at a difference of %i Wh between idle hours, stops: %s', (wh, stops) => {
  const flow = (hour) => (hour === 100 ? 3001 : hour % 30 === 5 ? 11 : 0);
  const own = countWith((hour) => flow(hour) + (hour === 100 ? wh : 0));
  const { mismatch, addedWh } = check(flow, (hour) => own(hour + 1));
  expect(mismatch !== undefined || addedWh > 0).toBe(stops);
});

it.each([
  [1.009, false],
  [1.025, true],
])('at %d times the values of a large site, stops: %s', (share, stops) => {
  const read = (hour) => Math.round(share * 21 * count(hour + 1));
  expect(check((hour) => 21 * use(hour), read).mismatch !== undefined).toBe(stops);
});

it('takes the factor from the user, and never from the values', () => {
  const read = (hour) => exact(hour) / 40;
  expect(check(use, read, 40)).toMatchObject(SOUND);

  const { riseWh, valuesWh } = check(use, read).mismatch;
  expect(valuesWh / riseWh).toBeCloseTo(40, 0);
});

it('shifts no register that is read only at the ends of the file', () => {
  const read = (hour) => (hour === 0 || hour === HOURS - 1 ? exact(hour) : Number.NaN);
  expect(check(lose(100, 120), read)).toMatchObject({ gaps: [[100, 120]], addedWh: count(120) - count(100) });
});

it('takes missing rows beside a still register for zero, and otherwise for a gap', () => {
  const idle = countWith(lose(100, 130));
  const value = lose(100, 130, Number.NaN);

  expect(check(value, (hour) => idle(hour + 1))).toMatchObject({ ...SOUND, rows: { length: HOURS } });
  expect(check(lose(100, 101, Number.NaN), exact)).toMatchObject({ gaps: [[100, 101]], addedWh: use(100) });
});

it('finds an outage whose rows repeat the reading before it, or the one after it', () => {
  for (const shown of [100, 200]) {
    const read = (hour) => (hour >= 100 && hour < 200 ? count(shown) : exact(hour));
    expect(check(lose(100, 200), read)).toMatchObject({
      gaps: [[100, 200]],
      addedWh: count(200) - count(100),
    });
  }
});

it('offers no estimate for the sunny hours of a home whose other values are a tenth', () => {
  const draw = (hour) => (Math.abs(((hour + 24) % 24) - 12) < 4 ? 0 : use(hour));
  const own = countWith(draw);
  const found = check(
    (hour) => Math.round(draw(hour) / 10),
    (hour) => own(findDay(hour)),
  );
  expect(found).toMatchObject({ mismatch: expect.anything(), gaps: [] });
});

it.each([
  [[0, 72, 144, 216]],
  [[-48, 48, 144, 240]],
  [[-50, 30, 125, 190]],
  [[-400, 70, 130, 200]],
  [[-500, 200]],
])('passes the readings of the hours %j, which the rows repeat, but no tenth and no outage', (hours) => {
  const draw = (hour) => (Math.abs((hour % 24) - 12) < 4 ? 0 : use(hour + 528));
  const countUntil = (end) => totalWh({ wh: range(end + 528).map((i) => draw(i)) });
  const value = (hour) => draw(hour + 528);
  const read = (hour) => 5_000_000 + countUntil(hours.findLast((own) => own <= hour + 1));

  expect(check(value, read)).toMatchObject(SOUND);
  expect(check((hour) => Math.round(value(hour) / 10), read).mismatch).toBeDefined();
  if (hours.length === 2) return;

  const lost = (hour) => (hour >= 80 && hour < 110 ? 0 : value(hour));
  expect(check(lost, read).addedWh).toBeCloseTo(countUntil(110) - countUntil(80), -3);
});

it('finds an outage from the first row on, in which a daily register stands still', () => {
  const read = (hour) => count(hour < 72 ? 0 : findDay(hour));
  expect(check(lose(0, 72), read).addedWh).toBe(count(72) - count(0));
});

it('takes no plant whose values are a tenth for a series of new meters', () => {
  const tenth = (hour) => 10_000 + use(hour);
  const own = countWith((hour) => 10 * tenth(hour));
  expect(check(tenth, (hour) => own(hour + 1)).mismatch).toBeDefined();
});

it('keeps every value, and counts no hour twice, whatever the outages', async () => {
  const outage = fc.record({
    // A later reading must confirm the one that an outage repeats.
    from: fc.integer({ min: 1, max: 150 }),
    hours: fc.integer({ min: 1, max: 60 }),
    blank: fc.constantFrom(0, Number.NaN),
    shows: fc.constantFrom('live', 'before', 'after', 'nothing'),
  });

  await fc.assert(
    fc.property(
      fc.array(outage, { maxLength: 4 }),
      fc.constantFrom(...Object.values(WAYS)),
      (outages, way) => {
        const find = (hour) => outages.find(({ from, hours }) => from <= hour && hour < from + hours);
        const read = (hour) => {
          const { from, hours, shows = 'live' } = find(hour) ?? {};
          const shown = { live: hour, before: from - 1, after: Math.min(HOURS, from + hours) - 1 }[shows];
          return shown === undefined ? Number.NaN : way(count, shown);
        };
        const { rows } = check((hour) => find(hour)?.blank ?? use(hour), read);

        const isSound = ({ startMs, wh }, i) =>
          Number.isInteger(wh) &&
          wh >= 0 &&
          !(startMs < rows[i - 1]?.endMs) &&
          (find(startMs / HOUR) || wh === use(startMs / HOUR));
        expect(rows.filter((row, i) => !isSound(row, i))).toEqual([]);
        expect(totalWh({ wh: rows.map(({ wh }) => wh) })).toBeLessThanOrEqual(count(HOURS) - count(0) + 3000);
      },
    ),
    { numRuns: 60 },
  );
});

it('offers no estimate for the reading of a meter that was replaced during an outage', () => {
  const read = (hour) => (hour >= 166 && hour < 200 ? Number.NaN : WAYS['of a new meter'](count, hour));
  expect(check(lose(166, 200), read)).toMatchObject({ mismatch: expect.anything(), addedWh: 0 });
});
