/** Parses a meter export into compact columns. The text of the file is not retained. */

import { WattmeshError } from '../../platform/util/errors.ts';
import { createOrderProver } from '../tables/date-order.ts';
import { dayRowsToTimes } from '../tables/day-rows.ts';
import { findTable, type Table } from '../tables/layout.ts';
import { listExamples, nameEnergyLayout } from '../tables/layout-name.ts';
import { fillSeries } from '../tables/merged-series.ts';
import { currencyBeside, type DecimalMark, isMissing, isNumeric, readNumbers } from '../tables/numbers.ts';
import { readDataFile } from '../tables/read.ts';
import { attempt, type Grid, listOf, mapCells, type Row, TableError, textAt } from '../tables/table.ts';
import { findStatedZone } from '../tables/time-axis.ts';
import type { TimeColumns } from '../tables/time-columns.ts';
import { applyTimeFormat } from '../tables/time-format.ts';
import { ChoiceError, describeRemedy } from './choices.ts';
import { describeColumn, type UnitCell } from './describe.ts';
import { fillEmptyZeros } from './empty-zeros.ts';
import type { Column, ProfileFile, Stamp } from './file.ts';
import { judgeTitles, namesLowTariff, namesRegister } from './headings.ts';
import { carryDays, joinBlocks } from './layouts/blocks.ts';
import { detectLayout, type Layout, xmlGrid } from './layouts/layouts.ts';
import { msconsGrid } from './layouts/mscons.ts';
import { splitCellUnits, stackTables } from './layouts/reshape.ts';
import { takeMergedReadings } from './merged-readings.ts';
import { compareSheets, listRivalSheets } from './other-sheets.ts';
import { marksGap, readQuality } from './quality.ts';
import { isGasEnergy } from './relations.ts';
import { groupRows, type ValueColumn } from './row-groups.ts';
import { joinPeriods, type Period } from './series.ts';
import type { ParseOptions } from './source.ts';
import { inferStamp } from './stamps.ts';
import { findWrongTotal } from './stated-totals.ts';
import { clockColumn, namesStart, timeColumnsOf, withSerialDates } from './time-cells.ts';
import { readTimeline, type Timeline } from './timeline.ts';
import { namesUnit } from './units.ts';
import { describeUnheaded } from './unread-columns.ts';

export interface UsualZone {
  /** Of timestamps without an offset, unless the source or a heading names a zone. */
  readonly timeZone?: string | undefined;
  /** Whether `timeZone` is a community-wide default, which a known portal's own zone overrides. */
  readonly isCommunityZone?: boolean;
}

export interface KnownIds {
  /** Ids in use, which count even if they only name the quantity. */
  readonly knownIds?: readonly string[] | undefined;
}

type ParseRequest = ParseOptions & KnownIds;

interface Content {
  readonly path: string;
  readonly layoutName: string;
  /** The cells before and after they were reshaped into one header and a row per time. */
  readonly raw: Grid;
  readonly grid: Grid;
  readonly table: Table;
  readonly layout: Layout;
  /** Units found in the cells, by column. */
  readonly units: ReadonlyMap<number, string>;
  readonly times: TimeColumns;
  readonly rows: ReturnType<typeof groupRows>;
  /** Collects what the user should know about the reading. */
  readonly notices: Set<string>;
  /** Collects `ProfileFile.voided`. */
  readonly voided: Set<string>;
}

const isMarkedGap = (row: Row, { statusColumns }: ValueColumn): boolean =>
  statusColumns.some((at) => marksGap(textAt(row, at)));

