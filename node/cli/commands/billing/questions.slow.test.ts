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
  it('stops the first close, until an entry gives it', async () => {
    const { run, write, change } = start(writeValues(UNDIRECTED));
    const { code, err } = await run('close --yes --confirm-layout');
    expect([code, err]).toEqual([5, expect.stringMatching(/flat \("Flat"\): 287\.720 kWh.*"meterChoices"/s)]);

    const entry = JSON.parse(err.match(/\{ "meter".*\}/)[0]);
    change({ meterChoices: [entry] });
    expect((await run('close')).err).toMatch(/error: .*meterChoices\[0\]\.direction/);

    change({ meterChoices: [{ ...entry, direction: 'export' }] });
    expect((await run('close')).bills).toMatchObject([{ exportKwh: 287.72, total: -14.39 }]);

    write('d/flat-2026-07.csv', writeValues(UNDIRECTED, use, [JUNE, BOTH]));
    expect((await run('preview', '2026-07')).bills).toMatchObject([{ importKwh: 0, exportKwh: 297.68 }]);
  });

  it('can be confirmed or corrected after an invoice', async () => {
    const { run, change, bookGuess } = start(writeValues(UNDIRECTED));
    await bookGuess();
    expect((await run('preview')).err).toContain('billed as before');
    change({ meterChoices: [{ meter: 'flat', direction: 'import' }] });
    expect((await run('preview')).err).not.toContain('billed as before');

    // The invoice of 86.32 becomes a credit of 14.39.
    change({ meterChoices: [{ meter: 'flat', direction: 'export' }] });
    expect((await run('close --revise --update Flat')).bills).toMatchObject([{ total: -100.71 }]);
  });

  it.each(['preview', 'close'])('is not answered by an option of %s', async (verb) => {
    expect(await start(writeValues(UNDIRECTED)).run(`${verb} --export-meters none`)).toMatchObject({
      code: 2,
      err: expect.stringMatching(/unknown argument: export-meters.*"meterChoices"/s),
    });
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
    expect(err).toMatch(/"DIRECTION".*"unit": "UNIT" }\n +flat \("Flat"\): 287\.720 kWh/s);

    const entry = JSON.parse(err.match(/\{ "layout".*\}/)[0]);
    change({
      fileChoices: [{ ...entry, unit: 'Wh' }],
      meterChoices: [{ meter: 'mill', direction: 'import' }],
    });
    expect(await run('preview')).toMatchObject({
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
