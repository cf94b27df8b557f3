/** Which meters are asked about. The home uses 287.72 kWh in June. */
import { expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { checkModel } from '../../../outputs/billing/checks/terms.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import { BOTH, JUNE, kwh, startJune, use, writeImport, writeRows } from './testing/flat.ts';

/** 9 kWh a day, around noon. */
const sun = (hour: number) => [100, 400, 900, 1300, 1800, 1800, 1300, 900, 400, 100][(hour % 24) - 7] ?? 0;
const writeValues = (heading: string, flow = use, hours = [0, JUNE]) =>
  writeRows(heading, (hour) => kwh(flow(hour)), hours);
const listMembers = (...meters) => ({
  members: meters.map((meter) => ({ name: meter === 'flat' ? 'Flat' : meter, meter })),
});
const [UNDIRECTED, JULY] = ['Messwert in kWh', '2026-07'];

const answer = (direction) => ({ meterChoices: [{ meter: 'flat', direction }] });
const askFor = (meter) => `{ "meter": "${meter}", "direction": "DIRECTION" }`;

function start(...args) {
  const lane = startJune(...args);

  /** `keys` replace those of the community file. */
  function read(keys = {}, month = '2026-06') {
    const request = lane.open();
    const source = { ...request.source, file: { ...request.source.file, ...keys } };
    const { stop, meters, totals, warnings } = monthFromFiles({ ...request, source }, month, {});
    const energy = totals.members.map(({ importWh, exportWh }) => [importWh, exportWh]);
    return { asked: stop?.remedy.match(/(?<=^ +)\S.*/gm) ?? [], meters, energy, warnings };
  }

  /** Books June on the reader's guesses, as earlier releases did. */
  const bookGuess = () => appendEntry(lane.open().books, prepareIssue(lane.open(), lane.read().totals).issue);
  return { ...lane, read, bookGuess };
}

it('asks for a direction, and reads the meter as the answer says', () => {
  const { read } = start(writeValues(UNDIRECTED));
  expect(read().asked).toEqual([askFor('flat'), 'flat ("Flat"): 287.720 kWh that look like import']);

  expect(read(answer('import'))).toMatchObject({ asked: [], energy: [[287_720, 0]] });
  expect(read(answer('export'))).toMatchObject({ asked: [], energy: [[0, 287_720]] });
});

it('asks about a meter that joins after an answer, even if it follows the sun', () => {
  const { read, write } = start(writeValues(UNDIRECTED));
  const answered = answer('import');

  write('d/roof.csv', writeValues(UNDIRECTED, sun));
  expect(read({ ...answered, ...listMembers('flat', 'roof') }).asked).toEqual([
    askFor('roof'),
    'roof: 270.000 kWh that look like export',
  ]);
});

it('does not ask after an invoice, while the meter is the same and the guess agrees', async () => {
  const { read, write, bookGuess } = start(writeValues(UNDIRECTED));
  await bookGuess();

  write('d/flat-2026-07.csv', writeValues(UNDIRECTED, use, [JUNE, BOTH]));
  expect(read({}, JULY)).toMatchObject({
    asked: [],
    warnings: [expect.stringContaining('billed as before')],
  });

  write('d/mill.csv', writeValues(UNDIRECTED, use, [JUNE, BOTH]));
  expect(read({ members: [{ name: 'Flat', meter: 'mill' }] }, JULY).asked).toContain(askFor('mill'));

  write('d/flat-2026-07.csv', writeValues(UNDIRECTED, sun, [JUNE, BOTH]));
  expect(read({}, JULY).asked).toContain(askFor('flat'));
});

it('asks only about the billed days, and about no file whose name gives the direction', () => {
  const { read, write } = start(writeImport(use));
  write('d/flat-2026-07.csv', writeValues('value', use, [JUNE, BOTH]));
  write('d/mill-einspeisung.csv', writeValues(UNDIRECTED));

  expect(read(listMembers('flat', 'mill'))).toMatchObject({
    asked: [],
    energy: [
      [287_720, 0],
      [0, 287_720],
    ],
  });
});

it('takes no single direction for an answer about two, except the "export" of meterDirections', () => {
  const cells = (hour) => `${sun(hour) ? '0.000' : kwh(500 + (hour % 2) * 100)},${kwh(sun(hour))}`;
  const { read } = start(writeRows('Wert 1 (kWh),Wert 2 (kWh)', cells));
  const drawn = 30 * 14 * 550;
  const fed = 270_000;
  const entry = JSON.parse(read().asked[0]);

  for (const keys of [answer('import'), answer('export'), { meterDirections: [{ import: ['flat'] }] }])
    expect(read(keys).asked).toHaveLength(2);
  for (const keys of [
    { meterChoices: [{ ...entry, direction: 'both' }] },
    { meterDirections: [{ export: ['flat'] }] },
  ])
    expect(read(keys)).toMatchObject({ asked: [], energy: [[drawn, fed]] });
  expect(read({ meterChoices: [{ ...entry, direction: 'swapped' }] })).toMatchObject({
    asked: [],
    energy: [[fed, drawn]],
  });
});

it("asks for a layout's unit until an entry gives it, also after an invoice", async () => {
  const { read, write, bookGuess } = start(writeImport(use));
  await bookGuess();
  write('d/flat-2026-07.csv', writeValues('Bezug', use, [JUNE, BOTH]));

  expect(read({}, JULY).asked[0]).toBe('{ "layout": "Start | Bezug", "unit": "UNIT" }');
  expect(read({ fileChoices: [{ layout: 'Start | Bezug', unit: 'kWh' }] }, JULY).asked).toEqual([]);
  expect(
    read({ meterChoices: [{ meter: 'flat', layout: 'Start | Bezug', unit: 'Wh' }] }, JULY),
  ).toMatchObject({
    asked: [],
    energy: [[298, 0]],
    warnings: [],
  });
});

it('asks a revision for a unit only if it finds other energy than was billed', async () => {
  const { read, write, bookGuess } = start(writeValues('Bezug'));
  await bookGuess();
  expect(read().asked).toEqual([]);

  write(
    'd/flat-2026-06.csv',
    writeValues('Bezug', (hour) => 4 * use(hour)),
  );
  expect(read().asked).toHaveLength(2);
});

it('stops without billing.model only while the books are empty', async () => {
  const { open, bookGuess } = start(writeImport(use), {}, { billing: {} });
  expect(checkModel(open())).toMatchObject([{ level: 'stop' }]);

  await bookGuess();
  expect(checkModel(open())).toMatchObject([{ level: 'warning' }]);
});
