/** Parses a meter export into compact columns. The text of the file is not retained. */
import { basename } from 'node:path';
import { findTable, type Table } from '../tables/layout.ts';
import { readNumbers } from '../tables/numbers.ts';
import { readDataFile } from '../tables/read.ts';
import { type Cell, listOf, TableError, wordsOf } from '../tables/table.ts';
import { WattmeshError } from '../util/errors.ts';
import { matchRole, meterNamedIn, type Role, roleNamedIn } from './headings.ts';
import { greenButtonGrid } from './layouts/green-button.ts';
import { detectLayout, GREEN_BUTTON, type Layout } from './layouts/layouts.ts';
import { dayRowsToTimes, splitCellUnits } from './layouts/reshape.ts';
import { groupRows, type RowGroup } from './row-groups.ts';
import { joinPeriods, type Period } from './series.ts';
import type { ParseOptions } from './source.ts';
import { readTimeline, type Timeline } from './timeline.ts';
import { type ProfileUnit, unitNamedIn } from './units.ts';

/** The values of one column for one meter and register. */
export interface Column {
  readonly heading: string;
  /** The register if rows name one, otherwise the heading. */
  readonly name: string;
  /** The meter as the file states it, or ''. */
  readonly meter: string;
  /** The meter that the name suggests, or ''. */
  readonly owner: string;
  readonly role: Role;
  readonly unit: ProfileUnit | undefined;
  /** Text in the place of a unit that is not one of ours. */
  readonly unknownUnit: string | undefined;
  /** Whether it has negative values, here or in another file of the same source. */
  readonly isSigned: boolean;
  readonly timeline: Timeline;
  /** In the order of the timeline, NaN where missing. A faulty column fails only when it is used. */
  readonly values: Float64Array | TableError;
  readonly estimated: readonly Period[];
}

export interface ProfileFile {
  readonly path: string;
  readonly layout: Layout;
  readonly format: string;
  readonly headerLine: number;
  /** Of all columns, including empty ones. */
  readonly headings: readonly string[];
  readonly columns: readonly Column[];
  readonly notices: readonly string[];
}

const ESTIMATED = /^(?:geschat|geschätzt|estimad[ao]|estimated|estimée?|stimato|E|L[23])$/i;

function readValues(
  table: Table,
  column: number,
  timeline: Timeline,
  options: ParseOptions,
): Column['values'] {
  try {
    const numbers = readNumbers(table, column, options.decimalMark);
    // Exports pad the hour that daylight saving skips with zeros or empty cells.
    for (const [index, error] of timeline.invalid) if (numbers[index]) return error;
    return new Float64Array(timeline.rowIndex).map((index) => numbers[index] ?? Number.NaN);
  } catch (error) {
    if (error instanceof TableError) return error;
    throw error;
  }
}

/** Of several columns of values, each may have its quality mark beside it. Otherwise a mark applies to its row. */
function estimatedPeriods(
  { rows }: Table,
  column: number,
  valueColumns: readonly number[],
  timeline: Timeline,
): Period[] {
  const isMark = (cell: Cell | undefined) => typeof cell === 'string' && ESTIMATED.test(cell);
  const hasOwnMark = valueColumns.length > 1 && !valueColumns.includes(column + 1);
  const periods: Period[] = [];
  for (const [i, index] of timeline.rowIndex.entries()) {
    const { cells } = rows[index]!;
    if (hasOwnMark ? isMark(cells[column + 1]) : cells.some(isMark))
      periods.push({ startMs: timeline.startMs[i]!, endMs: timeline.endMs[i]! });
  }
  return joinPeriods(periods);
}

