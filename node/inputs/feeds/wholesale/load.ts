/** Reads a file of wholesale prices in any supported format; docs/reference/files.md lists them. */

import { WattmeshError } from '../../../platform/util/errors.ts';
import { readDataFile, readGrid } from '../../tables/read.ts';
import { checkGridSize, type Grid, TableError, type TableOption } from '../../tables/table.ts';
import { describeUnreadSheets } from '../../tables/unread.ts';
import { entsoePrices } from './entsoe.ts';
import { type EpfHour, epfHours } from './epf.ts';
import type { PriceFileContent, Warn, WholesalePrice } from './interface.ts';
import { OMIE, omieGrid } from './omie.ts';
import { optionName, type PriceReadOptions } from './options.ts';
import { tablePrices } from './table-prices.ts';
import { childNames, children, parseXml, textOf, type XmlNode } from './xml.ts';

const TABLE_OPTIONS: Readonly<Record<TableOption, keyof PriceReadOptions>> = {
  timeZone: 'priceTimeZone',
  timeFormat: 'priceTimeFormat',
  dateOrder: 'priceDateOrder',
  decimalMark: 'priceDecimalMark',
  sheet: 'priceSheet',
  column: 'priceColumn',
  unit: 'priceUnit',
  series: 'price',
};

/** The other sheets of GME's yearly workbooks hold volumes and indexes of competition. */
const GME_COMPANIONS = /^(?:Vendite|Acquisti|Q invendute|HHI|IOR|ITM|Legenda)\b/i;
const SHEET_REMEDY = `move the rows of a sheet to the one that is read, or choose it with ${optionName('priceSheet')}`;

const warnProcess: Warn = (message) => process.emitWarning(`price file, ${message}`);

const fileOptions = (path: string, { priceSheet, priceTimeFormat }: PriceReadOptions) => ({
  sheet: priceSheet,
  timeFormat: priceTimeFormat,
  holdsRates: true,
  defaultSheet: 'Prezzi-Prices',
  companions: GME_COMPANIONS,
  missing: (cause: unknown) =>
    new WattmeshError({
      code: 'PRICE_FILE_MISSING',
      message: `cannot read the price file ${path} (${(cause as NodeJS.ErrnoException).code})`,
      remedy: 'check the path given with --prices, in feeds.prices or as the argument',
      details: { path },
      cause,
    }),
});

/** GME's daily XML, a `NewDataSet` with one `Prezzi` element per period, as a table. Throws TableError. */
function gmeGrid(dataSet: XmlNode): Grid {
  const records = childNames(dataSet)
    .filter((name) => /^Prezzi/i.test(name))
    .flatMap((name) => children(dataSet, name));
  if (records.length === 0)
    throw new TableError(0, 'the document has no Prezzi elements', "give GME's file of MGP prices");
  const names = [...new Set(records.flatMap(childNames))];
  checkGridSize(records.length, records.length * names.length);
  const rows = [names, ...records.map((record) => names.map((name) => textOf(record, name) ?? ''))];
  return { description: 'XML', rows: rows.map((cells) => ({ line: 0, cells })) };
}

function withFileErrors<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    const { line, message: problem, remedy, option } = error;
    throw new WattmeshError({
      code: 'PRICE_FILE_FORMAT',
      message: `${path}${line > 0 ? `, line ${line}` : ''}: ${problem}`,
      remedy: option === undefined ? remedy : `${remedy} with ${optionName(TABLE_OPTIONS[option])}`,
      details: { path, line },
    });
  }
}

/** The prices of a file and how they were read. Throws PRICE_FILE_MISSING, PRICE_FILE_FORMAT. */
export function readPriceFile(
  path: string,
  options: PriceReadOptions = {},
  warn: Warn = warnProcess,
): PriceFileContent {
  return withFileErrors(path, () => {
    const content = readDataFile(path, fileOptions(path, options));
    if ('xml' in content) {
      const document = parseXml(content.xml);
      const [dataSet] = children(document, 'NewDataSet');
      return dataSet === undefined
        ? entsoePrices(document, options)
        : tablePrices(gmeGrid(dataSet), options, warn);
    }

    const sheets = describeUnreadSheets(content, SHEET_REMEDY);
    for (const warning of sheets) warn(warning);

    const omie = omieGrid(content);
    const read = tablePrices(omie ?? content, options, warn, omie === null ? undefined : OMIE);
    return { ...read, notes: [...sheets, ...read.notes] };
  });
}

/** The prices of `readPriceFile`. */
export async function loadWholesaleFile(
  path: string,
  options: PriceReadOptions = {},
): Promise<WholesalePrice[]> {
  return readPriceFile(path, options).prices;
}

/** Hours of a file in the epftoolbox layout; throws like `readPriceFile`. */
export function loadEpfFile(path: string, options: PriceReadOptions = {}): EpfHour[] {
  return withFileErrors(path, () => {
    const grid = readGrid(path, fileOptions(path, options));
    for (const warning of describeUnreadSheets(grid, SHEET_REMEDY)) warnProcess(warning);
    return epfHours(grid, options);
  });
}