/** Throws TableError. */
function readValues(whole: Table, part: Table, column: ValueColumn, timeline: Timeline, mark?: DecimalMark) {
  const numbers = readNumbers(part, column.index, mark, whole);
  // Exports pad the hour that daylight saving skips with zeros or empty cells.
  for (const [index, error] of timeline.invalid) if (numbers[index]) throw error;
  const quality = readQuality(part, column.statusColumns, numbers);

  const values = new Float64Array(timeline.rowIndex.length);
  const estimated: Period[] = [];
  const emptyCells: number[] = [];
  const isEmpty = (row: Row) => row.merged?.[column.index] === undefined && !isMarkedGap(row, column);

  for (let i = 0; i < values.length; i++) {
    const index = timeline.rowIndex[i]!;
    values[i] = quality.missing.has(index) ? Number.NaN : (numbers[index] ?? Number.NaN);
    if (numbers[index] === null && isEmpty(part.rows[index]!)) emptyCells.push(i);
    if (quality.estimated.has(index))
      estimated.push({ startMs: timeline.startMs[i]!, endMs: timeline.endMs[i]! });
  }

  const { merged, notices: ofMerged } = takeMergedReadings(part.rows, column.index, timeline, values);
  const isSigned = values.some((value) => value < 0);
  const notices = [...quality.notices, ...ofMerged];
  return { values, emptyCells, merged, estimated: joinPeriods(estimated), isSigned, notices };
}

/** The table with a column's cells emptied where they are no numbers. */
const withoutTexts = (table: Table, column: number): Table =>
  mapCells(table, (cell, i) => (i !== column || isNumeric(cell) ? cell : ''));

/** A faulty column has its fault in place of the values. Of a register, the cells that are numbers stay `legible`. */
function tryValues(whole: Table, part: Table, column: ValueColumn, timeline: Timeline, mark?: DecimalMark) {
  const read = attempt(() => readValues(whole, part, column, timeline, mark));
  if (!(read instanceof TableError)) return read;

  const readLegible = () =>
    readValues(withoutTexts(whole, column.index), withoutTexts(part, column.index), column, timeline, mark);
  const legible = namesRegister(whole.names[column.index]!) ? attempt(() => readLegible().values) : undefined;
  return { values: read, legible, emptyCells: [], estimated: [], isSigned: false, notices: [] };
}

/** A heading that occurs again gets a number, so that `column` can select it. */
function headingOf({ names }: Table, column: number): string {
  const earlier = names.slice(0, column).filter((name) => name === names[column]).length;
  return names[column] ? `${names[column]}${earlier > 0 ? ` #${earlier + 1}` : ''}` : `column ${column + 1}`;
}

function readUnitCell(content: Content, rows: readonly Row[], { index, unitColumn }: ValueColumn): UnitCell {
  const inCells = content.units.get(index);
  const withUnit = unitColumn < 0 ? undefined : rows.find((row) => !isMissing(textAt(row, unitColumn)));
  const currency = currencyBeside(String(rows.find((row) => /[1-9]/.test(textAt(row, index)))?.cells[index]));
  return {
    text: currency.replace(/^ct$/i, 'cent') || (inCells ?? (withUnit ? textAt(withUnit, unitColumn) : '')),
    isStated: inCells !== undefined || namesUnit(content.table.names[unitColumn] ?? ''),
    isOwn: inCells !== undefined || content.rows.valueColumns.length === 1,
  };
}

function readColumns(content: Content, options: ParseRequest, timeZone: string | undefined): Column[] {
  const { table, layout, times, rows } = content;
  const names = [...table.names, ...rows.groups.flatMap(({ label, register }) => [label, register])];
  const source = {
    ...content,
    width: rows.valueColumns.length,
    knownIds: options.knownIds,
    hasLowTariff: names.some(namesLowTariff),
  };
  const usual = { ...layout, timeZone: timeZone ?? layout.timeZone };
  const proveOrder = rows.groups.length > 1 ? createOrderProver(table.rows, times.date) : undefined;

  const columns = rows.groups.flatMap((group) => {
    const part = { ...table, rows: group.rows };
    const dateOrder = options.dateOrder ?? proveOrder?.(group.rows);
    const timeline = readTimeline(part, times, { ...options, dateOrder }, usual);
    return rows.valueColumns.flatMap((column) => {
      const { index } = column;
      const { notices, ...read } = tryValues(table, part, column, timeline, options.decimalMark);
      for (const notice of [...timeline.notices, ...notices]) content.notices.add(notice);
      if (read.values instanceof Float64Array && read.values.every(Number.isNaN)) {
        if (group.rows.some((row) => isMarkedGap(row, column)))
          content.voided.add(`${group.meter} ${headingOf(table, index)}`.trim());
        return [];
      }

      const cell = readUnitCell(content, group.rows, column);
      const found: Column = {
        index,
        ...describeColumn({ ...source, group, index, heading: headingOf(table, index), cell }),
        ...read,
        examples: listExamples(group.rows, index),
        timeline,
      };
      if (rows.groups.length > 1) return found;
      return { ...found, wrongTotal: findWrongTotal(content, found, source.width === 1) };
    });
  });
  if (columns.length > 0) return columns.map((column, index) => ({ ...column, index }));
  throw new TableError(
    table.headerLine,
    `no column has readings; ${[...content.notices][0] ?? `the columns are ${listOf(table.names)}`}`,
    'export a period that has data, with a column of energy or power',
  );
}

