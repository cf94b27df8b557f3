/** What the readers leave out or fill in reaches the commands of billing. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { expect, it } from 'vitest';
import { workbook } from '../../../inputs/tables/testing/workbook.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { openBooks } from './books.ts';
import { FIXTURES, setDay, testLane } from './testing/test-lane.ts';

const BANK = ['Date', 'Text', 'Amount'];

/**
 * June as release 0.7.0 closed it, with calculation 3. Left's download has 12 empty cells beside a register that stands
 * still. Right's has the columns laag and hoog.
 */
function restoreJune() {
  const files = unzipSync(readFileSync(join(FIXTURES, 'calculation-3.zip')));
  const lane = testLane();
  for (const [name, bytes] of Object.entries(files)) lane.write(name, bytes);

  setDay('2027-01-08');
  return lane;
}

it.each([
  ['a column of a list', 'Type', 'Member,Amount,Reference,Date,Type\nLeft,15.00,a1,2027-01-03,payment'],
  [
    "a sheet of a bank's table",
    'Second',
    workbook([
      ['First', [BANK, ['2027-01-03', '2027-00002', 15]]],
      ['Second', [BANK, ['2027-01-04', 'Fee', -4]]],
    ]),
  ],
])('warns of %s that is not read, and books the rest', async (_, name, content) => {
  const { write, pay } = restoreJune();
  write('file', content);

  expect(await pay('file')).toMatchObject({
    code: 0,
    err: expect.stringMatching(new RegExp(`not (?:read: )?"${name}";.*--undo ID$`, 'm')),
    payments: [{ name: 'Left', cents: 1500 }],
  });
});

it('reads a closed month as before, and with --recalculate gets its zeros and both tariffs', async () => {
  const { at, write } = restoreJune();
  function readMembers(flags, options) {
    const request = { ...openBooks({ community: at('community.json5'), json: false }), ...flags };
    return monthFromFiles(request, '2026-06', options).totals.members;
  }

  expect(readMembers({}, { estimate: 'similar-days' })[1]).toMatchObject({
    name: 'Left',
    estimate: { steps: 12 },
  });

  const community = readFileSync(at('community.json5'), 'utf8');
  write('community.json5', community.replace('"meter": "tarief"', '"meter": "right"'));

  // The roof covers 120 hours. Left uses 1 kWh in 108 of them, and Right 18 kWh a day.
  expect(readMembers({ recalculate: true, update: ['Right'] }, {})).toMatchObject([
    { name: 'Roof', suppliedWh: 198_000 },
    { name: 'Left', receivedWh: 108_000, estimate: null },
    { name: 'Right', receivedWh: 90_000 },
  ]);
});
