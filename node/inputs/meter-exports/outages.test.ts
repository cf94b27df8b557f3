/** An empty value beside a register is zero only where the file proves it. All values are invented. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { ProfileReader } from './reader.ts';
import { joinPeriods, listStandstills, measure, missingIn, totalWh } from './series.ts';

const write = tempFiles();
const HOUR = 3_600_000;
const START = Date.UTC(2026, 5, 1);

const home = (hour: number) => [300, 650, 450, 800, 600, 400, 750, 550, 350, 700, 500][hour % 11];
const roof = (hour: number) =>
  hour % 24 >= 7 && hour % 24 < 17 ? home(hour) + 900 - 200 * Math.abs(11.5 - (hour % 24)) : 0;
const listHours = (days: number, use) => Array.from({ length: 24 * days }, (_, hour) => use(hour));

/** What the register shows in a row of the outage or after it, from the true reading and those at the outage's ends. */
const REGISTERS = {
  counts: ({ reading }) => reading,
  'catches up': ({ reading, isOut, before }) => (isOut ? before : reading),
  'catches up in the last empty row': ({ reading, isOut, isLast, before }) =>
    isOut && !isLast ? before : reading,
  'catches up a row late': ({ reading, isOut, isNext, before }) => (isOut || isNext ? before : reading),
  'is absent': ({ reading, isOut }) => (isOut ? '' : reading),
  'reads 0': ({ reading, isOut }) => (isOut ? 0 : reading),
  stands: ({ before, after, from }) => (from === 0 ? after : before),
};

/** A register and its values, as a portal writes them that leaves out zeros. The hours `from` to `until` are lost. */
function buildColumns(use: number[], [from, until] = [0, 0], habit = 'catches up') {
  let sum = 4_200_000;
  const readings = use.map((wh) => {
    sum += wh;
    return sum;
  });
  const [before, after] = [readings[from - 1] ?? 4_200_000, readings[until - 1]];

  return use.map((wh, hour) => {
    const isOut = hour >= from && hour < until;
    const row = {
      reading: readings[hour],
      isOut,
      isLast: hour === until - 1,
      isNext: hour === until,
      before,
      after,
      from,
    };
    const shown = from < until && (isOut || habit !== 'stands') ? REGISTERS[habit](row) : row.reading;
    return [shown === '' ? '' : shown / 1000, isOut ? '' : wh / 1000 || ''];
  });
}

function read(rows, headings = 'Meter reading (kWh),Import (kWh)', rules = {}) {
  const lines = rows.map((row, hour) => [new Date(START + (hour + 1) * HOUR).toISOString(), ...row].join());
  const { meters, notices } = new ProfileReader({ timeZone: 'UTC', ...rules }).meters({
    file: write([`End,${headings}`, ...lines].join('\n')),
  });
  const { series } = meters[0].channels.import ?? meters[0].channels.export;

  const whole = { startMs: START, endMs: START + rows.length * HOUR };
  const toHours = (periods) =>
    periods.map(({ startMs, endMs }) => [startMs, endMs].map((ms) => (ms - START) / HOUR));
  const gaps = toHours(joinPeriods([...missingIn(series, whole), ...series.interpolated]));
  return { series, notices, gaps, standstills: toHours(listStandstills(series)) };
}

const readRoof = (rows) => read(rows, 'Meter reading (kWh),Export (kWh)');

it('never loses energy outside a named gap', async () => {
  const use = fc.array(fc.integer({ min: 1, max: 3000 }), { minLength: 96, maxLength: 96, size: 'max' });
  const outage = fc.tuple(
    fc.oneof(fc.constant(0), fc.integer({ min: 6, max: 95 })),
    fc.integer({ min: 1, max: 80 }),
  );

  await fc.assert(
    fc.property(use, outage, fc.constantFrom(...Object.keys(REGISTERS)), (hours, [from, length], habit) => {
      const until = habit === 'stands' && from > 0 ? 96 : Math.min(96, from + length);
      const { series, gaps } = read(buildColumns(hours, [from, until], habit));

      const isNamed = (hour: number) => gaps.some(([first, end]) => first <= hour && hour < end);
      const lost = [...hours.keys()].filter(
        (hour) =>
          !isNamed(hour) && measure(series, START + hour * HOUR, START + (hour + 1) * HOUR).wh < hours[hour],
      );
      expect(lost).toEqual([]);
    }),
    { numRuns: 80 },
  );
});

