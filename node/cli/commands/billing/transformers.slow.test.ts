/** Values are checked against their register, whatever its stated factor, its last digit and its heading. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  choose,
  closesWith,
  isIn,
  JUNE,
  kwh,
  listReadings,
  range,
  startJune,
  use,
  writeRows,
} from './testing/flat.ts';
import { meters, outages, writeMeter } from './testing/transformer.ts';

const RUNS = { numRuns: 60, endOnFailure: true };
const METER = {
  home: 'flat',
  noise: 1,
  factor: 1,
  digitWh: 1,
  register: 'import',
  isNamed: true,
  stamp: 'End',
};

it('closes a sound month with its true energy', async () => {
  await fc.assert(
    fc.property(meters, (meter) => {
      const { file, options, field, trueWh } = writeMeter(meter);
      const { stop, totals, warnings } = startJune(file, {}, choose(options)).read();

      expect([stop, totals.members[0][field]]).toEqual(['', trueWh]);
      expect(warnings.filter((text) => text.includes('register'))).toEqual([]);
    }),
    RUNS,
  );
});

it('stops at an outage beyond the tolerance', async () => {
  await fc.assert(
    fc.property(meters, outages, (meter, outage) => {
      const { file, options, lostWh } = writeMeter(meter, outage);

      // An hour at either end may hold a car's charge.
      fc.pre(lostWh > 25_000 + 2 * meter.factor * meter.digitWh);
      expect(startJune(file, {}, choose(options)).read().stop).toMatch(/(the|its) register counted/);
    }),
    RUNS,
  );
});

it.each([
  ['of the export, without a direction', { home: 'roof', register: 'export', isNamed: false }],
  ['of the import, without a direction', { home: 'roof', isNamed: false, factor: 5, digitWh: 1000 }],
  ['in whole kWh, without a direction', { home: 'roof', isNamed: false, digitWh: 1000 }],
  ['with one long block', { home: 'roof and car', noise: 671_828, factor: 5, digitWh: 1000, stamp: 'Start' }],
])('bills the total of an outage by a register %s', (_, own) => {
  const meter = { ...METER, ...own };
  const { file, options, field, trueWh } = writeMeter(meter, { from: 107, hours: 240, isStale: true });
  const june = startJune(file, {}, choose(options));

  expect(june.read().stop).toContain('the register counted');
  const billedWh = june.read('similar-days').totals.members[0][field];
  expect(Math.abs(billedWh - trueWh)).toBeLessThanOrEqual(2 * meter.factor * meter.digitWh);
});

it.each([false, true])(
  'stops at a factor that nobody stated, also beside an outage; stale: %s',
  (isStale) => {
    const { file } = writeMeter({ ...METER, factor: 100, digitWh: 1000 }, { from: 100, hours: 504, isStale });
    expect(startJune(file).read('similar-days').stop).toContain(
      '"registerFactor":FACTOR} only if the meter has a current',
    );
  },
);

const readSun = (hour) => Math.max(0, Math.sin((((hour % 24) - 6) / 12) * Math.PI));
const sumJune = (flow) => listReadings(flow)[JUNE] - 5_000_000;

it.each(['load', 'generation', 'sum'])(
  'asks about a register of the %s, and then closes without it',
  (counted) => {
    const pv = (hour) => Math.round(6000 * readSun(hour) * (0.6 + (hour % 7) / 15));
    const [draw, feed] = [1, -1].map((sign) => (hour) => Math.max(0, sign * (use(hour) - pv(hour))));
    const readings = listReadings(
      { load: use, generation: pv, sum: (hour) => draw(hour) + feed(hour) }[counted],
    );
    const toCells = (hour) => [readings[hour], draw(hour), feed(hour)].map(kwh);
    const file = writeRows('Meter reading (kWh),Import (kWh),Export (kWh)', toCells);

    expect(startJune(file).read('similar-days').stop).toMatch(
      /^[^\n]*without a direction[^\n]*"checkTotals":false}$/,
    );
    const { stop, totals } = startJune(file, {}, choose({ checkTotals: false })).read();
    expect([stop, totals.members[0].importWh, totals.members[0].exportWh]).toEqual([
      '',
      sumJune(draw),
      sumJune(feed),
    ]);
  },
);

it('asks about a member who was billed before only if the register agrees with neither direction', async () => {
  const meter = { ...METER, home: 'roof', isNamed: false };
  const { file, trueWh } = writeMeter(meter);
  expect(startJune(file).read().stop).toContain('"registerDirection":"import"');

  const lane = startJune(writeMeter({ ...meter, isNamed: true }).file);
  await lane.book();
  lane.write('d/flat-2026-06.csv', file);
  expect(lane.read()).toMatchObject(closesWith(trueWh));

  lane.write('d/flat-2026-06.csv', writeMeter(meter, { from: 100, hours: 72, isStale: false }).file);
  expect(lane.read('similar-days').stop).toContain('without a direction');
});

it.each([0, 24])(
  "closes beside a day's one reading that is taken %i hours after its first row",
  async (lead) => {
    for (const seed of range(1, 9)) {
      const draws = await fc.sample(fc.noBias(fc.integer({ min: 100, max: 600 })), { seed, numRuns: JUNE });
      const flow = (hour) => draws[hour] ?? 0;
      const readings = listReadings(flow);
      const toCells = (hour) => [readings[hour - (hour % 24) + lead], flow(hour)].map(kwh);

      const june = startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells));
      expect(june.read()).toMatchObject(closesWith(sumJune(flow)));
    }
  },
);

it("closes beside a day's closing reading when a day has 25 hours", () => {
  const flow = (hour) => (isIn(hour % 24, [8, 17]) ? 0 : use(hour) + 7 * (Math.floor(hour / 24) % 13));
  const readings = listReadings(flow);
  const findDayEnd = (hour) =>
    hour < 240 ? hour - (hour % 24) + 24 : Math.max(265, hour - ((hour - 1) % 24) + 24);
  const toCells = (hour) => [readings[findDayEnd(hour)], flow(hour)].map(kwh);

  const june = startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells, [0, JUNE + 1]));
  expect(june.read()).toMatchObject(closesWith(sumJune(flow)));
});

it.each([
  ['import', 'Import meter reading', 0, 1000],
  ['import', 'Meter reading', 24, 1000],
  ['export', 'Export meter reading', 24, 100],
  ['export', 'Meter reading', 24, 1000],
])(
  "bills a short outage of a roof's %s by a daily %s, read after %i hours in %i Wh",
  (way, name, lead, digit) => {
    const net = (hour) =>
      use(hour) - Math.round((2000 + 450 * ((5 * Math.floor(hour / 24)) % 9)) * readSun(hour));
    const [draw, feed] = [1, -1].map((sign) => (hour) => Math.max(0, sign * net(hour)));
    const [counted, lost] = way === 'import' ? [draw, [257, 268]] : [feed, [250, 253]];
    const readings = listReadings(counted);
    const toCells = (hour) =>
      [
        digit * Math.floor(readings[hour - (hour % 24) + lead] / digit),
        ...[draw, feed].map((flow) => (isIn(hour, lost) ? 0 : flow(hour))),
      ].map(kwh);
    const june = startJune(
      writeRows(`${name} (kWh),Import (kWh),Export (kWh)`, toCells),
      {},
      choose({ registerDirection: way }),
    );

    expect(june.read().stop).toMatch(new RegExp(`no valid ${way} of meter flat from 2026-06-(09|1[01])`));
    const billedWh = june.read('similar-days').totals.members[0][`${way}Wh`];
    expect(Math.abs(billedWh - sumJune(counted))).toBeLessThanOrEqual(digit);
  },
);

it.each([true, false])('does not call a register behind a transformer unread; named: %s', (isNamed) => {
  const { file, options } = writeMeter({ ...METER, home: 'roof', isNamed, factor: 40, digitWh: 100 });
  expect(startJune(file, {}, choose(options)).read().warnings).toEqual([]);
});

it('estimates only the direction whose register shows an outage', () => {
  const feed = (hour) => Math.round(3000 * readSun(hour));
  const draw = (hour) => (feed(hour) > 0 ? 0 : use(hour));
  const readings = listReadings(draw, [240, 312]);
  const toCells = (hour) =>
    [readings[hour], ...[draw, feed].map((flow) => (isIn(hour, [240, 312]) ? 0 : flow(hour)))].map(kwh);
  const june = startJune(writeRows('Import meter reading (kWh),Import (kWh),Export (kWh)', toCells));

  expect(june.read('similar-days').totals.members[0]).toMatchObject({
    importWh: sumJune(draw),
    exportWh: 0.9 * sumJune(feed),
  });
});
