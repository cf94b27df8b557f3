/** Reads the cell values of an OpenDocument spreadsheet (.ods), whose sheets are all in one part. */

import { formatIsoTime, formatTimeOfDay } from '../../platform/time/local-time.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { markMerged } from './merged-cells.ts';
import {
  buildSheetRow,
  isShownRounded,
  markRounded,
  readShownNumber,
  type SheetCell,
} from './shown-numbers.ts';
import { checkGridSize, cleanText, type MergedRange, type Row, type Sheet, TableError } from './table.ts';
import { type Element, walk } from './xml-parts.ts';
import { damagedArchive, type Zip } from './zip.ts';

const CONTENT_PART = 'content.xml';
const MAX_COLUMNS = 16_384;
/** An earlier day is a placeholder, such as 1 January 1970, or comes from times that run on past 24:00. */
const FIRST_YEAR = 1971;

export const isOpenSpreadsheet = (zip: Zip): boolean =>
  zip.names.includes('mimetype') && zip.read('mimetype').includes('opendocument.spreadsheet');

function readRepeats(text = '1'): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw damagedArchive(`a row or cell is repeated "${cleanText(text)}" times`);
}

/** Some programs write 0 for a cell that is not merged. */
function readSpan(text = '1'): number {
  if (/^\d{1,9}$/.test(text)) return Math.max(1, Number(text));
  throw damagedArchive(`a cell is merged over "${cleanText(text)}" rows or columns`);
}

/** In the form of an .xlsx date: to the second, and with a time. */
function readDate(text: string): string {
  const [, stamp] = /^(\d{4}-\d\d-\d\d(?:T[\d:.]+)?)/.exec(text) ?? [];
  const ms = Date.parse(`${stamp}${stamp?.includes('T') ? '' : 'T00:00'}Z`);

  // Date.parse turns 31 February into March.
  if (Number.isNaN(ms) || new Date(ms).getUTCDate() !== Number(text.slice(8, 10))) return text;
  return formatIsoTime(Math.round(ms / 1000) * 1000, 'UTC', 'second');
}

