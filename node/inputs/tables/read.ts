/** Opens a data file by its content: CSV, workbook or XML, plain or compressed. */
import { gunzipSync } from 'node:zlib';
import { decodeText, isTooLarge, MIB, readFileLimited } from '../../platform/files/read-file.ts';
import { csvGrid } from './csv.ts';
import { fillNumbersAcross, fillSeries } from './merged-series.ts';
import { isOpenSpreadsheet, listOpenSheets } from './open-document.ts';
import { chooseSheet, type SheetChoice } from './sheets.ts';
import { type Grid, listOf, TableError, tooLarge } from './table.ts';
import { applyTimeFormat } from './time-format.ts';
import { listWorkbookSheets, WORKBOOK_PART } from './workbook.ts';
import { openZip, type Zip } from './zip.ts';

const MAX_FILE_MIB = 64;
const MAX_WORKBOOK_MIB = 128;
const SIGNATURES = { gzip: '1f8b', zip: '504b0304', xls: 'd0cf11e0' };
const CONVERT = 'save the table as CSV, .xlsx or .ods';

interface ReadOptions extends SheetChoice {
  /** The importer's error for a file that cannot be opened. */
  missing(cause: unknown): Error;
  /** The user's format of the table's times; see `applyTimeFormat`. */
  readonly timeFormat?: string | undefined;
  /** The table is a series of prices or other rates, so a merged cell applies to each row and column of its data. */
  readonly holdsRates?: boolean;
  /** Throws for a format that the importer knows but does not read. */
  readonly checkText?: (text: string) => void;
  /** Without it, EDIFACT is refused. */
  readonly parseEdifact?: (text: string) => Grid;
}

const is = (bytes: Buffer, kind: keyof typeof SIGNATURES): boolean =>
  bytes.toString('hex', 0, 4).startsWith(SIGNATURES[kind]);

function readBytes(path: string, options: ReadOptions): Buffer {
  let bytes: Buffer;
  try {
    bytes = readFileLimited(path, MAX_FILE_MIB * MIB);
  } catch (cause) {
    throw isTooLarge(cause) ? tooLarge(`${MAX_FILE_MIB} MiB`) : options.missing(cause);
  }
  if (!is(bytes, 'gzip')) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: MAX_FILE_MIB * MIB });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE')
      throw tooLarge(`${MAX_FILE_MIB} MiB unpacked`);
    throw new TableError(0, 'this is a damaged gzip file', 'download it again');
  }
}

/** Portals add a copy for reading in a browser, a style sheet or instructions. */
const COMPANION = /\.(?:html?|pdf|xslt?|xsd|css|png|md)$|(?:^|\/)(?:readme|licen[cs]e|\.)[^/]*$/i;

export const isWorkbook = (zip: Zip): boolean => zip.names.includes(WORKBOOK_PART) || isOpenSpreadsheet(zip);

/** The only data file of a zip archive, or the one that `sheet` names; a workbook is returned as it is. */
function unwrapZip(bytes: Buffer, sheet: string | undefined): { bytes: Buffer; isChosen?: true } {
  const zip = openZip(bytes, MAX_FILE_MIB);
  if (isWorkbook(zip)) return { bytes };
  const files = zip.names.filter((name) => !/\/$|^__MACOSX\//.test(name));
  const data = files.length === 1 ? files : files.filter((name) => !COMPANION.test(name));
  if (sheet !== undefined && files.includes(sheet)) return { bytes: zip.read(sheet), isChosen: true };
  if (data.length === 1) return { bytes: zip.read(data[0]!) };
  const problem = `this zip archive is not an .xlsx workbook; it holds ${listOf(files)}`;
  const isDocument =
    data.length === 0 || files.some((name) => /^(?:mimetype|\[Content_Types\]\.xml)$/.test(name));
  if (isDocument) throw new TableError(0, problem, CONVERT);
  throw new TableError(0, problem, 'unpack it, or choose one of its files', 'sheet');
}

function readContent(path: string, options: ReadOptions): Grid | { readonly xml: string } {
  const outer = readBytes(path, options);
  const { bytes, isChosen } = is(outer, 'zip') ? unwrapZip(outer, options.sheet) : { bytes: outer };
  if (is(bytes, 'zip')) {
    const zip = openZip(bytes, MAX_WORKBOOK_MIB);
    const sheets = isOpenSpreadsheet(zip) ? listOpenSheets(zip) : listWorkbookSheets(zip);
    return chooseSheet(sheets, isChosen ? { ...options, sheet: undefined } : options);
  }
  if (is(bytes, 'xls'))
    throw new TableError(
      0,
      'this is an .xls or password-protected workbook',
      `${CONVERT}, without a password`,
    );
  const { text, encoding } = decodeText(bytes);
  const content = text.trim();
  options.checkText?.(content);
  if (content === '') throw new TableError(0, 'the file is empty', 'download or export it again');
  if (/^(?:\[\s*)?\{/.test(content)) throw new TableError(0, 'this is JSON, not a table', CONVERT);
  if (content.startsWith('%PDF')) throw new TableError(0, 'this is a PDF, not a table', CONVERT);
  if (/^(?:UNA\W{6}|UN[BH]\+)/.test(content)) {
    if (options.parseEdifact === undefined) throw new TableError(0, 'this is EDIFACT, not a table', CONVERT);
    return options.parseEdifact(content);
  }
  return content.startsWith('<') ? { xml: content } : csvGrid(text, encoding, options.isHeading);
}

/** The cells of a table, or the text of an XML document. Throws TableError and `options.missing`. */
export function readDataFile(path: string, options: ReadOptions): Grid | { readonly xml: string } {
  const content = readContent(path, options);
  if ('xml' in content) return content;

  const filled = options.holdsRates ? fillSeries(content) : content;
  const grid = options.timeFormat === undefined ? filled : applyTimeFormat(filled, options.timeFormat);
  return options.holdsRates ? fillNumbersAcross(grid) : grid;
}

/** `readDataFile` for importers without an XML format. */
export function readGrid(path: string, options: ReadOptions): Grid {
  const content = readDataFile(path, options);
  if ('xml' in content) throw new TableError(0, 'this is XML or HTML, not a table', CONVERT);
  return content;
}
