/**
 * Meters that stand still, in June 2026. All values are invented: the flat takes 0.5 kW, and the roof gives 2 kW from
 * 10:00 to 14:00. The flat pays 0.25 for each kWh of those hours, which is 15.00 in the month.
 */
import { readFileSync, rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import { openBooks } from './books.ts';
import { setDay, testLane } from './testing/test-lane.ts';

const JUNE = Date.UTC(2026, 5, 1);
const HOUR = 3_600_000;

const isSunny = (hour: number) => (hour + 2400) % 24 >= 10 && (hour + 2400) % 24 < 14;
const sun = (hour: number) => (isSunny(hour) ? 2000 : 0);
// The values vary, so that the reader can match them with their register. Each day has 12 kWh, 2 of them in the sun.
const use = (hour: number) => [400, 600, 450, 550][(hour + 2400) % 4];
const stopAt =
  (end: number, flow = use) =>
  (hour: number) =>
    hour < end ? flow(hour) : 0;

function listRows(toCells, { from = 0, until = 720, perHour = 1, startMs = JUNE } = {}) {
  return Array.from({ length: (until - from) * perHour }, (_, i) => {
    const hour = from + i / perHour;
    return `${new Date(startMs + hour * HOUR).toISOString()},${toCells(hour)}`;
  });
}

/** Returns the cells of a register at the end of each interval, and of the interval's energy, which are empty for 0. */
function countWith(flow) {
  let readingWh = 5_000_000;
  return (hour: number) => {
    readingWh += flow(hour);
    return `${readingWh / 1000},${flow(hour) / 1000 || ''}`;
  };
}

/** The first row has only the opening reading. */
function writeEmptyZeros(flow, { word = 'Import', from = 0, until = 720, perHour = 1, startMs = JUNE } = {}) {
  const step = 1 / perHour;
  const count = countWith((hour) => (hour < from ? 0 : flow(hour)));
  const rows = listRows((hour) => count(hour - step), { from, until: until + step, perHour, startMs });
  return [`End,${word} meter reading (kWh),${word} (kWh)`, ...rows];
}

const writeFlat = (headings: string, cells: string | number, range = {}) => [
  headings,
  ...listRows(() => cells, range),
];

function startJune(files: Record<string, string[]>, flat = {}, settings = {}) {
  const lane = testLane();
  setDay('2026-11-08');
  rmSync(lane.at('downloads'), { recursive: true });

  const save = (name: string, lines: string[]) => lane.write(`d/${name}.csv`, lines.join('\n'));
  save('roof', ['Start,Export (kWh)', ...listRows((hour) => sun(hour) / 1000, { until: 3720 })]);
  for (const [name, lines] of Object.entries(files)) save(name, lines);

  const community = {
    name: 'Two',
    timeZone: 'UTC',
    stepMinutes: 60,
    readings: 'd',
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.05 },
    billing: {
      model: 'own-suppliers',
      buyPerKwh: 0.25,
      sellPerKwh: 0.2,
      issuer: { address: '1 Main Street' },
    },
    members: [
      { name: 'Roof', meter: 'roof' },
      { name: 'Flat', meter: 'flat', ...flat },
    ],
    ...settings,
  };
  const path = lane.write('community.json5', JSON.stringify(community));

  function read(options = {}, month = '2026-06') {
    const { totals, missing, errors, warnings } = monthFromFiles(
      openBooks({ community: path, json: false }),
      month,
      options,
    );
    return { roof: totals.members[0], flat: totals.members[1], stops: [...errors, ...missing], warnings };
  }

  async function run(...argv: string[]) {
    const { out, ...result } = await lane.billing(...argv, '--month=2026-06', '--json');
    return { ...result, ...(result.code === 0 && JSON.parse(out)) };
  }
  return { ...lane, save, read, run };
}

const readFlat = (lines: string[], ...rest) => startJune({ flat: lines }, ...rest).read();
const STOPPED = [expect.stringContaining('(the register stood still)')];

