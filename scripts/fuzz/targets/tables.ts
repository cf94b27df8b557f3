/** Price, PV and meter files in every format: each is read or refused with a named error. */
import { readFileSync, writeFileSync } from 'node:fs';
import { readPriceFile } from '../../../node/inputs/feeds/wholesale/load.ts';
import { fileChoiceSchema } from '../../../node/inputs/meter-exports/choices.ts';
import { checkPlausibility } from '../../../node/inputs/meter-exports/plausibility.ts';
import { ProfileReader } from '../../../node/inputs/meter-exports/reader.ts';
import { ReadingLog } from '../../../node/inputs/meter-exports/reading-log.ts';
import { intervalsOf } from '../../../node/inputs/meter-exports/series.ts';
import { EXPORT_VARIANTS } from '../../../node/inputs/meter-exports/testing/export-variants.ts';
import { MSCONS, NEM12, PORTALS, SDAT } from '../../../node/inputs/meter-exports/testing/portals.ts';
import { SHEET_FORMATS, writeMergedSheet } from '../../../node/inputs/tables/testing/workbook.ts';
import { readPvFile } from '../../../node/lab/studies/forecast/pv-file.ts';
import { readPaymentFile } from '../../../node/outputs/billing/bank/read.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { bytesOfTexts, invariant, type OpenTarget, type Target, textOf } from '../interface.ts';
import { fileIn } from '../scratch.ts';

const TEXTS = [
  'Title\nutc,roof\n2024-08-15T00:10Z,0.5\n2024-08-15T01:10Z,\nTotal,0.5',
  'Datum von;Datum bis;Österreich [€/MWh]\n27.10.2024 02:00;27.10.2024 03:00;1.010,5\n27.10.2024 02:00;27.10.2024 02:00;-',
  'MTU (CET/CEST),Area,Sequence,Price,Currency\n"30/03/2025 01:45 (CET) - 30/03/2025 03:00 (CEST)",BZN|FR,1,50,EUR',
  'Date\tTime (EET)\tPrice\n\t\tct/kWh\nOct 15, 2024\t1:00 PM\t1.5',
  'Data;Ora;Periodo;PUN\n20251026;1;1;1,5\n20251026;25;100;2',
  'time,EUR/MWh\n1761433200,1\n1761436800,2\n1761436860,3\n1761444000,4',
  'OMIE;;15/10/2025\n;H1Q1;H1Q2\nPrecio (EUR/MWh);10;20',
  'MARGINALPDBC;\n2025;01;15;1;10.5;10.5;\n*',
  '<NewDataSet><Prezzi><Data>20250218</Data><Ora>1</Ora><PUN>54,8</PUN></Prezzi></NewDataSet>',
  `<Publication_MarketDocument><TimeSeries><Period><resolution>PT15M</resolution>
<timeInterval><start>2025-01-13T23:00Z</start><end>2025-01-14T01:00Z</end></timeInterval>
<Point><position>1</position><price.amount>25</price.amount></Point></Period></TimeSeries></Publication_MarketDocument>`,
];
/** With an allocation, a total, and PVGIS's times. */
const CHECKED_EXPORTS = [
  'start;1-1:1.9.0 G.01 kWh;1-1:2.9.0 G.03 kWh;1-1:1.9.0 P.01 kWh\n2025-04-07 00:00;3;1;2\n2025-04-07 00:15;2;0;2\nSumme;5;1;4',
  'start;OBIS;kWh\n2025-04-07 00:00;1-1:1.9.0 P.01;3\n2025-04-07 00:15;1-1:1.9.0 P.01;2\n2025-04-07 00:00;1-1:2.9.0 G.03;1\n2025-04-07 00:15;1-1:2.9.0 G.03;1',
  'time,P,G(i),H_sun\n20230601:1010,900,500,50\n20230601:1110,950,520,55\nP: PV system power (W)',
];
const WORDS = [
  '\n',
  ';',
  ',',
  '"',
  ' - ',
  '24:00',
  '+02:00',
  '9999',
  '1e999',
  'DKK',
  'end',
  '<Point/>',
  '<__proto__/>',
  ' r="ZZZ9"',
];

function checkPrices(path: string): void {
  let endMs = Number.NEGATIVE_INFINITY;
  for (const { startUtcMs, lengthMs, priceMicroEurPerKwh } of readPriceFile(path).prices) {
    invariant(Number.isSafeInteger(priceMicroEurPerKwh), 'a price is not an integer');
    invariant(startUtcMs >= endMs && lengthMs > 0, 'periods overlap or are out of order');
    endMs = startUtcMs + lengthMs;
  }
}

function checkPv(path: string): void {
  const { history, names } = readPvFile(path);
  invariant(
    Number.isSafeInteger(history.startMs) && history.roofs.length === names.length,
    'the history is malformed',
  );
}

function checkProfile(file: string, timeFormat?: string): void {
  const log = new ReadingLog();
  const { meters } = new ProfileReader({ timeZone: 'Europe/Rome', log }).meters({ file, timeFormat });
  for (const { choice } of log.listGuesses())
    invariant(fileChoiceSchema.safeParse(choice).success, 'a guessed layout cannot be saved');

  const channels = meters.flatMap((meter) => Object.values(meter.channels));
  const flowsOf = ({ channels: own }: (typeof meters)[number]) =>
    Object.fromEntries(Object.entries(own).map(([channel, { series }]) => [channel, series]));
  checkPlausibility(
    meters.map((meter) => ({ name: meter.id, flows: flowsOf(meter) })),
    'Europe/Rome',
  );
  invariant(channels.length > 0, 'a file was read without any series');
  for (const { series } of channels) {
    let previousMs = Number.NEGATIVE_INFINITY;
    for (const { startMs, endMs, wh } of intervalsOf(series)) {
      invariant(Number.isSafeInteger(wh) && wh >= 0, 'energy is negative or not an integer');
      invariant(startMs >= previousMs && endMs > startMs, 'intervals overlap or are out of order');
      previousMs = endMs;
    }
  }
}

