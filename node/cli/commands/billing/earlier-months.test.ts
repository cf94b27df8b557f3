/** Revisions of a June that an earlier calculation closed with 287.72 kWh, at 0.30. */
import { readFileSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import { kwh, startJune, use, writeBoth, writeImport, writeRows } from './testing/flat.ts';

async function closeEarlier(file = writeImport(use), settings = {}, others = {}) {
  const lane = startJune(file, {}, settings);
  for (const [name, text] of Object.entries(others)) lane.write(name, text);
  await appendEntry(
    lane.open().books,
    prepareIssue(lane.open(), { ...lane.read().totals, calculation: 6 }).issue,
  );

  const change = (keys) =>
    lane.write(
      'community.json5',
      JSON.stringify({ ...JSON.parse(readFileSync(lane.at('community.json5'), 'utf8')), ...keys }),
    );
  const addWh = (wh) =>
    lane.write(
      'd/flat-2026-06.csv',
      writeImport((hour) => use(hour) + (hour === 5 ? wh : 0)),
    );
  const revise = (flags = {}, estimate = undefined) =>
    monthFromFiles({ ...lane.open(), ...flags }, '2026-06', { estimate });
  return { ...lane, change, addWh, revise };
}

const GOES_ON = { stop: undefined, errors: [], totals: { calculation: 6 } };

it('goes on under its number with other prices, days or meters, if the billed readings are found again', async () => {
  const { change, write, revise } = await closeEarlier();
  change({ tariff: { buyPerKwh: 0.4, feedInPerKwh: 0.05 } });
  expect(revise({ reprice: true })).toMatchObject(GOES_ON);

  change({ members: [{ name: 'Flat', meter: 'flat', left: '2026-06-10' }] });
  expect(revise()).toMatchObject(GOES_ON);

  write(
    'd/other.csv',
    writeImport((hour) => 2 * use(hour)),
  );
  change({ members: [{ name: 'Flat', meter: 'other' }] });
  expect(revise({ update: ['Flat'] })).toMatchObject(GOES_ON);
});

it('goes on if no amount depends on the difference, and otherwise only with a recalculation', async () => {
  const { addWh, change, revise } = await closeEarlier();
  change({ tariff: { buyPerKwh: 0.4, feedInPerKwh: 0.05 } });

  addWh(1);
  expect(revise({ reprice: true })).toMatchObject(GOES_ON);

  addWh(100);
  for (const reprice of [false, true])
    expect(revise({ reprice }).stop.remedy).toMatch(
      /"Flat": import 287\.720 kWh, now 287\.820\n.*--recalculate/,
    );
  expect(revise({ recalculate: true })).toMatchObject({ errors: [], totals: { calculation: 9 } });
  expect(revise({ recalculate: true }).stop).toBeUndefined();
});

it('stops if new terms put a price on the difference', async () => {
  const { addWh, change, revise } = await closeEarlier(writeImport(use), {
    billing: { model: 'own-suppliers' },
  });
  addWh(5000);
  expect(revise({ reprice: true })).toMatchObject(GOES_ON);

  change({ billing: { model: 'community' } });
  expect(revise({ reprice: true }).stop.remedy).toContain('now 292.720');
});

it('names the estimate that gives the billed energy', async () => {
  const { revise } = await closeEarlier(
    writeRows('Import (kWh)', (hour) => (hour < 48 ? '' : kwh(use(hour)))),
  );
  expect(revise({}, 'similar-days').stop.remedy).toContain('The billed energy returns with --estimate zero');
  expect(revise({}, 'zero')).toMatchObject(GOES_ON);
  expect(revise().missing).toHaveLength(1);
});

it('estimates no zero for a billed meter whose download has another id, even in a recalculation', async () => {
  const { at, write, revise } = await closeEarlier();
  write(
    'd/flat-2026-06.csv',
    readFileSync(at('d/flat-2026-06.csv'), 'utf8').replace(/^/gm, 'M7654321,').replace('M7654321', 'Meter'),
  );

  expect(revise({ recalculate: true }, 'zero').errors).toEqual([expect.stringContaining('--update Flat')]);
});

it('estimates a meter whose download is lost, but only in a recalculation', async () => {
  const members = ['flat', 'loft'].map((meter) => ({ name: meter, meter }));
  const { at, revise } = await closeEarlier(
    writeImport(use),
    { members },
    { 'd/loft.csv': writeImport(use) },
  );
  rmSync(at('d/loft.csv'));

  expect(revise({}, 'zero').stop.remedy).toContain('"loft": import 287.720 kWh, now 0.000');
  expect(revise({ recalculate: true }, 'zero')).toMatchObject({ errors: [], missing: [] });
});

it('needs only a recalculation for a corrected direction', async () => {
  const { change, revise } = await closeEarlier(writeRows('Messwert in kWh', (hour) => kwh(use(hour))));
  change({ meterDirections: [{ export: ['flat'] }] });

  expect(revise().stop.remedy).toContain('export 0.000 kWh, now 287.720');
  expect(revise({ recalculate: true })).toMatchObject({
    missing: [],
    totals: { members: [{ importWh: 0, exportWh: 287_720, estimate: null }] },
  });
});

it('only warns of a fault in readings that were billed, unless the month is recalculated', async () => {
  const { change, revise } = await closeEarlier(writeBoth({ show: (wh) => kwh(wh / 5) }));
  const fault = expect.stringContaining('"registerFactor"');

  expect(revise()).toMatchObject({ ...GOES_ON, warnings: expect.arrayContaining([fault]) });
  expect(revise({ recalculate: true }).errors).toEqual([fault]);

  change({ members: [{ name: 'Flat', meter: 'flat', left: '2026-06-20' }] });
  expect(revise()).toMatchObject(GOES_ON);
});

it('checks the days that a revision bills for the first time', async () => {
  const { change, revise } = await closeEarlier(writeBoth({ show: (wh) => kwh(wh / 5) }), {
    members: [{ name: 'Flat', meter: 'flat', left: '2026-06-20' }],
  });
  change({ members: [{ name: 'Flat', meter: 'flat' }] });

  expect(revise().errors).toEqual([expect.stringContaining('"registerFactor"')]);
});

it('needs no estimate for a gap that was billed as measured zeros', async () => {
  const writeFirstDays = (cell) => writeRows('Import (kWh)', (hour) => (hour < 48 ? cell : kwh(use(hour))));
  const { write, revise } = await closeEarlier(writeFirstDays('0.000'));
  write('d/flat-2026-06.csv', writeFirstDays(''));

  expect(revise()).toMatchObject({ ...GOES_ON, missing: [] });
  expect(revise({ recalculate: true }).missing).toHaveLength(1);
});

it('checks the files of a member whose invoice was cancelled', async () => {
  const members = ['flat', 'loft'].map((meter) => ({ name: meter, meter }));
  const { change, open, revise } = await closeEarlier(
    writeBoth({ show: (wh) => kwh(wh / 5) }),
    { members },
    { 'd/loft.csv': writeImport(use) },
  );
  change({ members: [{ ...members[0], left: '2026-05-31' }, members[1]] });
  await appendEntry(open().books, prepareIssue(open(), revise().totals).issue);
  change({ members });

  expect(revise().errors).toEqual([expect.stringContaining('"registerFactor"')]);
});