describe('a standstill at the end of a file', () => {
  it('closes in silence after one idle hour', () => {
    expect(readFlat(writeEmptyZeros(stopAt(719)))).toMatchObject({
      flat: { importWh: 359_450, receivedWh: 60_000, estimate: null },
      stops: [],
      warnings: [],
    });
  });

  it.each([
    [1000, 0, 0],
    [1001, 1, 0],
    [25_000, 1, 0],
    [25_001, 0, 1],
  ])('with %i Wh at stake gives %i warning and %i stop', (stakeWh, warned, stopped) => {
    const flow = (hour: number) => (hour % 24 === 23 ? stakeWh : use(hour));
    const { warnings, stops } = readFlat(writeEmptyZeros(stopAt(719, flow)));
    expect([warnings.length, stops.length]).toEqual([warned, stopped]);
  });

  it('names its days, and is not weighed with one at the start, after which the register has gone on', () => {
    const between = (end: number) => writeEmptyZeros((hour) => (hour >= 240 && hour < end ? use(hour) : 0));

    expect(readFlat(between(720))).toMatchObject({ flat: { importWh: 240_000 }, stops: [], warnings: [] });
    expect(readFlat(between(672)).warnings).toEqual([
      expect.stringMatching(/"Flat".* on 2026-06-29 to 2026-06-30\./),
    ]);
  });

  it('stops if the download also ends two days early', () => {
    expect(readFlat(writeEmptyZeros(stopAt(671), { until: 672 })).stops).toEqual([
      expect.stringContaining('from 2026-06-28 23:00 to 2026-07-01 00:00'),
    ]);
  });

  it("stops if a roof's last ten days are lost after a dull day", () => {
    const flow = (hour: number) => sun(hour) && (hour < 456 ? 4 * use(hour) : use(hour) / 5);
    const roof = writeEmptyZeros(stopAt(480, flow), { word: 'Export' });
    expect(startJune({ roof, flat: writeEmptyZeros(use) }).read().stops).toEqual(STOPPED);
  });

  it.each([
    ['Import', use],
    ['Export', (hour: number) => sun(hour) && use(hour) / 10],
  ])('stops if the %s moved only in May', (word, flow) => {
    expect(readFlat(writeEmptyZeros(stopAt(0, flow), { word, from: -240 })).stops).toEqual(STOPPED);
  });

  it('stops beside another gap of that meter, but not of another', () => {
    const lines = writeEmptyZeros(stopAt(719));
    expect(readFlat(lines.toSpliced(100, 1)).stops).toEqual([...STOPPED, expect.stringContaining('06-05')]);

    const roof = writeEmptyZeros((hour) => sun(hour) && use(hour), { word: 'Export' }).toSpliced(12, 1);
    expect(startJune({ flat: lines, roof }).read().stops).toEqual([expect.stringContaining('"Roof"')]);
  });

  it("stops if the other tariff's register has counted energy meanwhile", () => {
    // The high tariff pauses on the last day. The low one has no value for its hour 700.
    const isHigh = (hour: number) => hour % 2 === 0 && hour < 696;
    const write = (lostHour: number) => {
      const [high, low] = [true, false].map((wanted) =>
        countWith((hour) => (hour >= 0 && isHigh(hour) === wanted ? use(hour) + (hour % 7) : 0)),
      );
      const toCells = (hour: number) =>
        `${high(hour)},${low(hour).replace(/,.*/, hour === lostHour ? ',' : '$&')}`;
      return [
        'End,Meter reading HT (kWh),Import HT (kWh),Meter reading NT (kWh),Import NT (kWh)',
        ...listRows((hour) => toCells(hour - 1), { until: 721 }),
      ];
    };

    expect(readFlat(write(Number.NaN)).stops).toEqual([]);
    expect(readFlat(write(700)).stops).toEqual([expect.stringContaining('2026-06-30 04:00')]);
  });

  it('keeps the measured part of a step', () => {
    const flow = stopAt(719.5, (hour) => use(4 * hour) / 5);
    expect(readFlat(writeEmptyZeros(flow, { perHour: 4 }))).toMatchObject({
      flat: { importWh: 719 * 400 + 200, estimate: null },
      stops: [],
    });
  });

  it("weighs a shop's last hour by the local clock, after that has changed", () => {
    // October begins at 22:00 UTC and has 745 hours. The shop uses 30 kWh from 23:00, which is later in UTC from the 25th.
    const flow = (hour: number) => ((hour < 579 ? hour : hour - 1) % 24 === 23 ? 30_000 : use(hour));
    const flat = writeEmptyZeros(stopAt(744, flow), { until: 745, startMs: Date.UTC(2026, 8, 30, 22) });
    expect(startJune({ flat }, {}, { timeZone: 'Europe/Berlin' }).read({}, '2026-10').stops).toEqual(STOPPED);
  });

  it('is billed as zero with a warning, whose remedy no later revision undoes', async () => {
    const { run } = startJune({ flat: writeEmptyZeros(stopAt(672)) });

    const closed = await run('close');
    expect(closed.bills[1]).toMatchObject({ importKwh: 336, total: 14, estimatedSteps: 0 });
    expect(closed.err).toMatch(/06-29 to 2026-06-30.* 24\.000 kWh.* --revise --estimate similar-days/);

    const revised = await run('close', '--revise', '--estimate=similar-days');
    expect(revised.bills[1]).toMatchObject({ importKwh: 360, total: 1, estimatedSteps: 48 });
    expect(await run('close', '--revise')).toMatchObject({ code: 5, err: STOPPED[0] });
  });

  it.each(['similar-days', 'zero'])(
    'keeps the estimate of a month that was closed with %s',
    async (method) => {
      const { run } = startJune({ flat: writeEmptyZeros(stopAt(696)) });

      expect((await run('close', `--estimate=${method}`)).bills[1].estimatedSteps).toBe(24);
      expect(await run('close', '--revise')).toMatchObject({ code: 5, err: STOPPED[0] });
      expect(await run('close', '--revise', `--estimate=${method}`)).toMatchObject({ alreadyClosed: true });
    },
  );
});

