/** Merged cells in a members' spreadsheet. */
import { fillMerged, isCovered, nameRange } from '../../tables/merged-cells.ts';
import { type Row, textAt } from '../../tables/table.ts';
import { findMemberColumn, type MemberColumn } from './member-columns.ts';

type Columns = readonly (MemberColumn & { readonly index: number })[];

/** Parts of a name or an address, which one wide cell can hold together. */
const PARTS = [/name$|^company$/i, /^(?:address|houseNumber|postCode|town)$/];

/** The headings of one column together if that is a known one, or else the lowest that is known. */
function joinHeading(rows: readonly Row[], index: number): string {
  const own = rows.map((row) => textAt(row, index)).filter(Boolean);
  const shown = rows.map((row) => textAt(row, row.merged?.[index]?.column ?? index)).filter(Boolean);
  const whole = shown.join(' ');
  const lowest = own.findLast(findMemberColumn);
  if (whole.startsWith('#') || (shown.length > 1 && findMemberColumn(whole))) return whole;
  if (lowest === undefined) return own.join(' ');

  // A name below "Account holder" is not the member's.
  const isHolder = findMemberColumn(shown[0]!)?.key === 'accountHolder';
  return isHolder && /name$/i.test(findMemberColumn(lowest)!.key) ? whole : lowest;
}

/** Whether a row has a name below a heading of names, and not a further heading or a remark in brackets. */
function holdsName(row: Row, header: Row): boolean {
  if (row.line <= header.line || row.cells.some(findMemberColumn)) return false;

  return header.cells.some((heading, index) => {
    const text = textAt(row, index);
    const isNameColumn = PARTS[0]!.test(findMemberColumn(heading)?.key ?? '');
    return isNameColumn && text !== '' && !findMemberColumn(`${heading} ${text}`);
  });
}

/** Joins the rows that a tall heading spans, with the line of the last. */
export function joinHeaderRows(all: readonly Row[], header: Row): Row {
  const tall = header.merged?.find((range) => {
    const first = range && range.lastLine > range.line && all.find(({ line }) => line === range.line);
    return first && findMemberColumn(textAt(first, range.column));
  });
  if (tall === undefined) return header;

  const rows = all.filter(({ line }) => line >= tall.line && line <= tall.lastLine);
  if (rows.some((row) => holdsName(row, header))) return header;

  const length = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  const cells = Array.from({ length }, (_, index) => joinHeading(rows, index));
  return { line: rows.at(-1)!.line, cells };
}

/** Repeats merged names, ids, dates and rates. Quantities count once, as do "Other keys", which can hold charges. */
export function fillMemberRows(rows: readonly Row[], columns: Columns): Row[] {
  const names = columns.filter(({ key }) => /name$/i.test(key));
  const companies = columns.filter(({ key }) => key === 'company');
  const mandates = columns.filter(({ key }) => key === 'mandate.id');

  return fillMerged(rows, (position, row, first) => {
    const column = columns.find(({ index }) => index === position);
    if (column?.key === 'number') {
      const hasContact = names.some(({ index }) => textAt(row, index) !== '' || isCovered(row, index));
      const naming = hasContact ? names : companies;
      return naming.every(({ index }) => ['', textAt(first, index)].includes(textAt(row, index)));
    }
    if (column?.key === 'mandate.signed')
      return mandates.some(({ index }) => row.merged?.[index] ?? /\w/.test(textAt(row, index)));

    return column !== undefined && column.kind !== 'number' && column.kind !== 'keys';
  });
}

/** The line of the cells that give a row its name: its own, unless all of them are merged upwards. */
export function findNameLine(row: Row, columns: Columns): number {
  const lines = columns
    .filter(({ key, index }) => PARTS[0]!.test(key) && textAt(row, index) !== '')
    .map(({ index }) => row.merged?.[index]?.line ?? row.line);
  return lines.length === 0 ? row.line : Math.max(...lines);
}

/** Names the merged cells that are not read for each member or column that they cover. `lines` are the member's. */
export function listUnusedMerges(row: Row, columns: Columns, lines: readonly number[]): string[] {
  return columns.flatMap(({ key, index, title }) => {
    const range = row.merged?.[index];
    if (range === undefined || textAt(row, index) !== '') return [];

    const cells = `the merged cells ${nameRange(range)}`;
    if (range.column === index)
      return lines.includes(range.line)
        ? []
        : `${cells} ("${title}") cover several members, and do not count for each; unmerge them, and give each member its own value`;

    const first = columns.find((own) => own.index === range.column)?.key ?? '';
    const isWhole = first === key || PARTS.some((part) => part.test(first) && part.test(key));
    return isWhole ? [] : `${cells} count only in their first column; unmerge them, and fill in each column`;
  });
}
