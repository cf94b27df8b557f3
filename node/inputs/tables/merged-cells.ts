/** Merged cells. A sheet stores their value once; each reader decides which columns repeat it in the rows below. */
import { partitionPoint } from '../../platform/util/binary-search.ts';
import { isNumeric } from './numbers.ts';
import { checkGridSize, columnLetters, type MergedRange, type Row, textAt } from './table.ts';

/** As a spreadsheet names it, such as `B2:B5`. */
export const nameRange = ({ line, lastLine, column, lastColumn }: MergedRange): string =>
  `${columnLetters(column)}${line}:${columnLetters(lastColumn)}${lastLine}`;

/** Whether a cell shows the value of a merged cell above it or on its left. */
export function isCovered(row: Row, column: number): boolean {
  const range = row.merged?.[column];
  return range !== undefined && (range.line !== row.line || range.column !== column);
}

/** Takes each listed column from another row, or empties it for null. */
function replaceCells(row: Row, sources: ReadonlyMap<number, Row | null>): Row {
  if (sources.size === 0) return row;

  const length = Math.max(row.cells.length, Math.max(...sources.keys()) + 1);
  const owners = Array.from({ length }, (_, column) => (sources.has(column) ? sources.get(column) : row));
  const cells = owners.map((owner, column) => owner?.cells[column] ?? '');
  while (cells.at(-1) === '') cells.pop();

  const has = (key: keyof Row) => key in row || owners.some((owner) => owner?.[key]);
  return {
    ...row,
    cells,
    ...(has('multiline') && { multiline: owners.map((owner, i) => owner?.multiline?.[i] ?? cells[i]) }),
    ...(has('shownNumbers') && { shownNumbers: owners.map((owner, i) => owner?.shownNumbers?.[i]) }),
  };
}

/** Empties the cells that a range hides, unless they repeat its text, and marks the ranges that have a value. */
function markRow(row: Row, ranges: readonly MergedRange[], byLine: ReadonlyMap<number, Row>): Row {
  const merged: MergedRange[] = [];
  const hidden = new Map<number, null>();

  for (const range of ranges) {
    const shown = byLine.get(range.line)?.cells[range.column] ?? '';
    for (let column = range.column; column <= range.lastColumn; column++) {
      if (shown !== '') merged[column] = range;

      const isFirst = row.line === range.line && column === range.column;
      if (isFirst || textAt(row, column) === '') continue;
      if (row.cells[column] !== shown || isNumeric(shown)) hidden.set(column, null);
    }
  }
  return { ...replaceCells(row, hidden), ...(merged.length > 0 && { merged }) };
}

/** Sets `merged` in the rows of a sheet. Throws TableError if the ranges cover too many cells. */
export function markMerged(rows: readonly Row[], ranges: readonly MergedRange[]): readonly Row[] {
  if (ranges.length === 0) return rows;

  // A title may be merged up to the sheet's edge.
  const width = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  const byRow: MergedRange[][] = rows.map(() => []);
  const widths = rows.map(() => 0);
  let cellCount = 0;

  for (const whole of ranges.filter(({ column }) => column < width)) {
    const range = { ...whole, lastColumn: Math.min(whole.lastColumn, width - 1) };
    const first = partitionPoint(0, rows.length, (i) => rows[i]!.line < range.line);
    for (let i = first; i < rows.length && rows[i]!.line <= range.lastLine; i++) {
      // Filling a row also creates the empty cells on the range's left.
      cellCount += range.lastColumn + 1 - Math.min(range.column, widths[i]!);
      widths[i] = Math.max(widths[i]!, range.lastColumn + 1);
      byRow[i]!.push(range);
    }
    checkGridSize(0, cellCount);
  }

  const byLine = new Map(rows.map((row) => [row.line, row]));
  return rows.map((row, i) => markRow(row, byRow[i]!, byLine)).filter(({ cells }) => cells.length > 0);
}

/**
 * Repeats a merged cell in the rows below it, in its first column, where `applies` says so. Elsewhere those cells are
 * empty, so that the value counts once. Ranges that begin outside `rows`, such as headings, are left alone.
 */
export function fillMerged(
  rows: readonly Row[],
  applies: (column: number, row: Row, first: Row) => boolean,
): Row[] {
  const byLine = new Map(rows.filter(({ merged }) => merged).map((row) => [row.line, row]));

  return rows.map((row) => {
    if (row.merged === undefined) return row;

    const sources = new Map<number, Row | null>();
    for (const [column, range] of row.merged.entries()) {
      const first = range?.column === column ? byLine.get(range.line) : undefined;
      if (first !== undefined && first !== row)
        sources.set(column, applies(column, row, first) ? first : null);
    }
    return replaceCells(row, sources);
  });
}