describe('an estimate that changes only the amounts of other members', () => {
  /** The flat shares for free, so the roof alone gets a correction for the flat's last day. */
  async function closeWithZeros() {
    const billing = {
      model: 'own-suppliers',
      buyPerKwh: 0,
      sellPerKwh: 0.2,
      issuer: { address: '1 Main Street' },
    };
    const lane = startJune({ flat: writeEmptyZeros(stopAt(696)) }, {}, { billing });
    expect((await lane.run('close')).bills[0]).toMatchObject({ total: -11.6 });
    return lane;
  }

  it('is not undone by a revision without the flag, unless readings have replaced it', async () => {
    const { run, save } = await closeWithZeros();
    expect((await run('close', '--revise', '--estimate=similar-days')).bills).toMatchObject([
      { total: -0.4 },
    ]);
    expect(await run('close', '--revise')).toMatchObject({ code: 5, err: STOPPED[0] });

    save('flat', writeEmptyZeros(stopAt(708)));
    expect(await run('close', '--revise')).toMatchObject({ code: 5, err: STOPPED[0] });

    save(
      'flat',
      writeEmptyZeros((hour) => (hour === 706 ? 1400 : use(hour))),
    );
    expect((await run('close', '--revise')).bills).toMatchObject([{ total: -0.19 }]);

    save('flat', writeEmptyZeros(stopAt(719, (hour) => (hour === 706 ? 1400 : use(hour)))));
    expect(await run('close', '--revise')).toMatchObject({ alreadyClosed: true });
  });

  it('is not undone if the revision is one of 0.9.0, which did not record it', async () => {
    const { run, at } = await closeWithZeros();
    const request = openBooks({ community: at('community.json5'), json: false });
    const { totals } = monthFromFiles(request, '2026-06', { estimate: 'similar-days' });
    await appendEntry(request.books, {
      ...prepareIssue(request, totals).issue,
      calculation: 5,
      estimatedAccounts: undefined,
    });

    expect(await run('close', '--revise')).toMatchObject({
      code: 5,
      err: expect.stringContaining('no longer give the amounts'),
    });
    expect(await run('close', '--revise', '--estimate=similar-days')).toMatchObject({ alreadyClosed: true });
  });
});

