/** Joins blocks of rows that stand below each other, and carries what heads a block into its rows. */

import { timeZoneNamedIn } from '../../../platform/time/time-zone.ts';
import { findDateColumn, findSummaryLabel } from '../../tables/layout.ts';
import { isNumeric } from '../../tables/numbers.ts';
import { type Cell, type Grid, type Row, textAt } from '../../tables/table.ts';
import { isDated, parseTimeCell } from '../../tables/timestamps.ts';
import { findMeterNumber, meterNamedIn } from '../headings.ts';

interface Block {
  /** The rows between the previous block's data and this one's. */
  readonly head: Row[];
  readonly rows: Row[];
}

const SAMPLE_ROWS = 40;
const DATE_IN_TEXT = /\d{4}[-/.]\d\d?[-/.]\d|\d[-/.]\d\d?[-/.]\d{4}/;
/** Labels of a summary that begin nobody's name. */
const CLEAR_SUMMARY = /^(?:grand |sub)?(?:total[es]?|totaal|summe|gesamt|average|avg|m(?:in|ax)imum)\b|^sum$/;
/** A figure after a colon, or one that directly follows the label, as in "Max 3.5". A flat's number is none. */
const FIGURE_IN_TEXT = /[:=]\s*-?\d+(?:[.,]\d| ?[km]?wh?\b)|^\S+(?:[:=] ?-?\d{1,5}$| \d+[.,]\d+$)/i;
const POWER_OR_ENERGY = /\d[\d.,]* ?[km]?wh?\b/i;

const isClock = (cell: Cell | undefined): boolean => parseTimeCell(cell) !== null && !isDated(cell);
const isDayHeading = ({ cells }: Row): boolean => cells.length === 1 && isDated(cells[0]);

/** A row with only a date gives the day of the times below it. Other grids are returned as they are. */
export function carryDays(grid: Grid): Grid {
  const sample = grid.rows.slice(0, SAMPLE_ROWS);
  const isTimeRow = (row: Row) => isClock(row.cells[0]) && !row.cells.some(isDated);
  if (!sample.slice(0, Math.max(0, sample.findIndex(isTimeRow))).some(isDayHeading)) return grid;

  let day = '';
  const rows = grid.rows.flatMap((row) => {
    if (isTimeRow(row)) return { ...row, cells: row.cells.with(0, `${day} ${row.cells[0]}`) };
    if (!isDayHeading(row)) return row;
    day = textAt(row, 0).replace(/[T ]00:00(?::00)?$/, '');
    return [];
  });
  return { ...grid, rows };
}

function statesFigure(text: string): boolean {
  // Eight digits are a meter's number.
  if (isNumeric(text)) return !/^\d{8,}$/.test(text);
  if (FIGURE_IN_TEXT.test(text)) return true;

  // "Max power 11 kW" is a summary, and "Max Huber 11 kW" a title.
  const rest = text.replace(POWER_OR_ENERGY, '').replace(/^\S+/, '');
  return POWER_OR_ENERGY.test(text) && meterNamedIn(rest) === '';
}

/** Whether a row summarises the block above. Without a figure, "Max" or "Basement flat" is the next block's title. */
function endsBlock(row: Row, dateColumn: number): boolean {
  const label = findSummaryLabel(row, dateColumn);
  if (label === undefined) return false;

  return CLEAR_SUMMARY.test(label) || row.cells.map(String).some(statesFigure);
}

function splitBlocks({ rows }: Grid, dateColumn: number): Block[] {
  const blocks: Block[] = [{ head: [], rows: [] }];
  for (const row of rows) {
    const block = blocks.at(-1)!;
    const hasBegun = block.rows.length > 0;
    // A broken date or a total stays with its block, where the table reader judges it.
    const isData = hasBegun
      ? /^\d/.test(textAt(row, dateColumn)) ||
        isDated(row.cells[dateColumn]) ||
        endsBlock(row, dateColumn) ||
        (textAt(row, 0) === '' && row.cells.some(isNumeric))
      : isDated(row.cells[dateColumn]) && (blocks.length > 1 || row.cells.some(isNumeric));

    if (isData) block.rows.push(row);
    else if (hasBegun) blocks.push({ head: [row], rows: [] });
    else block.head.push(row);
  }
  return blocks;
}

