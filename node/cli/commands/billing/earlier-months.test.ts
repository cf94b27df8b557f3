/** Revisions of a June that an earlier calculation closed with 287.72 kWh, at 0.30. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import { kwh, startJune, use, writeImport, writeRows } from './testing/flat.ts';

async function closeEarlier(file = writeImport(use), settings = {}) {
  const lane = startJune(file, {}, settings);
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
  expect(revise({ recalculate: true })).toMatchObject({ errors: [], totals: { calculation: 7 } });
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
});

it('estimates no zero for a billed meter that has no download, even in a recalculation', async () => {
  const { at, write, revise } = await closeEarlier();
  write(
    'd/flat-2026-06.csv',
    readFileSync(at('d/flat-2026-06.csv'), 'utf8').replace(/^/gm, 'M7654321,').replace('M7654321', 'Meter'),
  );

  expect(revise({ recalculate: true }, 'zero').errors).toEqual([expect.stringContaining('--update Flat')]);
});
