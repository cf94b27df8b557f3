/** No guess becomes an amount. */
import { rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { appendEntry, listIssues } from '../../../outputs/billing/books/journal.ts';
import { prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import {
  BOTH,
  choose,
  closesWith,
  isIn,
  JUNE,
  kwh,
  listReadings,
  range,
  startJune,
  TRUE_WH,
  use,
  writeBoth,
  writeImport,
  writeRows,
} from './testing/flat.ts';

const read = (flat: string, ...rest) => startJune(flat, ...rest).read();
const withPeak = (wh: number, hours = [300, 301]) =>
  writeImport((hour) => (isIn(hour, hours) ? wh : use(hour)));

describe('the connection', () => {
  it.each([
    [45_000, {}],
    [18_750, { connectionKw: 15 }],
  ])('carries %i Wh in an hour with %j, and no more', (wh, member) => {
    expect(read(withPeak(wh), member).stop).toBe('');
    expect(read(withPeak(wh + 1), member).stop).toMatch(
      /"Flat": the import of meter flat .* at 2026-06-13 12:00/,
    );
  });

  it.each([
    [20_000, 100_000],
    [80_000, 250_000],
  ])('of a site whose usual peak is %i W carries %i W', (usualWh, limitWh) => {
    const write = (wh) => writeImport((hour) => (hour === 300 ? wh : hour % 24 === 9 ? usualWh : use(hour)));
    expect([read(write(limitWh)).stop, read(write(limitWh + 1)).stop]).toEqual([
      '',
      expect.stringContaining('kW'),
    ]);
  });

  it('lets an estimate replace a spike, but not a long excess', () => {
    const estimatedWh = (use(276) + use(324)) / 2;
    const estimate = (hours) => startJune(withPeak(4_294_967, hours)).read('similar-days');

    expect(estimate([300, 301])).toMatchObject(closesWith(TRUE_WH - use(300) + estimatedWh));
    expect(estimate([300, 303]).stop).toContain('check "unit" and "cumulative"');
  });
});

describe('one value in every row', () => {
  it.each([
    ['Import meter reading (kWh)', (hour) => (hour === 300 ? 0 : 4312.551)],
    ['Import meter reading (kWh)', (hour) => (hour < 3 ? 0 : 12.4)],
    ['Import meter reading (kWh)', (hour) => (isIn(hour, [200, 500]) ? 0 : 12.4)],
    ['Import meter reading (kWh)', (hour) => (hour % 5 === 1 ? 0 : 12.4)],
    ['Import meter reading (kWh)', (hour) => (hour % 5 < 2 ? 0 : 12.4)],
    ['Import meter reading (kWh)', (hour) => (hour < 10 ? 12.4 : 0)],
    ['Import meter reading (kWh)', () => 0.4],
    ['Import HT reading (kWh),Import NT reading (kWh)', () => '14.2,8.3'],
    ['Meter reading (kWh),Import (kWh)', () => '5000,0.000'],
  ])('is zero use under %s', (headings, toCells) => {
    expect(read(writeRows(headings, toCells))).toMatchObject({
      ...closesWith(0),
      warnings: [expect.stringContaining('stood still')],
    });
  });

  it.each([
    ['moves once beside a stray zero', 100, (hour) => (hour === 100 ? 0 : hour < 300 ? 12.4 : 12.5)],
    ['is replaced', 0, (hour) => (hour < 300 ? 12.4 : 0.3)],
    ['has one spike', 0, (hour) => (hour === 300 ? 22.4 : 12.4)],
  ])('is no energy under the name of a register that %s', (_, wh, toCell) => {
    const flat = writeRows('Import meter reading (kWh)', toCell, [0, JUNE + 1]);
    expect(read(flat)).toMatchObject(closesWith(wh));
  });

  it.each([10, 1000])('is energy under "reading" if it is %i Wh in every other hour, and else zero', (wh) => {
    const flat = writeRows('Import reading (kWh)', (hour) => kwh((hour % 2) * wh));
    expect(read(flat)).toMatchObject(closesWith(360 * wh));
  });

  it('stops in one tariff, although the other varies', () => {
    const flat = writeRows('Import T1 (kWh),Import T2 (kWh)', (hour) => `14.2,${kwh(use(hour))}`);
    expect(read(flat).stop).toContain('14.200 kWh in nearly every row');
  });

  it('is a constant load of 80 W under "total"', () => {
    expect(read(writeRows('Import total (kWh)', () => 0.08))).toMatchObject(closesWith(57_600));
  });

  it('stops from 1 kWh under another heading, until an option says what it is', () => {
    const write = (wh) => writeRows('Import (kWh)', (hour) => (hour === 300 ? 0 : kwh(wh)), [0, JUNE + 1]);

    expect(read(write(999))).toMatchObject(closesWith(719 * 999));
    expect(read(write(1000)).stop).toMatch(/1\.000 kWh in nearly every row.*"cumulative".*"connectionKw"/);
    expect(read(write(1000), { connectionKw: 15 })).toMatchObject(closesWith(719_000));
    expect(read(write(1000), {}, choose({ cumulative: false }))).toMatchObject(closesWith(719_000));
    expect(read(write(1000), {}, choose({ cumulative: true }))).toMatchObject(closesWith(0));
  });
});

describe('a register beside the values', () => {
  const outage = [240, 384];

  it.each([
    ['in kWh', {}, 0],
    ['that includes an appliance', { unit: ' incl. heat pump (kWh)' }, 0],
    ['in Wh without saying so', { show: String, unit: '' }, 0],
    ['behind a current transformer', { show: (wh) => (wh / 40_000).toFixed(3), registerFactor: 40 }, 40],
    [
      'in whole kWh behind a current transformer',
      { show: (wh) => Math.floor(wh / 20_000), registerFactor: 20 },
      20_000,
    ],
    ['with a cell that is no number', { show: (wh, hour) => (hour === 5 ? '#DIV/0!' : kwh(wh)) }, 0],
    ['in whole kWh', { show: (wh) => Math.floor(wh / 1000) }, 1000],
  ])('gives the total of written zeros, and no stop without them: %s', (_, layout, roundingWh) => {
    const settings = choose({ registerFactor: layout.registerFactor });
    expect(read(writeBoth(layout), {}, settings)).toMatchObject(closesWith(TRUE_WH));

    const june = startJune(writeBoth({ ...layout, outage }), {}, settings);
    expect(june.read().stop).toContain('from 2026-06-11 00:00 to 2026-06-17 00:00 (the register counted');
    for (const method of ['similar-days', 'zero'])
      expect(Math.abs(june.read(method).wh - TRUE_WH)).toBeLessThanOrEqual(roundingWh);
  });

  it.each([5, 20, 40])("finds an outage between a car's charges, behind a transformer of %i", (factor) => {
    const flow = (hour) => use(hour) + (hour % 72 === 18 || hour % 72 === 19 ? 11_000 : 0);
    const show = (wh) => Math.floor(wh / 1000 / factor);
    const trueWh = TRUE_WH + 20 * 11_000;
    const settings = choose({ registerFactor: factor });
    expect(read(writeBoth({ flow, show }), {}, settings)).toMatchObject(closesWith(trueWh));

    const june = startJune(writeBoth({ flow, show, outage }), {}, settings);
    expect(june.read().stop).toContain('the register counted');
    expect(Math.abs(june.read('similar-days').wh - trueWh)).toBeLessThanOrEqual(1000 * factor);
  });

  /** Rows of a day, with its use. */
  const writeDays = (headings, toCells) =>
    [
      `End,${headings}`,
      ...range(0, 30).map((day) => `${new Date(Date.UTC(2026, 5, day + 2)).toISOString()},${toCells(day)}`),
    ].join('\n');
  const dailyWh = (day) => 8100 + ((day * 37) % 11) * 180 + day;
  const sumUntil = (day, flow = dailyWh) => range(0, day + 1).reduce((sum, each) => sum + flow(each), 0);

  it('finds an outage in daily rows behind a transformer', () => {
    const toCells = (day) => [
      5000 + Math.floor(sumUntil(day) / 20_000),
      kwh(isIn(day, [10, 16]) ? 0 : dailyWh(day)),
    ];
    expect(
      read(writeDays('Import meter reading (kWh),Import (kWh)', toCells), {}, choose({ registerFactor: 20 }))
        .stop,
    ).toContain('the register counted');
  });

  it('allows for the rounding of each tariff', () => {
    // On one day, both registers pass a whole kWh by a hair.
    const half = (day) => 4000 + 1000 * (day % 3) + (day === 10 ? 10 : 0);
    const show = (day) => Math.floor((5_000_995 + sumUntil(day, half)) / 1000);
    const file = writeDays('Meter reading T1 (kWh),Meter reading T2 (kWh),Import (kWh)', (day) => [
      show(day),
      show(day) - 2000,
      kwh(2 * half(day)),
    ]);
    expect(read(file)).toMatchObject(closesWith(300_020));
  });

  it("is not a heat pump's own", () => {
    const heat = (day) => 3000 + ((day * 7) % 5) * 500;
    const toCells = (day) => [5_000_000 + sumUntil(day, heat), dailyWh(day)].map(kwh);
    expect(read(writeDays('Heat pump meter reading (kWh),Import (kWh)', toCells))).toMatchObject(
      closesWith(sumUntil(29)),
    );
  });

  it('sees no gap beside readings that are taken late', () => {
    const flow = (hour) => (isIn(hour % 24, [8, 18]) ? 0 : hour % 24 === 18 ? 11_000 : use(hour));
    const show = (wh, hour) => kwh(wh + (flow(hour + 1) * (hour % 5)) / 100);
    expect(read(writeBoth({ flow, show })).stop).toBe('');
  });

  it('offers no estimate for values that are divided by ten for twelve days', () => {
    const readings = listReadings();
    const toCells = (hour) => [readings[hour], use(hour) / (isIn(hour, [240, 528]) ? 10 : 1)].map(kwh);
    const { stop } = startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells)).read('similar-days');

    expect(stop).toMatch(
      /adds up to .* from 2026-06-1[01] .* to 2026-06-2[23] .* again.*"unit".*"registerFactor"/,
    );
    expect(stop).not.toContain('estimate');
  });

  // A register in whole kWh shows where it stands only as it moves, which is within an hour's use of at most 600 Wh.
  it.each(range(300, 306))('in whole kWh gives the total of twelve zeros from hour %i', (from) => {
    const readings = listReadings();
    const toCells = (hour) =>
      `${Math.floor(readings[hour] / 1000)},${kwh(isIn(hour, [from, from + 12]) ? 0 : use(hour))}`;
    const june = startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells));

    expect(Math.abs(june.read('similar-days').wh - TRUE_WH)).toBeLessThan(600);
  });

  it.each([
    [[6, 20], 1],
    [[6, 20], 2],
    [[9, 16], 2],
  ])('in whole kWh gives no stop and no warning beside daily zeros at %j, scale %i', (sunny, scale) => {
    const flow = (hour) => (isIn(hour % 24, sunny) ? 0 : scale * use(hour));
    const { stop, warnings } = read(writeBoth({ flow, show: (wh) => Math.floor(wh / 1000) }));
    expect([stop, warnings]).toEqual(['', []]);
  });

  it('gives the total of two tariffs', () => {
    const [high, low] = [0, 1].map((odd) =>
      listReadings((hour) => (hour % 24 < 8 === !odd ? 0 : use(hour)), outage),
    );
    const toCells = (hour) => [high[hour], low[hour], isIn(hour, outage) ? 0 : use(hour)].map(kwh);
    const flat = writeRows('Import HT reading (kWh),Import NT reading (kWh),Import (kWh)', toCells);

    expect(startJune(flat).read('similar-days')).toMatchObject(closesWith(TRUE_WH));
  });

  it('gives the total of a month of zeros', () => {
    const toCells = (hour) => `${hour < JUNE ? 5000 : 5287.72},0.000`;
    const june = startJune(writeRows('Meter reading (kWh),Import (kWh)', toCells, [0, JUNE + 1]));
    expect(june.read().stop).toContain('the register counted');
    expect(june.read('similar-days')).toMatchObject(closesWith(TRUE_WH));
  });

  it('adds nothing for a new meter among the zeros', () => {
    const flow = (hour) => (isIn(hour, outage) ? 0 : use(hour));
    for (const changeWh of [4_000_000, -5_000_000]) {
      const show = (wh, hour) => kwh(wh + (hour > 300 ? changeWh : 0));
      expect(read(writeBoth({ flow, show }))).toMatchObject(closesWith(230_200));
    }
  });

  it('adds nothing if only the register was late', () => {
    const late = listReadings(use, outage);
    expect(read(writeBoth({ show: (_, hour) => kwh(late[hour + 1]) }))).toMatchObject(closesWith(TRUE_WH));
  });

  it('is not consulted with checkTotals: false', () => {
    const fileChoices = [{ files: '*.csv', checkTotals: false }];
    expect(read(writeBoth({ outage }), {}, { fileChoices })).toMatchObject(closesWith(230_200));
  });
});