describe('a register that never moves', () => {
  const PLAIN = 'time,Import kWh,Export kWh';
  const IDLE = { flat: { importWh: 0, exportWh: 0, estimate: null }, stops: [] };

  it.each(['4312.551,0.000', '2871.406,11.250', '250.001,0.5', '4312.5514,0'])(
    'counts as zero with %s in every row',
    (cells) => {
      expect(readFlat(writeFlat(PLAIN, cells))).toMatchObject({
        ...IDLE,
        warnings: [expect.stringMatching(/"Flat".*idle.*"connectionKw"/)],
      });
    },
  );

  it('counts as zero in files that the member names, unless it says that they hold energy', () => {
    const read = (source) => {
      const members = [
        { name: 'Roof', export: { file: 'd/roof.csv' } },
        { name: 'Flat', import: { file: 'd/flat.csv', ...source }, export: { file: 'd/flat.csv' } },
      ];
      return readFlat(writeFlat(PLAIN, '2871.406,11.250'), {}, { readings: undefined, members });
    };

    expect(read({})).toMatchObject(IDLE);
    expect(read({ cumulative: false }).flat).toMatchObject({
      importWh: 720 * 2_871_406,
      exportWh: 720 * 11_250,
    });
  });

  it('has a warning of its own if its heading names it', () => {
    expect(readFlat(writeFlat('Time,Import meter reading (kWh)', 5000, { until: 721 }))).toMatchObject({
      ...IDLE,
      warnings: [expect.stringMatching(/stood still in the whole file, and counts as zero/)],
    });
  });

  it('shows by its name that the other direction is idle too', () => {
    const headings = 'End,Import reading (kWh),Export reading (kWh)';
    expect(
      readFlat(writeFlat(headings, '2871.406,11.250', { until: 721 }), { connectionKw: 15 }),
    ).toMatchObject(IDLE);
  });

  it.each([
    [30, { connectionKw: 40 }],
    [320, { connectionKw: 400 }],
  ])('leaves a plant that never imports its flat export of %i kW', (kw, member) => {
    const lines = writeFlat('End,Import meter reading (kWh),Export (kWh)', `5000,${kw}`, { until: 721 });
    expect(readFlat(lines, member)).toMatchObject({
      flat: { importWh: 0, exportWh: 720_000 * kw },
      stops: [],
      warnings: expect.arrayContaining([
        expect.stringMatching(/"Flat".*in every row.*is billed as.*"cumulative"/),
      ]),
    });
  });

  describe('beside a plain column that never falls', () => {
    const HEADINGS = 'End,Import meter reading (kWh),Export (kWh)';
    const write = (toKwh, { headings = HEADINGS, perHour = 1 } = {}) => [
      headings,
      ...listRows((hour) => `2871.406,${toKwh(hour)}`, { until: 721, perHour }),
    ];
    const stopFor = (word: string) => [
      expect.stringMatching(`"Flat": the ${word} .*never falls.*"cumulative"`),
    ];

    const warnFor = (word: string, total: string) =>
      expect.arrayContaining([
        expect.stringMatching(`"Flat": the ${word} .*in every row.*billed as ${total} kWh.*"cumulative"`),
      ]);
    const riseOnce = (hour: number) => (hour < 300 ? 11.25 : 11.262);

    it.each([
      ['11.250', 4, { connectionKw: 40 }, '32.?400'],
      ['11.250', 1, { connectionKw: 15 }, '8.?100'],
      ['0.25', 1, {}, '180'],
    ])('names the total of an export of %s kWh in each of %i rows an hour', (kwh, perHour, member, total) => {
      const lines = write(() => kwh, { perHour });
      expect(readFlat(lines, member)).toMatchObject({
        stops: [],
        warnings: warnFor('export', `${total}(\\.0+)?`),
      });
    });

    it('names the total of a constant import', () => {
      const lines = write(() => 0.25, { headings: 'End,Export meter reading (kWh),Import (kWh)' });
      expect(readFlat(lines)).toMatchObject({ stops: [], warnings: warnFor('import', '180(\\.0+)?') });
    });

    it.each([300, 720])('stops if a portal has written 0 in row %i', (glitch) => {
      expect(readFlat(write((hour) => (hour === glitch ? 0 : 0.25))).stops).toEqual(stopFor('export'));
    });

    it('stops if that column rises once', () => {
      expect(readFlat(write(riseOnce)).stops).toEqual(stopFor('export'));
    });

    it.each([
      ['zeros', () => 0, 0],
      ['varying values', (hour: number) => sun(hour) / 4000, 60_000],
      ['a single hour of energy', (hour: number) => (hour === 300 ? 2 : 0), 2000],
      ['a reading beyond any connection', () => 4312.551, 0],
    ])('does not stop at %s', (_, toKwh, exportWh) => {
      expect(readFlat(write(toKwh))).toMatchObject({ flat: { importWh: 0, exportWh }, stops: [] });
    });

    it('issues no invoice, even with an estimate', async () => {
      const { run } = startJune({ flat: write(riseOnce) });
      expect(await run('close', '--estimate=zero')).toMatchObject({ code: 5, err: stopFor('export')[0] });
    });

    it('counts both as zero once the file is said to hold registers', () => {
      const fileChoices = [{ files: 'flat.csv', cumulative: true }];
      expect(
        readFlat(
          write(() => 11.25),
          {},
          { fileChoices },
        ),
      ).toMatchObject(IDLE);
    });

    it('stops at a file of its own, until that is said to hold energy', () => {
      const files = {
        'flat-import': writeFlat('End,Import meter reading (kWh)', 2871.406, { until: 721 }),
        'flat-export': writeFlat('End,Export (kWh)', 11.25, { until: 721 }),
      };
      expect(startJune(files).read().stops).toEqual([expect.stringContaining('in nearly every row')]);

      const fileChoices = [{ files: 'flat-export.csv', cumulative: false }];
      expect(startJune(files, {}, { fileChoices }).read()).toMatchObject({
        flat: { importWh: 0, exportWh: 8_100_000 },
        stops: [],
        warnings: expect.not.arrayContaining([expect.stringContaining('is billed as')]),
      });
    });
  });

  it.each(['Import', 'Export'])('is named if its %s has moved only before the month', (word) => {
    const rows = listRows((hour) => 5000 + Math.min(hour, 0) / 2, { from: -240, until: 721 });
    expect(readFlat([`Time,${word} meter reading (kWh)`, ...rows])).toMatchObject({
      ...IDLE,
      warnings: [expect.stringContaining('stood still for the whole month')],
    });
  });

  it.each([
    ['Import', 5000, 'Export', 1],
    ['Export', 5000, 'Import', 1],
    ['Export', 0.012, 'Import', 0],
  ])('with an %s of %d kWh beside a moving %s gives %i warning', (still, kwh, moving, count) => {
    const headings = `Time,${still} meter reading (kWh),${moving} meter reading (kWh)`;
    const { warnings } = readFlat([
      headings,
      ...listRows((hour) => `${kwh},${900 + hour / 2}`, { until: 721 }),
    ]);
    expect(warnings.filter((text) => text.includes('stood still'))).toHaveLength(count);
  });

  it('is not said of a member who uses nothing on its only day', () => {
    const rows = listRows((hour) => 5000 + Math.min(hour, 696) / 2, { until: 721 });
    expect(readFlat(['Time,Import meter reading (kWh)', ...rows], { joined: '2026-06-30' })).toMatchObject({
      ...IDLE,
      warnings: [],
    });
  });

  it('stays zero when the downloads of later months arrive', () => {
    const files = Object.fromEntries(
      [0, 1, 2, 3].map((i) => [
        `flat-2026-0${6 + i}`,
        [
          'time,Import kWh',
          ...listRows((hour) => 4312 + Math.max(0, hour - 2160) / 2, { from: 720 * i, until: 720 * (i + 1) }),
        ],
      ]),
    );
    expect(startJune(files).read()).toMatchObject(IDLE);
  });

  it('leaves the other direction alone if that varies', () => {
    const lines = [PLAIN, ...listRows((hour) => `4312.551,${sun(hour) / 4000}`)];
    expect(readFlat(lines).flat).toMatchObject({ importWh: 0, exportWh: 60_000 });
  });

  it.each([
    ['25 kWh a day', writeFlat('Start,Import (kWh)', 25, { perHour: 1 / 24 }), 750, { connectionKw: 15 }, {}],
    [
      '320 kW of a stated connection',
      writeFlat('Start,Import (kWh)', 320),
      230_400,
      { connectionKw: 400 },
      {},
    ],
    ['250 kW as power', writeFlat('Start,Import (kW)', 250), 180_000, {}, {}],
    [
      '250 kW with cumulative: false',
      writeFlat('Start,Import total (kWh)', 250),
      180_000,
      {},
      { fileChoices: [{ files: 'flat.csv', cumulative: false }] },
    ],
    [
      'a register that rises by 320 kW',
      ['Time,Import meter reading (kWh)', ...listRows((hour) => 9e4 + 320 * hour, { until: 721 })],
      230_400,
      { connectionKw: 400 },
      {},
    ],
  ])('is not seen in %s', (_, lines, kwh, member, settings) => {
    expect(readFlat(lines, member, settings)).toMatchObject({ flat: { importWh: 1000 * kwh }, stops: [] });
  });

  it('is corrected by the next revision of a month that billed it as energy', async () => {
    const fileChoices = [{ files: 'flat.csv', cumulative: false }];
    const { run, at, write } = startJune(
      { flat: writeFlat('Start,Import reading (kWh)', 143.25, { until: 721 }) },
      {},
      { fileChoices },
    );
    expect((await run('close')).bills[1]).toMatchObject({ importKwh: 103_140, total: 60 });

    write(
      'community.json5',
      readFileSync(at('community.json5'), 'utf8').replace('"cumulative":false', '"unit":"kWh"'),
    );
    expect((await run('preview')).bills[1]).toMatchObject({ importKwh: 0, total: -60 });
    expect((await run('close', '--revise')).bills[1]).toMatchObject({ importKwh: 0, total: -60 });
  });
});

