/** Tables for the terminal and for reports, from the definitions of their columns. */
import type { Table } from '../../outputs/charts/spec.ts';
import { tableLines } from '../../outputs/reports/terminal/table.ts';

type Column<Row> = readonly [title: string, cell: (row: Row) => string, isShown?: boolean];

export function tableOf<Row>(rows: readonly Row[], all: readonly Column<Row>[]): Table {
  const columns = all.filter(([, , isShown = true]) => isShown);
  return {
    columns: columns.map(([title]) => title),
    rows: rows.map((row) => columns.map(([, cell]) => cell(row))),
  };
}

/** Every column but the first is aligned to the right. */
export function alignTable({ columns, rows }: Table): string[] {
  const titles = columns.map((title, i) => (i === 0 ? title : `>${title}`));
  return tableLines(titles, rows);
}