/** EDA's reports repeat their readings as totals, and by participation factor. */
const EDA_COMPANIONS = /^Energiedaten-TF\b|[üu]e?bersicht$|^summ[ae]ry$/i;

function readCells(path: string, sheet: string | undefined) {
  return readDataFile(path, {
    sheet,
    parseEdifact: msconsGrid,
    defaultSheet: 'Energiedaten',
    companions: EDA_COMPANIONS,
    missing: (cause) =>
      new WattmeshError({
        code: 'PROFILE_FILE_MISSING',
        message: `${path}: cannot open the meter export (${(cause as NodeJS.ErrnoException).code})`,
        remedy: 'give the path of a readable file; in a community file, paths are relative to that file',
        details: { path },
        cause,
      }),
  });
}

const nameCells = (data: ReturnType<typeof readCells>): string =>
  'xml' in data ? 'XML' : nameEnergyLayout(data);

/** The key of saved choices. Throws TableError, PROFILE_FILE_MISSING. */
export const readLayoutName = (path: string, sheet: string | undefined): string =>
  nameCells(readCells(path, sheet));

function findLayout(cells: ReturnType<typeof readCells>, timeFormat: string | undefined) {
  if ('xml' in cells) return xmlGrid(cells.xml);

  // A portal's own reshaping may lose the ranges, and would then count a repeated number twice.
  const filled = fillSeries(cells, detectLayout(cells).reshape === undefined);
  const grid = timeFormat === undefined ? filled : applyTimeFormat(filled, timeFormat);
  return { layout: detectLayout(grid), grid };
}

function readContent(path: string, cells: ReturnType<typeof readCells>, options: ParseRequest): Content {
  const { layout, grid: raw } = findLayout(cells, options.timeFormat);
  const { grid, units } = splitCellUnits(
    layout.reshape?.(raw) ?? joinBlocks(stackTables(dayRowsToTimes(carryDays(withSerialDates(raw))))),
  );
  const table = findTable(grid);
  const times = timeColumnsOf(table);
  const rows = groupRows(table, times.all, options.knownIds);
  const layoutName = nameCells(cells);
  const notices = new Set(rows.notices);
  return { path, layoutName, raw, grid, table, layout, units, times, rows, notices, voided: new Set() };
}

/** The timestamp convention stated by the user, the layout or the file's text. */
function statedStamp(
  { table, layout, times }: Content,
  { marks }: Timeline,
  options: ParseOptions,
): Stamp | undefined {
  if (marks === 'period') return { marks, reason: 'each row gives its interval' };
  if (options.stamp !== undefined) return { marks, reason: 'it was chosen' };
  if (layout.stamp !== undefined) return { marks, reason: `the ${layout.name} layout says so` };
  const heading = table.names[clockColumn(times)]!;
  if (times.marksEnd || (marks === 'start' && namesStart(heading)))
    return { marks, reason: `"${heading}" says so` };
  return marks === 'end' ? { marks, reason: 'the days end with 24:00' } : undefined;
}

