/** Reads the cell values of one sheet of an .xlsx workbook (ECMA-376). Other sheets are decompressed only on demand. */
import { posix } from 'node:path';
import { DAY_MS } from '../../platform/util/time.ts';
import { markMerged } from './merged-cells.ts';
import {
  buildSheetRow,
  compileNumberFormat,
  markRounded,
  readShownNumber,
  type SheetCell,
  showsTwoDecimals,
} from './shown-numbers.ts';
import { checkGridSize, cleanText, MAX_ROWS, type MergedRange, type Row, type Sheet } from './table.ts';
import { type Element, walk } from './xml-parts.ts';
import { damagedArchive, type Zip } from './zip.ts';

export const WORKBOOK_PART = 'xl/workbook.xml';

function sharedStrings(zip: Zip, part: string | undefined): string[] {
  const strings: string[] = [];
  let runs = '';
  walk(zip, part, ({ name, text }, parent) => {
    if (name === 't' && parent?.name !== 'rPh') runs += text;
    if (name !== 'si') return;
    strings.push(runs.replaceAll('_x000D_', ''));
    runs = '';
  });
  return strings;
}

/** The built-in formats of numbers, currencies and accounts with two decimals. */
const TWO_DECIMAL_FORMATS = [2, 4, 7, 8, 39, 40, 43, 44];

/** For each cell style, whether it shows a date, a time or two decimals, and how it shows an identifier. */
function readStyles(zip: Zip, part: string | undefined) {
  const codes = new Map<number, string>();
  const ids: number[] = [];
  walk(zip, part, ({ name, attributes }, parent) => {
    if (parent?.name === 'numFmts')
      codes.set(Number(attributes.numFmtId), cleanText(attributes.formatCode ?? ''));
    if (name === 'xf' && parent?.name === 'cellXfs') ids.push(Number(attributes.numFmtId));
  });

  const formats = new Map([...codes].map(([id, code]) => [id, compileNumberFormat(code)]));
  return ids.map((id) => {
    const code = codes.get(id)?.replace(/"[^"]*"|\[[^\]]*\]|[\\_*]./g, '');
    const isBuiltInDate = (id >= 14 && id <= 22) || (id >= 45 && id <= 47);
    const isDate = code === undefined ? isBuiltInDate : /[dmyh]/i.test(code) && !/#|^0/.test(code);
    const hasTwoDecimals = code === undefined ? TWO_DECIMAL_FORMATS.includes(id) : showsTwoDecimals(code);
    return { isDate, hasTwoDecimals, show: formats.get(id) };
  });
}

function openWorkbook(zip: Zip) {
  const parts = new Map<string | undefined, string>();
  walk(zip, 'xl/_rels/workbook.xml.rels', ({ attributes: { Id, Target } }) => {
    if (Target !== undefined) parts.set(Id, posix.resolve('/xl', Target).slice(1));
  });
  const sheets: { name: string; part: string | undefined; isVisible: boolean }[] = [];
  let epochMs = Date.UTC(1899, 11, 30);
  walk(zip, WORKBOOK_PART, ({ name: tag, attributes: { name = '', id, state = 'visible', date1904 } }) => {
    if (date1904 === '1' || date1904 === 'true') epochMs = Date.UTC(1904, 0, 1);
    if (tag === 'sheet')
      sheets.push({ name: cleanText(name), part: parts.get(id), isVisible: state === 'visible' });
  });
  const find = (pattern: RegExp) => zip.names.find((name) => pattern.test(name));
  const strings = sharedStrings(zip, find(/^xl\/sharedStrings\d*\.xml$/i));
  return { zip, sheets, epochMs, strings, styles: readStyles(zip, find(/^xl\/styles\d*\.xml$/i)) };
}

type Workbook = ReturnType<typeof openWorkbook>;

/** The serial number of 31 December 9999. */
const MAX_SERIAL = 2_958_465;

function cellValue(
  book: Workbook,
  { t: type = 'n', s: style = '0' }: Element['attributes'],
  text: string,
): SheetCell {
  if (text.trim() === '') return '';
  if (type === 'b') return text === '1' ? 'TRUE' : 'FALSE';
  const value = Number(text);
  if (type === 's') {
    const shared = book.strings[value];
    if (shared === undefined) throw damagedArchive('a shared string is missing');
    return shared;
  }
  if (type !== 'n' || !Number.isFinite(value)) return text;

  const { isDate, hasTwoDecimals, show } = book.styles[Number(style)] ?? {};
  if (!isDate && hasTwoDecimals && !show) return markRounded(value);
  if (!isDate) return show ? readShownNumber(value, show(value)) : value;
  if (value < 0 || value > MAX_SERIAL) return value;
  if (value === 1) return '24:00';
  const iso = new Date(book.epochMs + Math.round((value * DAY_MS) / 1000) * 1000).toISOString();
  return iso.slice(value < 1 ? 11 : 0, 19);
}

/** The column of an address such as `AB7`, from 0. Addresses are optional. */
function columnOf(address = ''): number | undefined {
  const letters = /^[A-Z]{1,3}/.exec(address)?.[0].split('');
  return letters?.reduce((column, letter) => 26 * (column + 1) + letter.charCodeAt(0) - 65, -1);
}

/** Reads a reference such as `B2:B5`. Whole columns lack the numbers, and whole rows the letters. */
function readRange(reference = ''): MergedRange {
  const match = /^([A-Z]{0,3})(\d*)(?::([A-Z]{0,3})(\d*))?$/.exec(
    reference.replaceAll('$', '').toUpperCase(),
  );
  if (!match?.[1] && !match?.[2])
    throw damagedArchive(`"${cleanText(reference)}" is no range of merged cells`);

  const [, left, top, right = left, bottom = top] = match;
  const lines = [Number(top || 1), Number(bottom || MAX_ROWS)];
  const columns = [columnOf(left) ?? 0, columnOf(right) ?? Number.POSITIVE_INFINITY];
  return {
    line: Math.min(...lines),
    lastLine: Math.max(...lines),
    column: Math.min(...columns),
    lastColumn: Math.max(...columns),
  };
}

function readRows(book: Workbook, part: string | undefined): readonly Row[] {
  const rows: Row[] = [];
  const ranges: MergedRange[] = [];
  let cells: SheetCell[] = [];
  let line = 0;
  let column = -1;
  let cellCount = 0;
  let content = '';
  walk(book.zip, part, ({ name, attributes, text }, parent) => {
    if (name === 'v' || (name === 't' && parent?.name !== 'rPh')) content += text;
    if (name === 'c') {
      column = columnOf(attributes.r) ?? column + 1;
      if (content !== '') cells[column] = cellValue(book, attributes, content);
      content = '';
    }
    if (name === 'mergeCell') ranges.push(readRange(attributes.ref));
    if (name !== 'row') return;
    line = Number(attributes.r) || line + 1;
    cellCount += cells.length;
    checkGridSize(rows.length, cellCount);
    const row = buildSheetRow(line, cells);
    if (row !== null) rows.push(row);
    [cells, column] = [[], -1];
  });
  return markMerged(rows, ranges);
}

export function listWorkbookSheets(zip: Zip): Sheet[] {
  const book = openWorkbook(zip);
  return book.sheets.map(({ part, ...sheet }) => ({ ...sheet, readRows: () => readRows(book, part) }));
}