describe('a still register', () => {
  it.each([
    ['at the start', [0, 30], [[1, 30]]],
    ['at the end', [60, 96], [[60, 96]]],
  ])('is a gap %s of a file, and is named', (_, outage, standstills) => {
    const result = read(buildColumns(listHours(4, home), outage, 'stands'));
    expect(result).toMatchObject({ gaps: [outage], standstills });
    expect(result.notices.join()).toContain('its register stood still');
  });

  it('is zero if it goes on without a jump, also beside rounded values', () => {
    const use = listHours(4, (hour) => (hour >= 30 && hour < 60 ? 0 : home(hour) + (hour % 7)));
    const rounded = buildColumns(use).map(([reading, kwh]) => [reading, kwh === '' ? '' : kwh.toFixed(2)]);
    expect([read(buildColumns(use)).gaps, read(rounded).gaps]).toEqual([[], []]);
  });

  it('is a named gap with its energy if the next value holds all of it', () => {
    const use = listHours(4, home);
    const rows = buildColumns(use, [30, 60]);
    rows[60][1] = totalWh({ wh: use.slice(30, 61) }) / 1000;

    const { series, gaps, notices } = read(rows);
    expect(notices).toEqual([]);
    expect([gaps, totalWh(series)]).toEqual([[[30, 61]], totalWh({ wh: use })]);
  });

  it('is zero before a large value that comes every day', () => {
    const boiler = (hour: number) => (hour % 24 === 1 ? 2500 + hour : hour % 24 < 6 ? home(hour) / 2 : 0);
    expect(
      read(buildColumns(listHours(4, (hour) => (hour % 24 === 0 && hour > 0 ? 0 : boiler(hour))))).gaps,
    ).toEqual([]);
  });

  it('is not billed as energy if it never moves', () => {
    const lines = listHours(2, (hour) => `${new Date(START + hour * HOUR).toISOString()},5000,`);
    const file = write(['End,Meter reading (kWh),Import (kWh)', ...lines].join('\n'));
    const bill = (options) =>
      new ProfileReader({ isStrict: true }).series({ file, ...options }, 'import').series;

    expect([totalWh(bill({})), totalWh(bill({ cumulative: true }))]).toEqual([0, 0]);
    expect(totalWh(bill({ cumulative: false, stamp: 'end' }))).toBe(48 * 5_000_000);
  });

  it.each([
    [24, 21, true],
    [23, 21, false],
    [24, 0.5, true],
  ])('is seen in %i equal values of %i kWh: %s', (count, kwh, isIdle) => {
    const { series, notices } = read(Array(count).fill([kwh]), 'Meter reading (kWh)');

    expect(totalWh(series)).toBe(isIdle ? 0 : count * kwh * 1000);
    expect(notices).toEqual(isIdle ? [expect.stringContaining('stood still in the whole file')] : []);
  });

  it('states the size of a jump that is taken for a reset', () => {
    const readJump = (kwh: number) =>
      read(
        listHours(2, (hour) => [5000 + hour / 2 + (hour < 30 ? 0 : kwh)]),
        'Meter reading (kWh)',
      );

    const { series, notices } = readJump(115);
    expect(totalWh(series)).toBe(46 * 500);
    expect(notices.at(-1)).toContain('the register jumps up by 115.500 kWh, which is not counted');
    expect(readJump(-4000).notices.at(-1)).toMatch(/resets or meter changes: 1, the first at \S+$/);
  });

  it('and its gaps have no notices if billing names them itself', () => {
    const rows = buildColumns(listHours(4, home), [60, 96], 'stands');
    const listNotices = (rules) => [
      ...read(rows, undefined, rules).notices,
      ...read(
        rows.map(([reading]) => [reading]),
        'Meter reading (kWh)',
        rules,
      ).notices,
    ];

    expect(listNotices({}).join()).toMatch(
      /is empty in 36 rows.*has gaps from.*is read as a cumulative register/,
    );
    expect(listNotices({ isQuiet: true })).toEqual([]);
  });

  it("follows the local clock in a shop's closed hours", () => {
    const startMs = Date.UTC(2026, 2, 25);
    const isOpen = (hour: number) => Math.abs(((hour + (hour > 96 ? 2 : 1)) % 24) - 12.5) < 5;
    const rows = buildColumns(listHours(7, (hour) => (isOpen(hour) ? 2000 + home(hour) : 0)));
    const lines = rows.map((row, hour) =>
      [new Date(startMs + (hour + 1) * HOUR).toISOString(), ...row].join(),
    );

    const file = write(['End,Meter reading (kWh),Import (kWh)', ...lines].join('\n'));
    const { series } = new ProfileReader({ timeZone: 'Europe/Berlin' }).series({ file }, 'import');
    expect([series.wh.length, listStandstills(series)]).toEqual([167, []]);
  });

  it('does not replace a few values that it outnumbers', () => {
    const rows = buildColumns(listHours(4, home), [8, 96], 'stands');
    expect(read(rows, 'Meter reading import (kWh),Import (kWh)').gaps).toEqual([[8, 96]]);
  });
});

