/** Reads a file of wholesale prices whatever its form. */
import { WattmeshError } from '../../util/errors.ts';
import { readDataFile } from '../data-file.ts';
import { csvPrices, csvRows } from './csv.ts';
import { entsoePrices } from './entsoe.ts';
import { type EpfHour, epfHours } from './epf.ts';
import { findGmeColumns, gmePrices } from './gme.ts';
import { fileError, type WholesalePrice } from './interface.ts';
import type { PriceReadOptions } from './options.ts';

/** More than any year of quarter hours with all zones; a larger file is refused before it fills the memory. */
const MAX_BYTES = 64 * 1024 * 1024;
const SHEET = 'Prezzi-Prices';

function readBytes(path: string): Buffer {
  const bytes = readDataFile(path, MAX_BYTES, {
    missing: (cause) =>
      new WattmeshError({
        code: 'PRICE_FILE_MISSING',
        message: `cannot read the price file ${path}`,
        remedy: 'check the path given with --prices',
        details: { path },
        cause,
      }),
    damaged: () =>
      fileError({ path, line: 0 }, 'this is a damaged gzip file', 'fetch it again, or unpack it'),
    tooLarge: () => fileError({ path, line: 0 }, 'the file holds more than 64 MiB', 'split it'),
  });
  if (bytes.length === 0) throw fileError({ path, line: 0 }, 'the file is empty');
  return bytes;
}

const isWorkbook = (bytes: Buffer): boolean => bytes[0] === 0x50 && bytes[1] === 0x4b;

/** All rows of the sheet of prices of a workbook, else of its first sheet. */
async function workbookRows(bytes: Buffer, path: string): Promise<unknown[][]> {
  const { default: readSheets } = await import('read-excel-file/node');
  try {
    const sheets = await readSheets(bytes);
    const sheet = sheets.find(({ sheet: name }) => name === SHEET) ?? sheets[0];
    return (sheet?.data ?? []) as unknown[][];
  } catch (cause) {
    const reason = (cause as Error).message.split('\n')[0];
    throw fileError({ path, line: 0 }, `this is a damaged workbook: ${reason}`, 'fetch it again');
  }
}

/**
 * Prices of a GME workbook (.xlsx) or CSV, of ENTSO-E XML, or of a CSV with UTC instants; plain or gzip'd. `price` names the
 * column (GME: the zone; default PUN). Throws PRICE_FILE_MISSING and PRICE_FILE_FORMAT with the line where there is one.
 */
export async function loadWholesaleFile(
  path: string,
  options: PriceReadOptions = {},
): Promise<WholesalePrice[]> {
  const bytes = readBytes(path);
  if (isWorkbook(bytes)) return gmePrices(await workbookRows(bytes, path), path, options.price);
  const text = bytes.toString('utf8');
  if (/^\uFEFF?\s*</.test(text)) return entsoePrices(text, path);
  const rows = csvRows(text, path);
  if (findGmeColumns(rows, options.price) !== null) return gmePrices(rows, path, options.price);
  return csvPrices(rows, path, options.price);
}

/** Hours of a file in the epftoolbox layout, plain or gzip'd; throws as `loadWholesaleFile`. */
export function loadEpfFile(path: string): EpfHour[] {
  return epfHours(csvRows(readBytes(path).toString('utf8'), path), path);
}