describe('a lone register', () => {
  const write = (readings) =>
    writeRows('Import meter reading (kWh)', (hour) => kwh(readings[hour]), [0, JUNE + 1]);

  it.each([
    [395, '2026-06-17 12:00'],
    [527, '2026-06-23 00:00'],
  ])('that catches up beyond the limit after hour %i has a gap for its whole standstill', (until, end) => {
    const june = startJune(write(listReadings(use, [240, until])));
    expect(june.read().stop).toContain(`from 2026-06-11 00:00 to ${end}`);
    expect(june.read('similar-days')).toMatchObject(closesWith(TRUE_WH));
  });

  it('has no gap where a wallbox starts after a sunny day', () => {
    const flow = (hour) => (isIn(hour % 24, [8, 18]) ? 0 : hour % 168 === 18 ? 7400 : use(hour));
    const readings = listReadings(flow);
    expect(read(write(readings))).toMatchObject(closesWith(readings[JUNE] - readings[0]));
  });

  it('does not count a reading twice that is corrected downwards', () => {
    const readings = listReadings().map((wh, hour) => wh + (isIn(hour, [300, 310]) ? 6000 : 0));
    expect(startJune(write(readings)).read('zero')).toMatchObject(closesWith(TRUE_WH));
  });
});

describe('the next close', () => {
  const layout = { outage: [672, JUNE], blank: '' };
  const july = writeBoth({ ...layout, hours: [JUNE, BOTH] });

  it('names the revision that bills what June counted as zero, even without its file', async () => {
    const lane = startJune(writeBoth(layout));
    expect(await lane.book()).toBe(268_600);

    rmSync(lane.at('d/flat-2026-06.csv'));
    lane.write('d/flat-2026-07.csv', july);
    const { code, err } = await lane.billing('close', '--month=2026-07', '--estimate=zero');
    expect([code, err]).toEqual([5, expect.stringMatching(/19\.120 kWh more.*--month 2026-06 --revise/)]);

    lane.write('d/flat-2026-06.csv', writeBoth(layout));
    expect((await lane.billing('close', '--month=2026-06', '--revise', '--estimate=similar-days')).code).toBe(
      0,
    );
    expect(listIssues(lane.open().books).at(-1).invoices[0].importWh).toBe(TRUE_WH);
    expect(lane.read(undefined, '2026-07')).toMatchObject(closesWith(297_680));
  });

  it.each([-5_200_000, 4_000_000])(
    'does not compare a new meter, whose reading differs by %i Wh',
    async (wh) => {
      const lane = startJune(writeBoth(layout));
      await lane.book();

      lane.write('d/flat-2026-07.csv', writeBoth({ hours: [JUNE, BOTH], show: (own) => kwh(own + wh) }));
      expect(lane.read(undefined, '2026-07')).toMatchObject(closesWith(297_680));
    },
  );

  it('demands no revision that would change no amount', async () => {
    const lane = startJune(writeBoth(layout), {}, { tariff: { buyPerKwh: 0, feedInPerKwh: 0 } });
    await lane.book();

    lane.write('d/flat-2026-07.csv', july);
    expect(lane.read(undefined, '2026-07')).toMatchObject(closesWith(297_680));
  });

  const writeLone = (readings, from, until) =>
    writeRows('Import meter reading (kWh)', (hour) => kwh(readings[hour]), [from, until + 1]);

  it('names the revision of a month without any use, whose file is gone', async () => {
    const readings = listReadings(use, [0, JUNE]);
    const lane = startJune(writeLone(readings, 0, JUNE));
    expect(await lane.book()).toBe(0);

    rmSync(lane.at('d/flat-2026-06.csv'));
    lane.write('d/flat-2026-07.csv', writeLone(listReadings(), JUNE, BOTH));
    expect(lane.read(undefined, '2026-07').stop).toMatch(/287\.720 kWh more.*--month 2026-06 --revise/);
  });

  it('hands no catch-up to a month of calculation 5, until that is recalculated', async () => {
    const readings = listReadings(use, [580, 730]);
    const lane = startJune(writeLone(readings, 0, JUNE));
    const totals = { ...lane.read().totals, calculation: 5, closingReadings: undefined };
    await appendEntry(lane.open().books, prepareIssue(lane.open(), totals).issue);

    lane.write('d/flat-2026-07.csv', writeLone(readings, JUNE, BOTH));
    const remedy = '--month 2026-06 --revise --recalculate --estimate similar-days';
    expect(lane.read('similar-days', '2026-07').stop).toContain(remedy);

    expect((await lane.billing('close', ...remedy.split(' '))).code).toBe(0);
    const juneWh = listIssues(lane.open().books).at(-1).invoices[0].importWh;
    expect(juneWh + (await lane.book('similar-days', '2026-07'))).toBe(TRUE_WH + 297_680);
  });

  it('only warns after a month of calculation 5, which keeps its amounts', async () => {
    const lane = startJune(writeBoth(layout));
    const totals = { ...lane.read().totals, calculation: 5, closingReadings: undefined };
    await appendEntry(lane.open().books, prepareIssue(lane.open(), totals).issue);
    lane.write('d/flat-2026-07.csv', july);

    expect((await lane.billing('close', '--month=2026-06', '--revise', '--estimate=zero')).err).toMatch(
      /import 268\.600 kWh, now 287\.720.*--recalculate/s,
    );
    expect(lane.read(undefined, '2026-07')).toMatchObject({
      ...closesWith(297_680),
      warnings: expect.arrayContaining([expect.stringMatching(/19\.120 kWh.*--revise --recalculate/)]),
    });
  });
});