function describe(
  heading: string,
  name: string,
  group: RowGroup,
  layout: Layout,
  titles: readonly string[],
  path: string,
) {
  const label = `${group.register} ${heading}`.trim();
  const ownUnit = group.unit === '' ? unitNamedIn(label) : unitNamedIn(group.unit);
  const unknownUnit =
    ownUnit === undefined ? group.unit || /[[(]([^\d\s]\S{0,11})[\])]$/.exec(name)?.[1] : undefined;
  const isPowerSensor =
    layout.states && /power|leistung/.test(wordsOf(name)) && !/energ|total/.test(wordsOf(name));
  // A plant's rating in a title, such as "3 kW", is not the unit of the values.
  const usualUnit =
    unitNamedIn(titles.join(' ').replace(/\d ?k?Wh?p?\b/gi, '')) ?? (isPowerSensor ? 'W' : layout.unit);
  let role = layout.roles === undefined ? roleNamedIn(label) : (matchRole(layout.roles, label) ?? 'other');
  if (role === 'unnamed') role = matchRole(layout.roles ?? [], titles.join(' ')) ?? role;
  if (roleNamedIn(group.unit) === 'other') role = 'other';
  return {
    heading,
    name,
    meter:
      group.meter ||
      ([heading, ...titles, basename(path)].map((text) => layout.meter?.exec(text)?.[0]).find(Boolean) ?? ''),
    owner: layout.roles === undefined && !layout.states ? meterNamedIn(name) : '',
    role,
    unit: ownUnit ?? (unknownUnit === undefined ? usualUnit : undefined),
    unknownUnit,
  };
}

function readTable(
  path: string,
  sheet: string | undefined,
): { table: Table; layout: Layout; units?: Map<number, string> } {
  const content = readDataFile(path, {
    sheet,
    defaultSheet: 'Energiedaten',
    missing: (cause) =>
      new WattmeshError({
        code: 'PROFILE_FILE_MISSING',
        message: `${path}: cannot open the meter export (${(cause as NodeJS.ErrnoException).code})`,
        remedy: 'give the path of a readable file; in a community file, paths are relative to that file',
        details: { path },
        cause,
      }),
  });
  if ('xml' in content) return { table: findTable(greenButtonGrid(content.xml)), layout: GREEN_BUTTON };
  const layout = detectLayout(content);
  const { grid, units } = splitCellUnits((layout.reshape ?? dayRowsToTimes)(content));
  return { table: findTable(grid), layout, units };
}

/** `timeZone` applies unless the options or the file name one. Throws TableError, PROFILE_FILE_MISSING. */
export function parseProfile(path: string, options: ParseOptions, timeZone: string | undefined): ProfileFile {
  const { table, layout, units } = readTable(path, options.sheet);
  const { groups, valueColumns } = groupRows(table);
  const columns = groups.flatMap((group) => {
    const part = { ...table, rows: group.rows };
    const timeline = readTimeline(part, options, { ...layout, timeZone: timeZone ?? layout.timeZone });
    return valueColumns.flatMap((index) => {
      const values = readValues(part, index, timeline, options);
      if (values instanceof Float64Array && values.every(Number.isNaN)) return [];
      const heading = table.names[index] || `column ${index + 1}`;
      const name = (valueColumns.length === 1 && group.register) || `${group.register} ${heading}`.trim();
      const isSigned = values instanceof Float64Array && values.some((value) => value < 0);
      return [
        {
          ...describe(
            heading,
            name,
            { ...group, unit: units?.get(index) ?? group.unit },
            layout,
            table.titles,
            path,
          ),
          isSigned,
          timeline,
          values,
          estimated: estimatedPeriods(part, index, valueColumns, timeline),
        },
      ];
    });
  });
  if (columns.length === 0) {
    throw new TableError(
      table.headerLine,
      `no column has readings; the columns are ${listOf(table.names)}`,
      'export a period that has data, with a column of energy or power',
    );
  }
  const estimated = table.rows.filter(({ cells }) =>
    cells.some((cell) => ESTIMATED.test(String(cell))),
  ).length;
  const { skippedLines } = table;
  const notices = [
    ...(estimated > 0 && layout.roles
      ? [`rows that the operator marks as estimated are used as given: ${estimated}`]
      : []),
    ...(skippedLines.length > 0
      ? [`rows of totals or remarks skipped: ${skippedLines.length}, from line ${skippedLines[0]}`]
      : []),
  ];
  return {
    path,
    layout,
    format: table.description,
    headerLine: table.headerLine,
    headings: table.names,
    columns,
    notices,
  };
}
