/** What a meter file does not state is asked once. The home uses 287.72 kWh in June, at 0.30; export earns 0.05. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import { BOTH, JUNE, kwh, startJune, use, writeImport, writeRows } from './testing/flat.ts';

const writeValues = (heading: string, flow = use, hours = [0, JUNE]) =>
  writeRows(heading, (hour) => kwh(flow(hour)), hours);
const UNDIRECTED = 'Messwert in kWh';

function start(...args) {
  const lane = startJune(...args);
  const change = (keys) =>
    lane.write(
      'community.json5',
      JSON.stringify({ ...JSON.parse(readFileSync(lane.at('community.json5'), 'utf8')), ...keys }),
    );

  async function run(words: string, month = '2026-06') {
    const { out, ...result } = await lane.billing(...words.split(' '), '--month', month, '--json');
    return { ...result, ...(result.code === 0 && JSON.parse(out)) };
  }

  /** Books June on the reader's guesses, as earlier releases did. */
  const bookGuess = () => appendEntry(lane.open().books, prepareIssue(lane.open(), lane.read().totals).issue);
  return { ...lane, change, run, bookGuess };
}

describe('a meter without a direction', () => {
  it('stops the first close, until a list says whether it feeds in', async () => {
    const { run, write } = start(writeValues(UNDIRECTED));
    expect(await run('close --yes --confirm-layout')).toMatchObject({
      code: 5,
      err: expect.stringMatching(/flat \("Flat"\): 287\.720 kWh.*--export-meters/s),
    });
    expect((await run('close --export-meters flta')).err).toContain('choose among "flat"');

    expect((await run('close --export-meters flat')).bills).toMatchObject([
      { exportKwh: 287.72, total: -14.39 },
    ]);

    write('d/flat-2026-07.csv', writeValues(UNDIRECTED, use, [JUNE, BOTH]));
    expect((await run('preview', '2026-07')).bills).toMatchObject([{ importKwh: 0, exportKwh: 297.68 }]);
  });

  it('can be confirmed or corrected after an invoice', async () => {
    const { run, bookGuess } = start(writeValues(UNDIRECTED));
    await bookGuess();
    expect((await run('preview --export-meters none')).err).not.toContain('billed as before');

    // The invoice of 86.32 becomes a credit of 14.39.
    const { bills } = await run('close --revise --export-meters flat --update Flat');
    expect(bills).toMatchObject([{ total: -100.71 }]);
  });
});

describe('a layout without a unit', () => {
  it('stops the first close, in one message with the directions, until an entry gives the unit', async () => {
    const { run, write, change } = start(writeValues('Bezug'));
    write(
      'd/mill.csv',
      writeValues(UNDIRECTED, (hour) => use(hour + 1)),
    );
    change({
      members: [
        { name: 'Flat', meter: 'flat' },
        { name: 'Mill', meter: 'mill' },
      ],
    });

    const { err } = await run('close --yes --confirm-layout');
    expect(err).toMatch(/--export-meters.*"unit": "UNIT" }\n +flat \("Flat"\): 287\.720 kWh/s);

    const entry = JSON.parse(err.match(/\{ "layout".*\}/)[0]);
    change({ fileChoices: [{ ...entry, unit: 'Wh' }] });
    expect(await run('preview --export-meters none')).toMatchObject({
      errors: [],
      bills: [{ importKwh: 0.288 }, {}],
    });
  });
});

it('needs billing.model at the first close only', async () => {
  const { run, write, bookGuess } = start(writeImport(use), {}, { billing: {} });
  expect((await run('close --yes')).err).toMatch(/error: billing\.model is not set/);

  await bookGuess();
  write('d/flat-2026-07.csv', writeValues('Import (kWh)', use, [JUNE, BOTH]));
  expect(await run('preview', '2026-07')).toMatchObject({
    isComplete: true,
    err: expect.stringContaining('warning: billing.model is not set'),
  });
});
