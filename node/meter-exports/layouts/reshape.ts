/** Rewrites unusual tables as one header and a row per time, keeping line numbers. */
import { isNumeric } from '../../tables/numbers.ts';
import {
  type Cell,
  checkGridSize,
  type Grid,
  type Row,
  TableError,
  textAt,
  wordsOf,
} from '../../tables/table.ts';
import { isDated, parseTimeCell } from '../../tables/timestamps.ts';
import { getOrInsert } from '../../util/maps.ts';
import { DAY_MS, HOUR_MS } from '../../util/time.ts';
import { METER_NUMBER } from '../headings.ts';
import { toWholeMinute } from '../time-cells.ts';

function rowNamed({ rows }: Grid, name: string): Row {
  const compact = (text: string) => wordsOf(text).replaceAll(' ', '');
  const row = rows.find(({ cells }) => cells.some((cell) => compact(String(cell)) === compact(name)));
  if (row !== undefined) return row;
  throw new TableError(0, `the heading "${name}" is missing`, 'use the file as it was downloaded');
}

function checkWidth(row: Row, header: Row): void {
  if (row.cells.length <= header.cells.length) return;
  const problem = `the row has ${row.cells.length} columns but the header has ${header.cells.length}`;
  throw new TableError(
    row.line,
    problem,
    'name every column, and put numbers that contain a comma in quotes',
  );
}

/** Home Assistant's energy export: a row per sensor and a column per period. */
export function periodColumnsToRows(grid: Grid): Grid {
  const header = rowNamed(grid, 'entity_id');
  const first = header.cells.findIndex(isDated);
  const sensors = grid.rows.filter(
    (row) => row.line > header.line && row.cells.length > first && !isDated(row.cells[first]),
  );
  checkGridSize(sensors.length * header.cells.length, 0);
  const rows = sensors.flatMap((row) => {
    checkWidth(row, header);
    const [entity = '', type = '', unit = ''] = row.cells.slice(first - 3, first);
    const register = `${type} ${entity}`.trim();
    return header.cells
      .slice(first)
      .map((time, i) => ({ line: row.line, cells: [time, register, unit, row.cells[first + i] ?? ''] }));
  });
  return { ...grid, rows: [{ line: header.line, cells: ['start', 'register', 'unit', 'value'] }, ...rows] };
}

/** Joins EDA's header rows that identify a column. The direction is added only where the heading contradicts it. */
export function edaColumns(grid: Grid): Grid {
  const ids = rowNamed(grid, 'MeteringpointID');
  const codes = rowNamed(grid, 'Metercode');
  const directions = grid.rows.find((row) => /^energy ?direction$/i.test(textAt(row, 0)));
  const names = codes.cells.map((code, i) => {
    const isProducer = directions?.cells[i] === 'GENERATION' && /^Gesamtverbrauch/.test(String(code));
    return i === 0 ? 'start' : `${textAt(ids, i)} ${isProducer ? 'GENERATION ' : ''}${code}`;
  });
  const rows = grid.rows
    .filter((row) => row.line > codes.line && /^\d/.test(textAt(row, 0)))
    .map(({ line, cells }) => ({ line, cells: cells.with(0, toWholeMinute(cells[0]!)) }));
  return { ...grid, rows: [{ line: codes.line, cells: names }, ...rows] };
}

/** SENEC's portal has headed the same samples of power with kW and with kWh. */
export function senecPower(grid: Grid): Grid {
  const header = rowNamed(grid, 'Uhrzeit');
  const cells = header.cells.map((cell) => String(cell).replace('[kWh]', '[kW]'));
  return { ...grid, rows: grid.rows.map((row) => (row === header ? { ...row, cells } : row)) };
}

/** SMA's devices head a column with the device, the channel, its kind and its unit, in a row each. */
export function smaColumns(grid: Grid): Grid {
  const at = grid.rows.findIndex(({ cells }) =>
    cells.some((cell) => /^(?:Analog|Counter)$/.test(String(cell))),
  );
  const [channels, , units] = grid.rows.slice(at - 1);
  if (at < 1 || units === undefined) return grid;
  const names = channels!.cells.map((channel, i) => `${channel} ${textAt(units, i)}`.trim());
  return { ...grid, rows: [{ line: units.line, cells: names }, ...grid.rows.slice(at + 2)] };
}

/**
 * Tables side by side with the same headings become one below the other. The lines above a table label its rows if
 * they differ between the tables. Other grids are returned as they are.
 */
export function stackTables(grid: Grid): Grid {
  const first = grid.rows
    .slice(0, 40)
    .findIndex(({ cells }) => cells.filter(isDated).length > 1 && cells.some(isNumeric));
  const header = grid.rows[first - 1];
  const width = header?.cells.findIndex((cell, i) => i > 1 && cell !== '' && cell === header.cells[0]) ?? -1;
  if (header === undefined || width < 0 || !isDated(grid.rows[first]!.cells[width])) return grid;
  const starts = header.cells.flatMap((_, i) => (i % width === 0 ? i : []));
  const partOf = ({ cells }: Row, start: number) =>
    Array.from({ length: width }, (_, i) => cells[start + i] ?? '');
  const titles = grid.rows.slice(0, first - 1);
  const isSame = (row: Row) => starts.every((start) => partOf(row, start).join() === partOf(row, 0).join());
  const own = [...titles, header].filter((row) => !isSame(row) && row.cells.length > width);
  const shared = partOf(header, 0).map((name, i) =>
    starts.every((start) => textAt(header, start + i) === name) ? name : 'value',
  );
  const rows = starts.flatMap((start) => {
    const words = own.flatMap((row) =>
      partOf(row, start).filter((cell, i) => row !== header || cell !== shared[i]),
    );
    const label = words.join(' ').trim();
    const meter = METER_NUMBER.exec(label)?.[0] ?? '';
    return grid.rows
      .slice(first)
      .filter((row) => partOf(row, start).some((cell) => cell !== ''))
      .map((row) => ({ line: row.line, cells: [...partOf(row, start), meter, label] }));
  });
  const common = titles.filter((row) => !own.includes(row));
  return {
    ...grid,
    rows: [...common, { line: header.line, cells: [...shared, 'meter', 'register'] }, ...rows],
  };
}