/** The lines above each block's header that tell it from the others. They hold until a block has new ones. */
function findOwnTitles(blocks: readonly Block[]): Row[][] {
  const titles = blocks.map(({ head }) =>
    head.slice(0, -1).filter(({ cells }) => !DATE_IN_TEXT.test(cells.join())),
  );
  // The first block also has the titles of the file.
  const count = titles.slice(1).reduce((most, { length }) => Math.max(most, length), 0);
  let current: Row[] = [];
  const held = titles.map((own) => {
    if (own.length > 0 && count > 0) current = own.slice(-count);
    return current;
  });

  const isCommon = (row: Row) =>
    held.every((own) => own.some(({ cells }) => cells.join() === row.cells.join()));
  const common = new Set(held[0]!.filter(isCommon).map(({ cells }) => cells.join()));
  return held.map((own) => own.filter(({ cells }) => !common.has(cells.join())));
}

/** Whether two blocks with the same header have a time in common, which pages of one series do not. */
function shareTimes(blocks: readonly Block[]): boolean {
  const seen = new Set<string>();
  return blocks.some(({ head, rows }) => {
    const keys = rows.map(({ cells }) => [head.at(-1)!.cells, cells.filter(parseTimeCell)].join());
    const isRepeated = 2 * keys.filter((key) => seen.has(key)).length > keys.length;
    for (const key of keys) seen.add(key);
    return isRepeated;
  });
}

/** Blocks that differ in their titles or in one heading become one table. Other grids are returned as they are. */
export function joinBlocks(grid: Grid): Grid {
  const all = splitBlocks(grid, findDateColumn(grid.rows));
  const footer = all.at(-1)!.rows.length === 0 ? all.at(-1)!.head : [];
  const blocks = all.filter(({ rows }) => rows.length > 0);
  const headers = blocks.flatMap(({ head }) => head.slice(-1));
  const [header] = headers;
  if (header === undefined || blocks.length < 2 || headers.length < blocks.length) return grid;

  const width = header.cells.length;
  const findZone = ({ cells }: Row) => timeZoneNamedIn(cells.join(' '));
  const isAlike = (row: Row) =>
    row.cells.length === width && !row.cells.some(isNumeric) && findZone(row) === findZone(header);
  if (!headers.every(isAlike) || blocks.some(({ rows }) => rows.some(({ cells }) => cells.length > width)))
    return grid;

  const [varying = -1, another] = [...header.cells.keys()].filter(
    (column) =>
      headers.some(({ cells }) => cells[column] !== header.cells[column]) &&
      blocks.some(({ rows }) => rows.some(({ cells }) => isNumeric(cells[column]))),
  );
  const titles = shareTimes(blocks) ? findOwnTitles(blocks) : [];
  if (another !== undefined || (varying < 0 && titles.flat().length === 0)) return grid;

  const rows = blocks.flatMap((block, i) => {
    const label = [...(titles[i] ?? []).flatMap(({ cells }) => cells), textAt(headers[i]!, varying)]
      .join(' ')
      .trim();
    const keys = [findMeterNumber(label) ?? '', label];
    return block.rows.map(({ line, cells, merged }) => ({
      line,
      merged,
      cells: [...header.cells.map((_, column) => cells[column] ?? ''), ...keys],
    }));
  });
  const names = header.cells.map((name, column) => (column === varying ? 'value' : name));
  const common = blocks[0]!.head.slice(0, -1).filter((row) => !titles[0]?.includes(row));
  return {
    ...grid,
    rows: [...common, { line: header.line, cells: [...names, 'meter', 'block'] }, ...rows, ...footer],
  };
}
