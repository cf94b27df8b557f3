/** A register is the witness of its values, whatever its factor, its last digit and its heading. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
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

it('closes a sound month with its true energy', () => {
  fc.assert(
    fc.property(meters, (meter) => {
      const { file, field, trueWh } = writeMeter(meter);
      const { stop, totals, warnings } = startJune(file).read();

      expect([stop, totals.members[0][field]]).toEqual(['', trueWh]);
      expect(warnings.filter((text) => text.includes('register'))).toEqual([]);
    }),
    RUNS,
  );
});

it('stops at an outage of more than two last digits', () => {
  fc.assert(
    fc.property(meters, outages, (meter, outage) => {
      const { file, lostWh } = writeMeter(meter, outage);
      fc.pre(lostWh > 2 * meter.factor * meter.digitWh);

      expect(startJune(file).read().stop).toMatch(/no (valid )?(import|export) of meter flat from/);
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
  const { file, field, trueWh } = writeMeter(meter, { from: 107, hours: 240, isStale: true });
  const june = startJune(file);

  expect(june.read().stop).toContain('the register counted');
  const billedWh = june.read('similar-days').totals.members[0][field];
  expect(Math.abs(billedWh - trueWh)).toBeLessThanOrEqual(2 * meter.factor * meter.digitWh);
});

it.each([false, true])(
  'estimates zeros that a register of an unknown factor contradicts; stale: %s',
  (isStale) => {
    const meter = { ...METER, factor: 100, digitWh: 1000 };
    const { file, trueWh } = writeMeter(meter, { from: 100, hours: 504, isStale });
    const june = startJune(file);

    expect(june.read()).toMatchObject({
      stop: expect.stringContaining('no import of meter flat from 2026-06-05 04:00 to 2026-06-26 04:00'),
      warnings: expect.arrayContaining([expect.stringContaining('although its register moved')]),
    });
    expect(june.read('similar-days').wh / trueWh).toBeCloseTo(1, 0.7);
  },
);

it('doubts the zeros of both directions if the register may count either', () => {
  const meter = { ...METER, home: 'roof', noise: 97_146, factor: 40, digitWh: 1000, isNamed: false };
  const { stop } = startJune(writeMeter(meter, { from: 256, hours: 400, isStale: true }).file).read();
  expect(stop).toMatch(/no import of meter flat.*no export of meter flat/s);
});

const readSun = (hour) => Math.max(0, Math.sin((((hour % 24) - 6) / 12) * Math.PI));
const sumJune = (flow) => listReadings(flow)[JUNE] - 5_000_000;

function readBoth(counted, draw, feed, show = kwh) {
  const readings = listReadings(counted);
  const toCells = (hour) => [show(readings[hour]), kwh(draw(hour)), kwh(feed(hour))];
  const { stop, totals } = startJune(
    writeRows('Meter reading (kWh),Import (kWh),Export (kWh)', toCells),
  ).read();
  expect([stop, totals.members[0].importWh, totals.members[0].exportWh]).toEqual([
    '',
    sumJune(draw),
    sumJune(feed),
  ]);
}

it.each([
  ['load', 600, kwh],
  ['load', 600, (wh) => Math.floor(wh / 1000)],
  ['sum', 600, kwh],
  ['sum', 6000, kwh],
  ['generation', 6000, kwh],
  ['generation', 6000, (wh) => Math.floor(wh / 1000)],
])('takes no register of the %s for a witness, beside %i W of PV', (counted, peakW, show) => {
  const pv = (hour) => Math.round(peakW * readSun(hour) * (0.6 + (hour % 7) / 15));
  const [draw, feed] = [1, -1].map((sign) => (hour) => Math.max(0, sign * (use(hour) - pv(hour))));
  readBoth({ load: use, generation: pv, sum: (hour) => draw(hour) + feed(hour) }[counted], draw, feed, show);
});

it("doubts no export for a jump of the import's register after a vacancy", () => {
  const draw = (hour) => (isIn(hour, [480, 484]) ? 3 * use(hour) : 0);
  readBoth(draw, draw, (hour) => (isIn(hour, [240, 490]) ? 0 : Math.round(3000 * readSun(hour))));
});

it.each([0, 24])("closes beside a day's one reading that is taken %i hours after its first row", (lead) => {
  for (const seed of range(1, 9)) {
    const draws = fc.sample(fc.noBias(fc.integer({ min: 100, max: 600 })), { seed, numRuns: JUNE });
    const flow = (hour) => draws[hour] ?? 0;
    const readings = listReadings(flow);
    const toCells = (hour) => [readings[hour - (hour % 24) + lead], flow(hour)].map(kwh);

    const june = startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells));
    expect(june.read()).toMatchObject(closesWith(sumJune(flow)));
  }
});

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
    const june = startJune(writeRows(`${name} (kWh),Import (kWh),Export (kWh)`, toCells));

    expect(june.read().stop).toMatch(new RegExp(`no valid ${way} of meter flat from 2026-06-1[01]`));
    const billedWh = june.read('similar-days').totals.members[0][`${way}Wh`];
    expect(Math.abs(billedWh - sumJune(counted))).toBeLessThanOrEqual(digit);
  },
);

it('takes no register of both directions for a witness, although a battery leaves little import', () => {
  const feed = (hour) => Math.round(6000 * readSun(hour));
  const draw = (hour) => (hour < 6 || isIn(hour, [24, 28]) ? use(hour) : 0);
  readBoth((hour) => draw(hour) + feed(hour), draw, feed);
});

it("takes no register of a balcony's generation for the export's, by a factor below 1", () => {
  const pv = (hour) => Math.round(800 * readSun(hour));
  const feed = (hour) => (hour % 24 < 11 && hour > 240 && hour < 280 ? 0 : Math.round(0.4 * pv(hour)));
  readBoth(pv, (hour) => (feed(hour) > 0 ? 0 : use(hour)), feed);
});

it.each([
  [true, 40],
  [false, 40],
])('does not call a register unread that is the witness; named: %s, factor %i', (isNamed, factor) => {
  const { file } = writeMeter({ ...METER, home: 'roof', isNamed, factor, digitWh: 100 });
  expect(startJune(file).read().warnings).toEqual([]);
});

it("estimates the export for an outage that only the import's register shows", () => {
  const feed = (hour) => Math.round(3000 * readSun(hour));
  const draw = (hour) => (feed(hour) > 0 ? 0 : use(hour));
  const readings = listReadings(draw, [240, 312]);
  const toCells = (hour) =>
    [readings[hour], ...[draw, feed].map((flow) => (isIn(hour, [240, 312]) ? 0 : flow(hour)))].map(kwh);
  const june = startJune(writeRows('Import meter reading (kWh),Import (kWh),Export (kWh)', toCells));

  expect(june.read().stop).toContain('no export of meter flat from 2026-06-11 00:00 to 2026-06-14 00:00');
  expect(june.read('similar-days').totals.members[0]).toMatchObject({
    importWh: sumJune(draw),
    exportWh: sumJune(feed),
  });
});
