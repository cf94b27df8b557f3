/** Turns Australia's NEM12 records into a table (AEMO's Meter Data File Format). */

import { sumBy } from '../../../platform/util/sums.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { type Cell, checkGridSize, type Grid, type Row, TableError, textAt } from '../../tables/table.ts';
import { isoTime } from '../series.ts';

/** Market time is UTC+10 all year, in every state. */
const MARKET_OFFSET_MS = 10 * HOUR_MS;
const REMEDY = 'use the file as it was downloaded';
/** Actual, forward estimate, final substitute, null, substitute, or variable with 400 records. */
const QUALITY = /^[AEFNSV](?:\d\d)?$/;

interface Stream {
  readonly nmi: string;
  readonly suffix: string;
  readonly unit: string;
  readonly minutes: number;
}

interface Day extends Stream {
  readonly line: number;
  readonly startMs: number;
  readonly values: readonly Cell[];
  readonly qualities: string[];
  readonly updated: string;
}

function streamOf(row: Row): Stream {
  const minutes = Number(textAt(row, 8));
  if (![1, 5, 10, 15, 30, 60].includes(minutes))
    throw new TableError(row.line, `"${textAt(row, 8)}" is not an interval length in minutes`, REMEDY);
  return { nmi: textAt(row, 1), suffix: textAt(row, 4).toUpperCase(), unit: textAt(row, 7) || '?', minutes };
}

function dayOf(row: Row, stream: Stream | undefined): Day {
  if (stream === undefined)
    throw new TableError(row.line, 'a 300 record comes before any 200 record', REMEDY);
  const date = textAt(row, 1).replace(/^(\d{4})(\d\d)(\d\d)$/, '$1-$2-$3');
  const midnightMs = Date.parse(`${date}T00:00Z`);
  if (Number.isNaN(midnightMs) || !isoTime(midnightMs).startsWith(`${date}T`))
    throw new TableError(row.line, `"${textAt(row, 1)}" is not a date`, 'write it as 20250617');
  const count = DAY_MS / MINUTE_MS / stream.minutes;
  const values = row.cells.slice(2, 2 + count);
  const quality = textAt(row, 2 + count);
  if (!QUALITY.test(quality))
    throw new TableError(row.line, `the day does not have ${count} values followed by their quality`, REMEDY);
  const qualities = values.map(() => quality);
  const startMs = midnightMs - MARKET_OFFSET_MS;
  return { ...stream, line: row.line, startMs, values, qualities, updated: textAt(row, 5 + count) };
}

function rowsOf({ line, nmi, suffix, unit, minutes, startMs, values, qualities }: Day): Row[] {
  const register = `${{ E: 'import', B: 'export' }[suffix[0]!] ?? 'other'} ${suffix}`;
  return values.map((value, i) => {
    const flag = qualities[i]![0]!;
    const status = 'EFS'.includes(flag) ? 'estimated' : '';
    const times = [i, i + 1].map((step) => isoTime(startMs + step * minutes * MINUTE_MS));
    return { line, cells: [nmi, register, ...times, flag === 'N' ? '' : value, unit, status] };
  });
}

/** A day that is sent again replaces the earlier version. Throws TableError. */
export function nem12Rows(grid: Grid): Grid {
  const days = new Map<string, Day>();
  let stream: Stream | undefined;
  let day: Day | undefined;
  for (const row of grid.rows) {
    const record = textAt(row, 0);
    if (record === '250')
      throw new TableError(
        row.line,
        'this NEM13 file has occasional readings, not intervals',
        'ask for interval data in NEM12',
      );
    if (record === '200') stream = streamOf(row);
    else if (record === '400')
      day?.qualities.fill(textAt(row, 3) || 'A', Number(textAt(row, 1)) - 1, Number(textAt(row, 2)));
    else if (record === '300') {
      day = dayOf(row, stream);
      const key = `${day.nmi} ${day.suffix} ${day.startMs}`;
      if (day.updated >= (days.get(key)?.updated ?? '')) days.set(key, day);
    } else if (!['100', '500', '900'].includes(record) && day !== undefined && row.cells.length > 2)
      throw new TableError(row.line, `"${record}" is not a NEM12 record`, REMEDY);
  }
  const rowCount = sumBy([...days.values()], ({ values }) => values.length);
  checkGridSize(rowCount, 0);
  const header = ['NMI', 'register', 'start', 'end', 'value', 'unit', 'status'];
  return { ...grid, rows: [{ line: 0, cells: header }, ...[...days.values()].flatMap(rowsOf)] };
}