/** A cell in a time format is stored as a duration: since midnight, or since the epoch if it also has a day. */
function readTime(duration: string, epochMs: number): string | undefined {
  // LibreOffice writes an instant just before a full hour with minus one minute: PT1106713H0-1M59.999999162S.
  const match = /^P(?=.*\d)(?:(\d+)D)?(?:T(?:(\d+)H)?(?:0?(-?\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/.exec(duration);
  if (match === null) return undefined;

  const [, days = 0, hours = 0, minutes = 0, seconds = 0] = match;
  const clockSeconds = 3600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
  const ms = Number(days) * DAY_MS + 1000 * Math.round(clockSeconds);
  if (ms < 0) return undefined;
  if (ms === DAY_MS) return '24:00';
  if (ms < DAY_MS) return formatTimeOfDay(ms, 'UTC', 'second');

  const date = new Date(epochMs + ms);
  const isTimestamp = date.getUTCFullYear() >= FIRST_YEAR && date.getUTCFullYear() <= 9999;
  return isTimestamp ? formatIsoTime(date.getTime(), 'UTC', 'second') : undefined;
}

function readCell({ attributes, text }: Element, epochMs: number): SheetCell {
  const { 'value-type': type, 'date-value': date, 'time-value': time, 'boolean-value': truth } = attributes;
  const shown = text.trim();

  // A failed formula has the value 0.
  if (type === 'error') return shown.startsWith('#') ? shown : '#VALUE!';
  if (type === 'string') return shown || (attributes['string-value'] ?? '');
  if (date !== undefined) return readDate(date);
  if (time !== undefined) return readTime(time, epochMs) ?? shown;
  if (truth !== undefined) return truth.toUpperCase();

  const value = Number(attributes.value || Number.NaN);
  if (!Number.isFinite(value)) return shown;
  return isShownRounded(value, shown) ? markRounded(value) : readShownNumber(value, shown);
}

/** What an element adds to the text of its parent. Comments and drawings add nothing. */
function readInline({ name, text }: Element): string {
  if (name === 'p' || name === 'line-break') return `${text}\n`;
  if (name === 's' || name === 'tab') return ' ';
  return name === 'span' || name === 'a' ? text : '';
}

/** Empty rows and cells repeat up to the sheet's edge, so only filled ones are expanded and counted. */
function createRowCollector() {
  let rows: Row[] = [];
  let cells: SheetCell[] = [];
  let ranges: MergedRange[] = [];
  let line = 1;
  let column = 0;
  let cellCount = 0;

  return {
    /** Notes the size of the next cell. Neighbours of one column's width may be written as repeats. */
    addSpan(height: number, width: number, repeats: number): void {
      if (height === 1 && width === 1) return;

      const end = Math.min(MAX_COLUMNS, column + (width === 1 ? repeats : 1));
      cellCount += Math.max(0, end - column - 1);
      checkGridSize(0, cellCount);
      for (let left = column; left < end; left++)
        ranges.push({ line, lastLine: line + height - 1, column: left, lastColumn: left + width - 1 });
    },

    addCell(cell: SheetCell, repeats: number): void {
      column += repeats;
      if (cell === '') return;
      if (column > MAX_COLUMNS) throw damagedArchive(`a row has more than ${MAX_COLUMNS} columns`);

      cells.length = column;
      cells.fill(cell, column - repeats);
    },

    endRow(repeats: number): void {
      checkGridSize(0, cellCount + cells.length);
      const row = buildSheetRow(line, cells);
      cellCount += cells.length * (row === null ? 1 : repeats);

      if (row !== null) {
        checkGridSize(rows.length + repeats, cellCount);
        for (let i = 0; i < repeats; i++) rows.push({ ...row, line: line + i });
      }
      [cells, column, line] = [[], 0, line + repeats];
    },

    endSheet(name: string, isVisible: boolean): Sheet {
      const ended = { rows, ranges };
      [rows, ranges, line] = [[], [], 1];
      return { name, isVisible, readRows: () => markMerged(ended.rows, ended.ranges) };
    },
  };
}

/** All sheets together may have the cells of one .xlsx sheet. */
export function listOpenSheets(zip: Zip): Sheet[] {
  const manifest = 'META-INF/manifest.xml';
  if (zip.names.includes(manifest) && zip.read(manifest).includes('encryption-data'))
    throw new TableError(0, 'this is a password-protected workbook', 'save it without a password');

  const sheets: Sheet[] = [];
  const hiddenStyles = new Set<string | undefined>();
  const collector = createRowCollector();
  let epochMs = Date.UTC(1899, 11, 30);

  walk(zip, CONTENT_PART, (element, parent) => {
    const { name, attributes } = element;
    if (parent !== undefined) parent.text += readInline(element);

    if (name === 'table-cell' || name === 'covered-table-cell') {
      const repeats = readRepeats(attributes['number-columns-repeated']);
      const { 'number-rows-spanned': height, 'number-columns-spanned': width } = attributes;
      collector.addSpan(readSpan(height), readSpan(width), repeats);
      collector.addCell(readCell(element, epochMs), repeats);
    } else if (name === 'null-date' && attributes['date-value'] !== undefined)
      epochMs = Date.parse(attributes['date-value'].slice(0, 10));
    else if (name === 'table-row') collector.endRow(readRepeats(attributes['number-rows-repeated']));
    else if (name === 'table-properties' && attributes.display === 'false')
      hiddenStyles.add(parent?.attributes.name);
    else if (name === 'table') {
      const isVisible = !hiddenStyles.has(attributes['style-name']);
      sheets.push(collector.endSheet(cleanText(attributes.name ?? ''), isVisible));
    }
  });

  if (sheets.length === 0) throw damagedArchive('it has no sheet');
  return sheets;
}
