/** Rearranges the daily files of the Iberian market operator OMIE into one row per period. */
import { type Grid, type Row, TableError, textAt } from '../../tables/table.ts';
import { isDated } from '../../tables/timestamps.ts';
import type { Format } from './table-prices.ts';
import { currencyIn } from './units.ts';

/** Portuguese prices are in Spanish time too. */
export const OMIE: Format = { name: 'OMIE', timeZone: 'Europe/Madrid', dateOrder: 'dmy', unit: 'EUR/MWh' };

const PERIOD = /^H?(\d+)(?:Q([1-4]))?$/i;
const REMEDY = 'give the day-ahead price report as OMIE publishes it';
const isReportTitle = (row: Row): boolean =>
  /^OM(?:IE|EL)\b/i.test(textAt(row, 0)) && row.cells.some(isDated);
const isPeriodRow = ({ cells }: Row): boolean =>
  cells.length > 2 && !isDated(cells[0]) && cells.slice(1).every((cell) => PERIOD.test(String(cell)));

/** One report: a title with the delivery day, periods across, and a row per zone. */
function reportRows([title, ...body]: readonly Row[]): Row[] {
  const periods = body.find(isPeriodRow);
  const zones = body.filter((row) => /pre[cç]i?o|price/i.test(textAt(row, 0)) || currencyIn(textAt(row, 0)));
  if (periods === undefined || zones.length === 0)
    throw new TableError(title!.line, 'the report holds no prices', REMEDY);
  const wide = zones.find(({ cells }) => cells.length > periods.cells.length);
  if (wide !== undefined)
    throw new TableError(wide.line, 'the row has more columns than there are periods', REMEDY);
  const date = title!.cells.findLast(isDated)!;
  return [
    { line: periods.line, cells: ['Date', 'Hour', 'Quarter', ...zones.map((row) => textAt(row, 0))] },
    ...periods.cells.slice(1).map((label, i) => {
      const [, hour = '', quarter = ''] = PERIOD.exec(String(label))!;
      return {
        line: zones[0]!.line,
        cells: [date, hour, quarter, ...zones.map(({ cells }) => cells[i + 1] ?? '')],
      };
    }),
  ];
}

/** A `marginalpdbc` file: year, month, day, period, Portuguese price, Spanish price. */
function marginalRows(rows: readonly Row[]): Row[] {
  const data = rows.filter((row) => !/^(?:MARGINALPDBC|\*$)/i.test(textAt(row, 0)));
  return [
    { line: 1, cells: ['Date', 'Hour', 'PT', 'ES'] },
    ...data.map(({ line, cells }) => ({ line, cells: [cells.slice(0, 3).join('-'), ...cells.slice(3)] })),
  ];
}

/** Null if the grid is not one of OMIE's. Several days may be concatenated. */
export function omieGrid(grid: Grid): Grid | null {
  const { rows } = grid;
  if (/^MARGINALPDBC/i.test(String(rows[0]?.cells[0]))) return { ...grid, rows: marginalRows(rows) };
  const starts = rows.flatMap((row, i) => (isReportTitle(row) ? [i] : []));
  if (starts.length === 0 || !rows.some(isPeriodRow)) return null;
  return { ...grid, rows: starts.flatMap((start, i) => reportRows(rows.slice(start, starts[i + 1]))) };
}