const LATE_MARCH = /\b03\D(?:2[5-9]|3[01])$|^(?:2[5-9]|3[01])\D03\b/;

/** Hours written as `01:00` are ordinals if a day of a clock change runs to `25:00` or stops at `23:00`. */
export function datadisHours(grid: Grid): Grid {
  const header = grid.rows.find(({ cells }) => cells.some((cell) => /^hora$/i.test(String(cell))));
  const hour = header?.cells.findIndex((cell) => /^hora$/i.test(String(cell))) ?? -1;
  const days = new Map<string, string[]>();
  for (const row of grid.rows) getOrInsert(days, textAt(row, hour - 1), () => []).push(textAt(row, hour));
  const isOrdinal = [...days].some(
    ([date, hours]) =>
      hours.includes('25:00') ||
      (LATE_MARCH.test(date) && new Set(hours).size === 23 && !hours.includes('24:00')),
  );
  if (!isOrdinal) return grid;
  const toOrdinal = (cell: Cell, i: number) => (i === hour ? String(cell).replace(/:00$/, '') : cell);
  return { ...grid, rows: grid.rows.map((row) => ({ ...row, cells: row.cells.map(toOrdinal) })) };
}

function clockOf(cell: Cell): number | undefined {
  const start = parseTimeCell(cell)?.start;
  return start?.date === undefined ? start?.timeMs : undefined;
}

/** A row per day with a column per time of day becomes a row per time. Other grids are returned as they are. */
export function dayRowsToTimes(grid: Grid): Grid {
  const header = grid.rows.slice(0, 30).find(({ cells }) => new Set(cells.map(clockOf)).size > 24);
  if (header === undefined) return grid;
  const slots = header.cells.flatMap((cell, column) => {
    const timeMs = clockOf(cell);
    return timeMs === undefined ? [] : [{ column, timeMs, label: cell }];
  });
  if (slots.at(-1)!.timeMs === 0) Object.assign(slots.at(-1)!, { timeMs: DAY_MS, label: '24:00' });
  const keysOf = (row: Row) => Array.from({ length: slots[0]!.column }, (_, i) => textAt(row, i));
  const days = grid.rows.filter(
    (row) => row.line > header.line && keysOf(row).join() !== keysOf(header).join(),
  );
  checkGridSize(days.length * slots.length, days.length * slots.length * slots[0]!.column);
  // When clocks go back, one row runs to 03:00 summer time and another from 02:00 winter time, padded with zeros.
  const isSummerPart = (row: Row) =>
    slots.every(({ column, timeMs }) => timeMs < 3 * HOUR_MS || !/[1-9]/.test(textAt(row, column)));
  const byDay = new Map<string, Row[]>();
  for (const row of days) getOrInsert(byDay, keysOf(row).join(), () => []).push(row);
  const expand = (row: Row, fromMs = 0, toMs = Number.POSITIVE_INFINITY): Row[] => {
    const keys = keysOf(row);
    if (!keys.some(isDated)) return [row];
    checkWidth(row, header);
    return slots
      .filter(({ timeMs }) => timeMs >= fromMs && timeMs < toMs)
      .map(({ column, label }) => ({ line: row.line, cells: [...keys, label, row.cells[column] ?? ''] }));
  };
  const rows = [...byDay.values()].flatMap((parts) => {
    const summer = parts.length === 2 ? parts.find(isSummerPart) : undefined;
    if (summer === undefined) return parts.flatMap((row) => expand(row));
    return [...expand(summer, 0, 3 * HOUR_MS), ...expand(parts.find((row) => row !== summer)!, 2 * HOUR_MS)];
  });
  const titles = grid.rows.filter(({ line }) => line < header.line);
  return {
    ...grid,
    rows: [...titles, { line: header.line, cells: [...keysOf(header), 'time', 'value'] }, ...rows],
  };
}

const VALUE_WITH_UNIT = /^([-+]?[\d.,]+) ?([km]?wh?)$/i;

/** Removes the unit from cells such as `0.4 kWh`, and returns it by column. Throws TableError if it varies. */
export function splitCellUnits(grid: Grid): { grid: Grid; units: Map<number, string> } {
  const units = new Map<number, string>();
  const hasUnit = ({ cells }: Row) =>
    cells.some((cell) => VALUE_WITH_UNIT.test(String(cell))) && cells.some(isDated);
  if (2 * grid.rows.slice(0, 100).filter(hasUnit).length < Math.min(100, grid.rows.length))
    return { grid, units };
  const split = (row: Row) =>
    row.cells.map((cell, column) => {
      const [, value = cell, unit] = VALUE_WITH_UNIT.exec(String(cell)) ?? [];
      if (unit === undefined || getOrInsert(units, column, () => unit) === unit) return value;
      throw new TableError(
        row.line,
        `the unit changes from ${units.get(column)} to ${unit}`,
        'use one unit per column',
      );
    });
  return {
    grid: { ...grid, rows: grid.rows.map((row) => (hasUnit(row) ? { ...row, cells: split(row) } : row)) },
    units,
  };
}