/** Gas is billed in kWh too, beside its volume. */
function withGasMarked(file: ProfileFile): ProfileFile {
  const volumes = file.columns
    .filter(({ name, unknownUnit, otherGroup }) => /m[3³]/.test(`${name} ${unknownUnit} ${otherGroup}`))
    .slice(0, 4);
  const isGas = (column: Column) =>
    column.role !== 'other' &&
    volumes.some((volume) => volume.meter === column.meter && isGasEnergy(file, column, volume));
  const reason = 'it is gas: a volume in the file times a calorific value';
  const mark = (column: Column): Column => (isGas(column) ? { ...column, role: 'other', reason } : column);
  return { ...file, columns: file.columns.map(mark) };
}

function noticesOf({ skippedLines }: Table, columns: readonly Column[]): string[] {
  const totals = [...new Set(columns.flatMap(({ timeline }) => timeline.totals))];
  const lines = [...skippedLines, ...totals.map(({ line }) => line)].sort((a, b) => a - b);
  if (lines.length === 0) return [];
  return [`rows of totals or remarks skipped: ${lines.length}, from line ${lines[0]}`];
}

/** The usual zone applies unless the options or the file name one. Throws TableError, PROFILE_FILE_MISSING. */
export function parseProfile(path: string, options: ParseRequest, usual: UsualZone): ProfileFile {
  const cells = readCells(path, options.sheet);
  const parse = () => fillEmptyZeros(buildProfile(readContent(path, cells, options), options, usual));
  if ('xml' in cells) return parse();

  const result = attempt(parse);
  if (!(result instanceof TableError))
    return compareSheets(result, cells, (sheet) => parseProfile(path, { ...options, sheet }, usual));

  // The first sheet is often a summary.
  const others = result instanceof ChoiceError || result.option === 'sheet' ? [] : listRivalSheets(cells);
  if (others.length === 0) throw result;
  throw new ChoiceError(
    result.line,
    `in sheet "${cells.sheets!.name}", ${result.message}; there are also readings in ${listOf(others)}`,
    (nameOf) => `choose a sheet with ${nameOf('sheet')}, or ${describeRemedy(result, nameOf)}`,
  );
}

function buildProfile(content: Content, options: ParseRequest, usual: UsualZone): ProfileFile {
  const { path, table, layout, times } = content;
  const isForeign =
    usual.isCommunityZone && layout.timeZone !== undefined && usual.timeZone !== layout.otherZone;
  const timeZone = isForeign ? layout.timeZone : usual.timeZone;
  const columns = readColumns(content, options, timeZone);
  // Only some of a table's registers may have the rows that end with 24:00.
  const { timeline } = columns.find((column) => column.timeline.marks === 'end') ?? columns[0]!;
  const stated = statedStamp(content, timeline, options);
  const heading = table.names[clockColumn(times)]!;
  const namedZone = timeZone ?? options.timeZone ?? layout.timeZone ?? timeline.timeZone;
  const file: ProfileFile = {
    path,
    layout,
    layoutName: content.layoutName,
    format: table.description,
    headerLine: table.headerLine,
    localZone: namedZone ?? zoneOfOffset(timeline.offsetsMs[0]),
    stamp: stated ?? { marks: 'unknown', reason: '' },
    stated: {
      stamp: times.marksEnd ? 'end' : namesStart(heading) && times.end < 0 ? 'start' : undefined,
      timeZone: findStatedZone(table, times),
    },
    ...(!layout.hasTrueDirections && judgeTitles(table.titles)),
    holders: layout.holders?.(content.raw),
    headings: table.names,
    columns,
    voided: [...content.voided],
    ignored: content.rows.ignored,
    notices: [...noticesOf(table, columns), ...describeUnheaded(table, layout), ...content.notices],
  };
  const stamp = stated ?? inferStamp(file, heading);
  const isMisplaced = stamp.marks === 'end' && columns.some((column) => column.timeline.marks === 'start');
  const placed = isMisplaced ? readColumns(content, { ...options, stamp: 'end' }, timeZone) : columns;
  return withGasMarked({ ...file, stamp, columns: placed });
}

/** The fixed zone nearest to a UTC offset. Its name has the opposite sign. */
function zoneOfOffset(offsetMs: number): string {
  const hours = Math.max(-12, Math.min(14, Math.round(offsetMs / 3_600_000)));
  return `Etc/GMT${hours > 0 ? '-' : '+'}${Math.abs(hours)}`;
}