function open(check: (path: string) => void, code: string, texts = TEXTS): OpenTarget {
  const { path, remove } = fileIn('table');
  const sheet = [
    ['utc', 'value'],
    ['2025-01-15 00:00', 1.5],
    ['2025-01-15 01:00', '^'],
  ];
  return {
    seeds: [...bytesOfTexts(texts), new Uint8Array(writeMergedSheet('xlsx', sheet))],
    words: bytesOfTexts(WORDS),
    run(input) {
      writeFileSync(path, input);
      try {
        check(path);
        return 'read';
      } catch (error) {
        if (!(error instanceof WattmeshError) || error.code !== code) throw error;
        invariant(error.remedy !== '', `${code} has no remedy`);
        return 'refused';
      }
    },
    close: remove,
  };
}

/** Cells as `writeMergedSheet` takes them. */
const MERGED_TABLES = [
  'Date,Start,Import,<,Export\n^,^,HT kWh,NT kWh,kWh\n2026-04-01,00:00,1,2,0\n^,01:00,^,3,1\n^,Total,1,5,1',
  'Date,Time (UTC),Price EUR/MWh\n2026-04-01,00:00,50\n^,01:00,^',
  'Date,Text,Amount,<\n^,^,Debit,Credit\n2026-04-01,Flat,,36\n^,April,,^\n^,Fee,2',
  'member,amount,reference\nFlat,36,a\n^,^,b\n^,2,c',
];

function checkPayments(path: string): void {
  const file = readPaymentFile(path, 'EUR');
  for (const { cents } of 'list' in file ? file.list : file.statement.transactions)
    invariant(Number.isSafeInteger(cents), 'an amount is not a number of cents');
}

function openMerged(): OpenTarget {
  const readers = [
    open(checkProfile, 'PROFILE_FILE_INVALID'),
    open(checkPrices, 'PRICE_FILE_FORMAT'),
    open(checkPayments, 'BILLING_FILE'),
  ];
  return {
    seeds: bytesOfTexts(MERGED_TABLES),
    words: bytesOfTexts([',^', ',<', '\n^', ',', '\n', 'Total', '2026-04-02']),
    run(input) {
      const rows = textOf(input)
        .split('\n')
        .map((line) => line.split(','));
      const sheet = writeMergedSheet(SHEET_FORMATS[input.length % 2]!, rows);
      return readers.map((reader) => reader.run(sheet)).includes('read') ? 'read' : 'refused';
    },
    async close() {
      for (const reader of readers) await reader.close?.();
    },
  };
}

const SHARED = { maxBytes: 8192, briefRuns: 500, mustReach: ['read', 'refused'] };

export const tableTargets: readonly Target[] = [
  {
    ...SHARED,
    maxBytes: 1024,
    briefRuns: 150,
    name: 'table-merged',
    about: 'workbooks with merged cells, as meter, price and bank tables: read, or refused with a remedy',
    open: openMerged,
  },
  {
    ...SHARED,
    name: 'table-prices',
    about: 'price exports, workbooks and XML: read or PRICE_FILE_FORMAT',
    open: () => open(checkPrices, 'PRICE_FILE_FORMAT'),
  },
  {
    ...SHARED,
    name: 'table-pv',
    about: 'tables of PV output: read or PV_FILE_FORMAT',
    open: () => open(checkPv, 'PV_FILE_FORMAT'),
  },
  {
    ...SHARED,
    name: 'table-profile',
    about: 'meter exports: read or PROFILE_FILE_INVALID',
    open: () =>
      open(checkProfile, 'PROFILE_FILE_INVALID', [
        ...[...EXPORT_VARIANTS, ...PORTALS].map(([, text]) => text),
        ...CHECKED_EXPORTS,
      ]),
  },
  {
    ...SHARED,
    name: 'table-national',
    about: 'NEM12 and SDAT meter data: read or PROFILE_FILE_INVALID',
    open: () => open(checkProfile, 'PROFILE_FILE_INVALID', [NEM12, SDAT]),
  },
  {
    ...SHARED,
    name: 'table-mscons',
    about: 'MSCONS load profiles: read or PROFILE_FILE_INVALID',
    open: () => ({
      ...open(checkProfile, 'PROFILE_FILE_INVALID', [MSCONS]),
      words: bytesOfTexts(["'", '?', '+', ':', "LIN'", "LOC'", "QTY+220:1'", "DTM+672:15:806'", '9999']),
    }),
  },
  {
    ...SHARED,
    name: 'table-time-format',
    about: 'a table whose first line is its time format: read or PROFILE_FILE_INVALID',
    open: () =>
      open((path) => checkProfile(path, readFileSync(path, 'utf8').split('\n')[0]), 'PROFILE_FILE_INVALID', [
        '* DDMMYY [h]HH-HH\nt;kWh\nx 150125 h00-01;1\nx 150125 h01-02;2',
        '%Y %b %d %I%p%z\ny;m;d;start;kWh\n2025;Jan;15;12am+01;1\n2025;Jan;15;1am+01;2',
      ]),
  },
];
