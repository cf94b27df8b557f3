/** Reads the cell values of one sheet of an .xlsx workbook (ECMA-376). Other sheets are decompressed only on demand. */
/// <reference path="./saxen.d.ts" />
import { posix } from 'node:path';
import { Parser } from 'saxen';
import { decodeText } from '../../platform/files/read-file.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { hasDatedRows } from './layout.ts';
import {
  type Cell,
  checkGridSize,
  cleanText,
  type Grid,
  listOf,
  type Row,
  rowOf,
  TableError,
} from './table.ts';
import { damagedArchive, type Zip } from './zip.ts';

export const WORKBOOK_PART = 'xl/workbook.xml';

export interface SheetChoice {
  /** The user's choice, which must exist. */
  readonly sheet?: string | undefined;
  /** Used if it exists; otherwise the first visible sheet with dated rows is. */
  readonly defaultSheet?: string;
  /** For a table that need not have dates: its headings show the sheet, or the separator of a CSV file. */
  readonly isHeading?: (cell: Cell) => boolean;
}

interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  text: string;
}

const localName = (name: string): string => name.slice(name.indexOf(':') + 1);

/** Visits each element of a part when it closes. Namespace prefixes are dropped. */
function walk(zip: Zip, part: string | undefined, visit: (element: Element, parent?: string) => void): void {
  if (part === undefined) return;
  const open: Element[] = [];
  const append = (text: string): void => {
    if (open.length > 0) open.at(-1)!.text += text;
  };
  const parser = new Parser();
  parser.on('openTag', (name, read, decode) => {
    const attributes: Record<string, string> = {};
    for (const [key, value] of Object.entries(read())) attributes[localName(key)] = decode(value);
    open.push({ name: localName(name), attributes, text: '' });
  });
  parser.on('text', (text, decode) => append(decode(text)));
  parser.on('cdata', append);
  parser.on('closeTag', () => visit(open.pop()!, open.at(-1)?.name));
  parser.on('error', (error) => {
    throw damagedArchive(`${part}: ${error.message}`);
  });
  parser.parse(decodeText(zip.read(part)).text);
  if (open.length > 0) throw damagedArchive(`${part} is truncated`);
}

function sharedStrings(zip: Zip, part: string | undefined): string[] {
  const strings: string[] = [];
  let runs = '';
  walk(zip, part, ({ name, text }, parent) => {
    if (name === 't' && parent !== 'rPh') runs += text;
    if (name !== 'si') return;
    strings.push(runs.replaceAll('_x000D_', ''));
    runs = '';
  });
  return strings;
}