describe('a unit or a code', () => {
  it('is not guessed for whole numbers, unless all are zero', () => {
    const flat = writeRows('Import', (hour) => 8 + (hour % 7));
    expect(() => read(flat)).toThrow('may be in Wh or in kWh');
    expect(read(flat, {}, { fileChoices: [{ files: '*.csv', unit: 'Wh' }] })).toMatchObject(closesWith(7917));
    expect(read(writeRows('Import (kWh),Export', (hour) => `${kwh(use(hour))},0`))).toMatchObject(
      closesWith(TRUE_WH),
    );
  });

  it('is not guessed for one negative whole number among kWh, but is a net flow among Wh', () => {
    const toCell = (show) => (hour) => (isIn(hour, [240, 384]) ? -1 : show(use(hour)));
    expect(() => read(writeRows('Import (kWh)', toCell(kwh)))).toThrow('may be a code');

    const toBoth = (hour) => `${kwh(use(hour))},${isIn(hour, [240, 300]) ? -1 : 0}`;
    expect(() => read(writeRows('Import (kWh),Export (kWh)', toBoth))).toThrow('may be a code');
    expect(read(writeRows('Import (Wh)', toCell(String)))).toMatchObject(closesWith(230_200));
  });

  it('is needed for low prices only if an invoiced amount depends on them', () => {
    const readPrices = (median: number, prices = {}, billing = {}) => {
      const lane = startJune(
        writeImport(use),
        {},
        {
          tariff: { wholesale: { buyFactor: 1, feedInFactor: 0.5 } },
          prices: { file: 'prices.csv', ...prices },
          billing: { model: 'community', issuer: { address: '1 Main Street' }, ...billing },
        },
      );
      lane.write(
        'prices.csv',
        writeRows('Price', (hour) => median + (hour % 3) - 1),
      );
      return lane.read();
    };

    expect(() => readPrices(49.99)).toThrow('may be in EUR/MWh or in ct/kWh');
    expect(readPrices(50).stop).toBe('');
    expect(readPrices(10, { unit: 'ct/kWh' })).toMatchObject({ stop: '', warnings: [] });
    expect(readPrices(10, {}, { model: 'own-suppliers', buyPerKwh: 0.2, sellPerKwh: 0.2 }).warnings).toEqual([
      expect.stringContaining('prices.unit'),
    ]);
  });
});
