/** CSV files whose column names stand beside their values. */
import { type CsvCell, csvText } from '../../platform/files/csv-output.ts';

interface CsvTable<Row> {
  readonly header: string;
  /** Without the header, for a file that is written in parts. */
  formatRows(rows: readonly Row[]): string;
  formatFile(rows: readonly Row[]): string;
}

export function defineCsvTable<Row>(
  columns: Record<string, (row: Row) => CsvCell | undefined>,
): CsvTable<Row> {
  const names = Object.keys(columns);
  const cells = Object.values(columns);
  const listCells = (row: Row) => cells.map((cell) => cell(row));
  return {
    header: csvText(names, []),
    formatRows: (rows) => csvText(names, rows.map(listCells), { header: false }),
    formatFile: (rows) => csvText(names, rows.map(listCells)),
  };
}

/** Takes at least one record; its keys name the columns. */
export const formatRecords = (records: readonly Record<string, CsvCell>[]): string =>
  csvText(Object.keys(records[0]!), records.map(Object.values));
