/** Aligned text tables that fit the terminal. */
import { sum } from '../../../platform/util/sums.ts';
import { colorsOf } from './colors.ts';
import { measureLongestWord, measureText, terminalWidth, wrapText } from './paragraph.ts';

const GAP = '  ';
const SHORT_ID_DIGITS = 12;
/** Text is not wrapped into a narrower column than this, which keeps times and names on one line. */
const MIN_TEXT_WIDTH = 20;

interface Column {
  marks: string;
  /** The title, then one for each row. */
  cells: string[];
  width: number;
}

const findLargest = (values: readonly number[]): number => values.reduce((a, b) => Math.max(a, b), 0);

function createColumn(marks: string, cells: string[]): Column {
  return { marks, cells, width: findLargest(cells.map(measureText)) };
}

function measureTable(columns: readonly Column[]): number {
  return sum(columns.map(({ width }) => width + GAP.length)) - GAP.length;
}

function shortenIds(column: Column): Column {
  if (!column.marks.includes('~')) return column;

  const cells = column.cells.map((cell) => cell.replace(/[\da-f]{64}/, (id) => id.slice(0, SHORT_ID_DIGITS)));
  return createColumn(column.marks, cells);
}

function dropOptional(columns: readonly Column[], width: number): readonly Column[] {
  const last = columns.findLastIndex(({ marks }) => marks.includes('?'));
  if (last < 0 || measureTable(columns) <= width) return columns;
  return dropOptional(columns.toSpliced(last, 1), width);
}

/** The width of a column whose title and text are wrapped as far as they can be. */
function measureNarrowest({ marks, cells: [title, ...cells] }: Column): number {
  const measureCell = (cell: string): number =>
    marks.includes('>')
      ? measureText(cell)
      : Math.max(measureLongestWord(cell), Math.min(measureText(cell), MIN_TEXT_WIDTH));

  return findLargest([measureLongestWord(title!), ...cells.map(measureCell)]);
}

/** Takes the excess width from the columns with the most to spare. The result may still be too wide. */
function narrowColumns(columns: readonly Column[], width: number): Column[] {
  const narrowest = columns.map(measureNarrowest);
  const spare = columns.map((column, i) => column.width - narrowest[i]!);

  for (let excess = Math.min(measureTable(columns) - width, sum(spare)); excess > 0; excess--) {
    spare[spare.indexOf(findLargest(spare))]!--;
  }

  return columns.map((column, i) => ({ ...column, width: narrowest[i]! + spare[i]! }));
}

/** Divides the columns among as few tables as fit. Each repeats the first column. */
function splitColumns([first, ...others]: readonly Column[], width: number): Column[][] {
  const parts = [[first!]];
  for (const column of others) {
    const part = parts.at(-1)!;
    const fits = measureTable(narrowColumns([...part, column], width)) <= width;
    if (fits || part.length === 1) part.push(column);
    else parts.push([first!, column]);
  }

  return parts.map((part) => narrowColumns(part, width));
}

function padCell(text: string, { marks, width }: Column): string {
  const padding = ' '.repeat(Math.max(0, width - measureText(text)));
  return marks.includes('>') ? padding + text : text + padding;
}

function formatRow(columns: readonly Column[], row: number): string[] {
  const wrapped = columns.map(({ cells, width }) => wrapText(cells[row]!, width));
  const height = findLargest(wrapped.map((lines) => lines.length));

  return Array.from({ length: height }, (_, line) =>
    columns
      .map((column, i) => padCell(wrapped[i]![line] ?? '', column))
      .join(GAP)
      .trimEnd(),
  );
}

/**
 * Rows under a heading. A title may begin with marks: `>` aligns numbers to the right, `~` says that the column has
 * ids, and `?` that it is optional. A table wider than `width` shortens its ids, leaves out optional columns from the
 * right, wraps its text, and finally continues in a second table.
 */
export function tableLines(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
  width = terminalWidth(),
): string[] {
  const columns = titles.map((title, i) => {
    const marks = /^[>~?]*/.exec(title)![0];
    return createColumn(marks, [title.slice(marks.length), ...rows.map((row) => row[i] ?? '')]);
  });

  const fits = measureTable(columns) <= width;
  const parts = fits ? [columns] : splitColumns(dropOptional(columns.map(shortenIds), width), width);

  const { dim } = colorsOf(process.stdout);
  return parts.flatMap((part, i) => [
    ...(i === 0 ? [] : ['']),
    ...formatRow(part, 0).map((line) => dim(line)),
    ...rows.flatMap((_, row) => formatRow(part, row + 1)),
  ]);
}

/** A table, or the sentence that says why it has no rows. */
export function listLines(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
  whyEmpty: string,
): string[] {
  return rows.length === 0 ? [whyEmpty] : tableLines(titles, rows);
}

/** Aligned `name  value` lines. A value wraps in its column, or moves below its name if a word needs the room. */
export function fieldLines(
  fields: readonly (readonly [string, string | number | null])[],
  width = terminalWidth(),
): string[] {
  const indent = findLargest(fields.map(([name]) => name.length)) + GAP.length;

  return fields.flatMap(([name, value]) => {
    const text = String(value ?? '-');
    if (indent + measureLongestWord(text) > width) return [name, ...wrapText(GAP + text, width)];

    return wrapText(text, width - indent).map((line, i) => (i === 0 ? name : '').padEnd(indent) + line);
  });
}
