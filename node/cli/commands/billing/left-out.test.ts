/** What the readers leave out or fill in reaches the commands of billing. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { expect, it, onTestFinished, vi } from 'vitest';
import { workbook } from '../../../inputs/tables/testing/workbook.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import * as questions from '../../ask.ts';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox, writeFiles } from '../../testing/sandbox.ts';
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

/** Gives the commands a terminal, whose user answers no, and then yes. */
function answerNoThenYes() {
  const terminal = vi.spyOn(questions, 'canAsk').mockReturnValue(true);
  const question = vi.spyOn(questions, 'askYesNo').mockResolvedValueOnce(false).mockResolvedValue(true);
  onTestFinished(() => {
    for (const spy of [terminal, question]) spy.mockRestore();
  });
  return question;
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
])('warns of %s that is not read, and books the rest once confirmed', async (_, name, content) => {
  const { write, pay } = restoreJune();

  expect(await pay(`--file ${write('file', content)} --confirm-layout`)).toMatchObject({
    code: 0,
    err: expect.stringMatching(new RegExp(`not (?:read: )?"${name}";.*--undo ID$`, 'm')),
    payments: [{ name: 'Left', cents: 1500 }],
  });
});

it('asks a terminal before it books a list with an unread column', async () => {
  const { at, write, pay } = restoreJune();
  const journal = readdirSync(at('billing/journal'));
  write('file', 'Member,Amount,Reference,Date,Type\nLeft,15.00,a1,2027-01-03,payment');
  const question = answerNoThenYes();

  expect(await pay('file')).toMatchObject({ code: 2, err: expect.stringContaining('nothing was booked') });
  expect(readdirSync(at('billing/journal'))).toEqual(journal);

  expect(await pay('file')).toMatchObject({ code: 0, payments: [{ name: 'Left', cents: 1500 }] });
  expect(question.mock.calls).toEqual(Array(2).fill(['Book the file without what is not read?']));
});

it('warns of an unread column on a chain, and proposes the list only if it is confirmed', async () => {
  enterSandbox();
  writeFiles({ 'list.csv': 'member,amount,reference,Type\np-0001,5,a1,payout\n' });
  const question = answerNoThenYes();

  const err = expect.stringMatching(/not read: "Type";.*reverse it with an opposite payment or payout/);
  expect(await ask('billing pay --file list.csv')).toMatchObject({ code: 2, err, calls: [] });

  const entries = [{ kind: 'payment', account: 'p-0001', amountNanoEur: '5000000000', reference: 'a1' }];
  expect(await ask('billing pay --file list.csv --confirm-layout')).toMatchObject({
    code: 0,
    err,
    calls: [['regulator_propose', { action: { kind: 'post', entries } }]],
  });
  expect(question).toHaveBeenCalledOnce();
});

it('gives a closed month its zeros and both tariffs with --recalculate', async () => {
  const { at, write } = restoreJune();
  function readMembers(flags, options) {
    const request = { ...openBooks({ community: at('community.json5'), json: false }), ...flags };
    return monthFromFiles(request, '2026-06', options).totals.members;
  }

  const community = readFileSync(at('community.json5'), 'utf8');
  write('community.json5', community.replace('"meter": "tarief"', '"meter": "right"'));

  // The roof covers 120 hours. Left uses 1 kWh in 108 of them, and Right 18 kWh a day.
  expect(readMembers({ recalculate: true, update: ['Right'] }, {})).toMatchObject([
    { name: 'Roof', suppliedWh: 198_000 },
    { name: 'Left', receivedWh: 108_000, estimate: null },
    { name: 'Right', receivedWh: 90_000 },
  ]);
});
