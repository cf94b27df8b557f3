/** Each archive holds the books that a release wrote for its script's November, and its answers to the whole script. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { strFromU8, unzipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import {
  addOneOffs,
  closeNovember,
  closeWinter,
  closeWithReversals,
  closeWithWriteOffs,
  editFile,
  listBooks,
  moveToSheet,
} from './testing/released-script.ts';
import { FIXTURES, setDay, testLane } from './testing/test-lane.ts';

function readArchive(name: string) {
  const { 'answers.json': answers, ...files } = unzipSync(readFileSync(join(FIXTURES, name)));
  return { ...JSON.parse(strFromU8(answers)), files: Object.entries(files) };
}

function restoreLane(files: [string, Uint8Array][]) {
  const lane = testLane();
  for (const [name, bytes] of files) lane.write(name, bytes);
  setDay('2027-01-08');
  return lane;
}

/** New books key a numbered member's account by its number, and give the former key as `name`. */
const keyByNumber = (answers: unknown, numbers: Record<string, string>) =>
  JSON.parse(JSON.stringify(answers), (_, value) =>
    numbers[value?.account] ? { ...value, account: numbers[value.account], name: value.account } : value,
  );

const NUMBERS = { Roof: '11', Flat: '12', Shop: '14', Loft: '15', Attic: '16' };

describe.each([
  { release: 'dc9b9bf6', format: 2, script: closeNovember, edits: [editFile], next: '2027-00004' },
  {
    release: 'f353ec12',
    format: 3,
    script: closeWithWriteOffs,
    edits: [addOneOffs, editFile],
    next: '2027-00001',
  },
  { release: '21eef3ac', format: 4, script: closeWithReversals, edits: [moveToSheet], next: '2027-00004' },
])('release $release', ({ format, script, edits, next }) => {
  const { november, list, winter, files } = readArchive(`format-${format}.zip`);

  it('wrote books that open with the same balances, orders and next number, and keep their bytes', async () => {
    const lane = restoreLane(files);
    for (const edit of edits) edit(lane);

    expect(await listBooks(lane)).toMatchObject(list);
    expect(await closeWinter(lane)).toMatchObject(winter);
    expect(winter[0].bills[0].number).toBe(next);
    for (const [name, bytes] of files.filter(([path]) => path.startsWith('billing/')))
      expect(readFileSync(lane.at(name)).equals(bytes), name).toBe(true);
  });

  it('had a script that runs without new flags, to the same bills', async () => {
    const lane = testLane();
    const numbers = edits.includes(moveToSheet) ? NUMBERS : {};

    expect(await script(lane)).toMatchObject(november);
    expect(await listBooks(lane)).toMatchObject(keyByNumber(list, numbers));
    expect(await closeWinter(lane)).toMatchObject(keyByNumber(winter, numbers));
  });
});

it("keeps the balances of format 3 in which Loft's 15.00 were written off and then paid", async () => {
  const { list, files } = readArchive('format-3-paid-late.zip');
  const lane = restoreLane(files);
  expect(await listBooks(lane)).toMatchObject(list);

  // That release read the second date column, and stored no hash of the row.
  const { payments, err } = await lane.pay(`--file ${lane.at('two.csv')} --amount-column 4 --date-column 1`);
  expect([payments, err]).toEqual([[], expect.stringContaining('was read before as')]);

  expect((await lane.issue('2026-12')).invoices[3]).toMatchObject({ reversedCents: 1500, dueCents: 1550 });
  expect(err).toContain('"Loft" was credited 15.00 too much');
  expect((await lane.pay('--list')).err).toBe('');
});

it('writes the invoices and bank files of format 4 again as that release did', async () => {
  const { files } = readArchive('format-4.zip');
  const isDocument = ([name]) => name.startsWith('billing/2026-11');
  const lane = restoreLane(files.filter((file) => !isDocument(file)));
  moveToSheet(lane);

  expect((await lane.close('2026-11')).code).toBe(0);
  for (const [name, bytes] of files.filter(isDocument))
    expect(readFileSync(lane.at(name), 'utf8'), name).toBe(strFromU8(bytes));
});

/** Left's download has 12 empty cells beside a register that stands still. Right's has the columns laag and hoog. */
describe('a month that release 0.7.0 closed with calculation 3', () => {
  const { closed, revised, files } = readArchive('calculation-3.zip');

  async function closeJune(lane, ...flags: string[]) {
    const { out, ...result } = await lane.billing('close', '--month=2026-06', '--json', ...flags);
    return { ...result, ...JSON.parse(out) };
  }

  const revise = (lane, ...flags: string[]) => lane.billing('close', '--month=2026-06', '--revise', ...flags);

  function restoreEdited(from: string | RegExp, to: string) {
    const lane = restoreLane(files);
    setDay(revised[0].issueDate);
    lane.write('community.json5', readFileSync(lane.at('community.json5'), 'utf8').replace(from, to));
    return lane;
  }

  it('stays closed, and is not revised with other energy', async () => {
    const lane = restoreEdited('"buyPerKwh": 0.25', '"buyPerKwh": 0.28');
    const again = await closeJune(lane, '--estimate=similar-days');
    expect(again).toMatchObject({ code: 0, alreadyClosed: true, bills: closed });

    const { code, err } = await revise(lane, '--estimate=similar-days', '--reprice');
    expect(code).toBe(5);
    expect(err).toMatch(/"Left": .*received 120\.000 kWh, now 108\.000.*--recalculate/s);
  });

  it('bills no estimate of zero for a meter that has another id now', async () => {
    const lane = restoreEdited(/"name": "(?:Left|Right)"/g, '$&, "connectionKw": 15');
    const { code, err } = await revise(lane, '--estimate=similar-days', '--recalculate');

    expect(code).toBe(5);
    expect(err).toMatch(/meter "right" .* is not billed.*"Right": no download .*"meter".*--update Right/s);
  });

  it('gets the zeros and both tariffs with --recalculate', async () => {
    const lane = restoreEdited('"meter": "tarief"', '"meter": "right"');

    // Left's and Right's values are constant.
    const community = readFileSync(lane.at('community.json5'), 'utf8');
    lane.write('community.json5', community.replace(/"name": "(?:Left|Right)"/g, '$&, "connectionKw": 15'));
    const { bills } = await closeJune(lane, '--revise', '--recalculate', '--update=Right');

    // The roof covers 120 hours. Left uses 1 kWh in 108 of them, and Right 18 kWh a day.
    expect(bills).toMatchObject([
      { name: 'Roof', suppliedKwh: 198 },
      { name: 'Left', receivedKwh: 108, estimatedSteps: 0 },
      { name: 'Right', receivedKwh: 90 },
    ]);
    expect(readFileSync(lane.at('billing/journal/000002/entry.json'), 'utf8')).toMatch(/"calculation": ?9/);
  });
});