describe('a roof', () => {
  // No reading precedes the first row, so nothing is known of that hour.
  const FIRST = [0, 1];

  it('keeps its nights, and has gaps in the daylight of its last days, even after days under snow', () => {
    const use = listHours(8, (hour) => (hour >= 48 && hour < 96 ? 0 : roof(hour)));
    expect(readRoof(buildColumns(use)).gaps).toEqual([FIRST]);
    expect(readRoof(buildColumns(use, [156, 192], 'stands')).gaps).toEqual([FIRST, [156, 161], [175, 185]]);
  });

  it('has no gap where dusk comes earlier, but has one in good light', () => {
    const withDusk = (wh) => listHours(5, (hour) => (hour % 24 === 17 && hour < 96 ? wh : roof(hour)));
    expect(readRoof(buildColumns(withDusk(40))).gaps).toEqual([FIRST]);
    expect(readRoof(buildColumns(withDusk(200))).gaps).toEqual([FIRST, [113, 114]]);
  });

  it('has a gap where more than an hour of dusk is missing', () => {
    const use = listHours(5, (hour) => ([17, 18].includes(hour % 24) && hour < 96 ? 40 : roof(hour)));

    expect(readRoof(buildColumns(use)).gaps).toEqual([FIRST, [113, 115]]);
  });

  it('is compared with its nearest days, not with the long ones of summer', () => {
    const use = listHours(12, (hour) => ([17, 18].includes(hour % 24) && hour < 72 ? 400 : roof(hour)));
    expect(readRoof(buildColumns(use)).gaps).toEqual([FIRST]);
  });
});

describe('two tariffs', () => {
  const HEADINGS = 'Meter reading HT (kWh),Import HT (kWh),Meter reading NT (kWh),Import NT (kWh)';
  const isDay = (hour: number) => hour % 24 >= 6 && hour % 24 < 22;

  function readTariffs(...args) {
    const [high, low] = [true, false].map((wanted) =>
      buildColumns(
        listHours(5, (hour) => (isDay(hour) === wanted ? home(hour) : 0)),
        ...args,
      ),
    );
    return read(
      high.map((row, hour) => [...row, ...low[hour]]),
      HEADINGS,
    );
  }

  it.each([
    ['counts', [33, 36]],
    ['catches up', [33, 36]],
    ['stands', [80, 120]],
  ])('do not fill each other with zeros while the register %s', (habit, outage) => {
    expect(readTariffs(outage, habit).gaps).toEqual([outage]);
  });

  it('are not taken for gas if only their registers catch up', () => {
    const [high, low] = [true, false].map((wanted) =>
      buildColumns(
        listHours(5, (hour) => (isDay(hour) === wanted ? home(hour) : 0)),
        [30, 80],
      ),
    );
    const rows = high.map(([reading, kwh], hour) => [reading, low[hour][0], kwh || low[hour][1]]);
    expect(read(rows, 'Import HT reading (kWh),Import NT reading (kWh),Import (kWh)').gaps).toEqual([
      [30, 80],
    ]);
  });

  it('have no gap and no unread column while they take turns', () => {
    const { gaps, notices } = readTariffs();
    expect([gaps, notices.filter((text) => text.includes('not read'))]).toEqual([[], []]);
  });
});