describe('a month of calculation 4', () => {
  /** Closes June as energy or with zeros, as that calculation did, and marks it as its work. */
  async function closeAsFourth(lines: string[], settings = {}) {
    const lane = startJune({ flat: lines }, {}, settings);
    const request = openBooks({ community: lane.at('community.json5'), json: false });

    const { totals } = monthFromFiles(request, '2026-06', {});
    await appendEntry(request.books, prepareIssue(request, { ...totals, calculation: 4 }).issue);
    return lane;
  }

  it('is revised as long as its zeros stay', async () => {
    const { run } = await closeAsFourth(writeEmptyZeros(stopAt(696)));

    for (const flags of [[], ['--estimate=zero']])
      expect(await run('preview', ...flags)).toMatchObject({ bills: [], isComplete: true });
    expect((await run('preview', '--estimate=similar-days')).errors.join()).toContain('--recalculate');
  });

  it('is revised with other energy on which no amount depends', async () => {
    const { run } = await closeAsFourth(writeEmptyZeros(stopAt(716)));
    expect(await run('preview', '--estimate=similar-days')).toMatchObject({ bills: [], isComplete: true });
  });

  it.each(['time,Import kWh', 'Start,Import meter reading (kWh)'])(
    'gives up the idle meter of %s as energy only with --recalculate',
    async (headings) => {
      const fileChoices = [{ files: 'flat.csv', cumulative: false }];
      const { run, at, write } = await closeAsFourth(writeFlat(headings, 4312, { until: 744 }), {
        fileChoices,
      });
      write(
        'community.json5',
        readFileSync(at('community.json5'), 'utf8').replace('"cumulative":false', '"unit":"kWh"'),
      );

      expect(await run('close', '--revise')).toMatchObject({
        code: 5,
        err: expect.stringMatching(/"Flat": import 3104640\.000 kWh, now 0\.000.*--recalculate/s),
      });
      expect((await run('close', '--revise', '--recalculate')).bills[1]).toMatchObject({
        importKwh: 0,
        total: -60,
      });
    },
  );
});
