/** A community file is either rejected with a line number or yields a valid genesis. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { registeredHome } from '../../../node/inputs/community/file/homes.ts';
import { readCommunityFile } from '../../../node/inputs/community/file/read.ts';
import { packOpenDocument, writeOpenContent } from '../../../node/inputs/tables/testing/workbook.ts';
import { drawCommunity } from '../../../node/lab/studies/market/drawn-community.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { bytesOfTexts, invariant, type OpenTarget, type Target, textOf } from '../interface.ts';
import { fileIn } from '../scratch.ts';

const SEED = `{name: 'c', timeZone: 'UTC', stepMinutes: 30, location: {latitude: 45, longitude: 7}, grant: 5,
tariff: {buyPerKwh: 0.3}, members: [{name: 'a', load: {file: 'a.csv', unit: 'kWh'}, connectionKw: 3}, // comment
{name: 'b', pv: {kwp: 4}, battery: {kwh: 5}, home: {areaM2: 90}, neighbourhood: 'n'}]}`;

function open(): OpenTarget {
  const { path, remove } = fileIn('community.json5');
  return {
    seeds: bytesOfTexts([SEED]),
    words: bytesOfTexts(['null', 'NaN', '1e9', '-', '999', '[]', '{}', '__proto__: 1,', '\n']),
    run(input) {
      writeFileSync(path, input);
      try {
        const { file } = readCommunityFile(path);
        const homes = file.members.map((_, index) => registeredHome(file, index));
        const plan = { file, homes, startMs: Date.UTC(2025, 0), steps: 1 };
        drawCommunity('demo', '1', null, {
          community: { plan, models: [], habits: new Map(), site: {}, warnings: [] },
        });
        return 'read';
      } catch (error) {
        if (!(error instanceof WattmeshError) || error.code !== 'CONFIG_INVALID') throw error;
        invariant(
          /, line \d+: /.test(error.message) && error.remedy !== '',
          'the error has no line or remedy',
        );
        return 'refused';
      }
    },
    close: remove,
  };
}

export const communityTarget: Target = {
  name: 'community-file',
  about: 'community files: a valid genesis, or CONFIG_INVALID with a line',
  maxBytes: 4096,
  briefRuns: 300,
  mustReach: ['read', 'refused'],
  open,
};

const SHEET = `Member no.;Name;Meters;Address;Mandate;Mandate signed;Left;VAT %;Opening balance;Other keys
2;Roof;A1, A2;"1 Lane\nLinz";;;;13 %;-12,50;load: null
1;Flat;17;;M-1;15.01.2026;2026-05-31`;

function openSheet(seeds: string[], words: string[], pack = (input: Uint8Array) => input): OpenTarget {
  const { path, folder, remove } = fileIn('community.json5');
  writeFileSync(path, "{name: 'c', timeZone: 'UTC', tariff: {buyPerKwh: 0.3}, members: 'members.csv'}");

  return {
    seeds: bytesOfTexts(seeds),
    words: bytesOfTexts(words),
    run(input) {
      writeFileSync(join(folder, 'members.csv'), pack(input));
      try {
        readCommunityFile(path);
        return 'read';
      } catch (error) {
        if (!(error instanceof WattmeshError) || error.code !== 'CONFIG_INVALID') throw error;
        invariant(
          error.message.includes('members.csv') && error.remedy !== '',
          'the error has no file or remedy',
        );
        return 'refused';
      }
    },
    close: remove,
  };
}

export const memberSheetTarget: Target = {
  ...communityTarget,
  name: 'table-members',
  about: "members' spreadsheets: valid members, or CONFIG_INVALID with a remedy",
  open: () => openSheet([SHEET], [';', '"', '\n', '5.4E+17', '1/2/26', '#N/A', 'Total', '__proto__: 1']),
};

const OPEN_CONTENT = writeOpenContent([
  ['Member no.', 'Name', 'Meters', 'Joined'],
  [1, 'Flat', 17, '2026-01-15'],
]);

/** Mutates the XML, because a changed archive fails its checksum. Files are known by their content. */
export const openDocumentTarget: Target = {
  ...memberSheetTarget,
  name: 'table-ods',
  about: 'OpenDocument spreadsheets: valid members, or CONFIG_INVALID with a remedy',
  // A few bytes can repeat a cell up to the limit of `MAX_CELLS`, and each of them is read.
  maxInputMs: 10_000,
  open: () =>
    openSheet(
      [OPEN_CONTENT],
      [
        ' table:number-columns-repeated="16000"',
        ' table:number-rows-repeated="999999999"',
        ' office:date-value="2026-02-31"',
        ' office:time-value="PT25H00M00S"',
        ' office:time-value="PT1106712H15M00S"',
        ' table:number-rows-spanned="999999999"',
        ' table:number-columns-spanned="2"',
        '<table:covered-table-cell/>',
        '<text:s/>',
        '<table:table-row/>',
        '00',
      ],
      (input) => packOpenDocument(textOf(input)),
    ),
};
