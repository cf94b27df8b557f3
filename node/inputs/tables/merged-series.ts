/** Merged cells in a table of times and values: meter exports, prices and PV output. */
import { isSummaryRow } from './layout.ts';
import { fillMerged } from './merged-cells.ts';
import { isMissing, isNumeric } from './numbers.ts';
import { type Cell, type Grid, listFilled, type Row, textAt } from './table.ts';
import { isDated, parseTimeCell } from './timestamps.ts';

const isFigure = (cell: Cell): boolean =>
  isNumeric(cell) || parseTimeCell(cell) !== null || /^[-+]?[\d.,]+ ?[km]?wh?$/i.test(String(cell));

/** A label such as "Peak" is no total if it stands below another name. */
function isSubtotal(row: Row, first: Row): boolean {
  if (row.cells.some(parseTimeCell) || !isSummaryRow(row)) return false;

  const labelColumn = row.cells.findIndex((cell) => cell !== '');
  const above = textAt(first, labelColumn);
  return above === '' || isFigure(above);
}

/** Headings, remarks and totals do not become data by standing beside a merged cell. */
function isDataRow(row: Row, first: Row): boolean {
  if (!row.cells.some(isDated) && !first.cells.some(isFigure)) return false;

  const filled = listFilled(row);
  const isGap = () => filled.some((cell) => isMissing(String(cell))) && first.cells.some(isDated);
  return (filled.some(isFigure) || isGap()) && !isSubtotal(row, first);
}

/** Repeats merged cells in each row of data. A reader of energy must count a repeated number once. */
export function fillSeries(grid: Grid, repeatsNumbers = true): Grid {
  if (!grid.rows.some(({ merged }) => merged)) return grid;

  const applies = (column: number, row: Row, first: Row) =>
    textAt(row, column) !== '' ||
    ((repeatsNumbers || !isNumeric(first.cells[column])) && isDataRow(row, first));
  return { ...grid, rows: fillMerged(grid.rows, applies) };
}

/** Repeats a number that is merged across columns. This suits a price, which holds for each zone or hour that it spans. */
export function fillNumbersAcross(grid: Grid): Grid {
  if (!grid.rows.some(({ merged }) => merged)) return grid;

  // A column without any cell of its own only widens its neighbour.
  const used = new Set(grid.rows.flatMap(({ cells }) => [...cells.keys()].filter((i) => cells[i] !== '')));
  const rows = grid.rows.map((row) => {
    if (row.merged === undefined || !row.cells.some(isDated)) return row;

    const cells = [...row.cells];
    for (const [column, range] of row.merged.entries()) {
      const shown = range && row.cells[range.column];
      if (used.has(column) && isNumeric(shown)) cells[column] = shown!;
    }
    return { ...row, cells: Array.from(cells, (cell) => cell ?? '') };
  });
  return { ...grid, rows };
}