/** For each cell style, whether it shows a date or a time. */
function dateStyles(zip: Zip, part: string | undefined): boolean[] {
  const codes = new Map<number, string>();
  const ids: number[] = [];
  walk(zip, part, ({ name, attributes }, parent) => {
    if (parent === 'numFmts') codes.set(Number(attributes.numFmtId), cleanText(attributes.formatCode ?? ''));
    if (name === 'xf' && parent === 'cellXfs') ids.push(Number(attributes.numFmtId));
  });
  return ids.map((id) => {
    const code = codes.get(id)?.replace(/"[^"]*"|\[[^\]]*\]|[\\_*]./g, '');
    const isBuiltInDate = (id >= 14 && id <= 22) || (id >= 45 && id <= 47);
    return code === undefined ? isBuiltInDate : /[dmyh]/i.test(code) && !/#|^0/.test(code);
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
  return { zip, sheets, epochMs, strings, isDateStyle: dateStyles(zip, find(/^xl\/styles\d*\.xml$/i)) };
}

type Workbook = ReturnType<typeof openWorkbook>;

/** The serial number of 31 December 9999. */
const MAX_SERIAL = 2_958_465;

function cellValue(
  book: Workbook,
  { t: type = 'n', s: style = '0' }: Element['attributes'],
  text: string,
): Cell {
  if (text.trim() === '') return '';
  if (type === 'b') return text === '1' ? 'TRUE' : 'FALSE';
  const value = Number(text);
  if (type === 's') {
    const shared = book.strings[value];
    if (shared === undefined) throw damagedArchive('a shared string is missing');
    return shared;
  }
  if (type !== 'n' || !Number.isFinite(value)) return text;
  if (!book.isDateStyle[Number(style)] || value < 0 || value > MAX_SERIAL) return value;
  if (value === 1) return '24:00';
  const iso = new Date(book.epochMs + Math.round((value * DAY_MS) / 1000) * 1000).toISOString();
  return iso.slice(value < 1 ? 11 : 0, 19);
}

/** The column of an address such as `AB7`, from 0. Addresses are optional. */
function columnOf(address = ''): number | undefined {
  const letters = /^[A-Z]{1,3}/.exec(address)?.[0].split('');
  return letters?.reduce((column, letter) => 26 * (column + 1) + letter.charCodeAt(0) - 65, -1);
}

function sheetGrid(book: Workbook, sheet: Workbook['sheets'][number]): Grid {
  const rows: Row[] = [];
  let cells: Cell[] = [];
  let [line, column, cellCount, content] = [0, -1, 0, ''];
  walk(book.zip, sheet.part, ({ name, attributes, text }, parent) => {
    if (name === 'v' || (name === 't' && parent !== 'rPh')) content += text;
    if (name === 'c') {
      column = columnOf(attributes.r) ?? column + 1;
      if (content !== '') cells[column] = cellValue(book, attributes, content);
      content = '';
    }
    if (name !== 'row') return;
    line = Number(attributes.r) || line + 1;
    cellCount += cells.length;
    checkGridSize(rows.length, cellCount);
    const row = rowOf(line, cells);
    if (row !== null) rows.push(row);
    [cells, column] = [[], -1];
  });
  const among = book.sheets.length > 1 ? ` of ${book.sheets.length}` : '';
  return { rows, description: `workbook, sheet "${sheet.name}"${among}` };
}

/** A sheet that is too large or damaged may hold readings too. It fails if it is chosen. */
function mayHoldReadings(book: Workbook, sheet: Workbook['sheets'][number]): boolean {
  try {
    return hasDatedRows(sheetGrid(book, sheet));
  } catch (error) {
    if (!(error instanceof TableError)) throw error;
    return true;
  }
}

const HEADING_ROWS = 50;

function findByHeadings(
  book: Workbook,
  sheets: Workbook['sheets'],
  { isHeading, defaultSheet }: SheetChoice,
): Grid {
  const grids = sheets.map((sheet) => sheetGrid(book, sheet));
  const counts = grids.map(({ rows }) =>
    Math.max(0, ...rows.slice(0, HEADING_ROWS).map(({ cells }) => cells.filter(isHeading!).length)),
  );

  const most = Math.max(...counts);
  const rivals = sheets.filter((_, i) => counts[i] === most).map(({ name }) => name);
  if (rivals.length === 1 || most === 0) return grids[counts.indexOf(most)]!;
  throw new TableError(0, `the sheets ${listOf(rivals)} are alike`, `name the right one "${defaultSheet}"`);
}

export function workbookGrid(zip: Zip, choice: SheetChoice): Grid {
  const book = openWorkbook(zip);
  const wanted = (choice.sheet ?? choice.defaultSheet)?.toLowerCase();
  const named = book.sheets.find(({ name }) => name.toLowerCase() === wanted);
  if (named !== undefined) return sheetGrid(book, named);
  const remedy = `choose among ${listOf(book.sheets.map(({ name }) => name))}`;
  if (choice.sheet !== undefined)
    throw new TableError(0, `there is no sheet "${choice.sheet}"`, remedy, 'sheet');

  const visible = book.sheets.filter(({ isVisible }) => isVisible);
  if (choice.isHeading && visible.length > 0) return findByHeadings(book, visible, choice);

  for (const [i, sheet] of visible.entries()) {
    const grid = sheetGrid(book, sheet);
    const listOthers = () =>
      visible
        .slice(i + 1)
        .filter((other) => mayHoldReadings(book, other))
        .map(({ name }) => name);
    if (book.sheets.length === 1 || hasDatedRows(grid))
      return { ...grid, sheets: { name: sheet.name, listOthers } };
  }
  throw new TableError(0, 'no sheet has rows of dates and numbers', remedy, 'sheet');
}
